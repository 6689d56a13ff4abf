apiVersion: 1
providers:
  - name: Odradek
    folder: Odradek
    type: file
    options:
      path: /etc/grafana/dashboards
