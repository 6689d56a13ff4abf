global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  # One job for each cluster.
  - job_name: odradek
    static_configs:
      - targets: ["localhost:9404"]
