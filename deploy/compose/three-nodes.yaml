# Three nodes, with Prometheus and Grafana (http://localhost:3000, user admin):
#   GRAFANA_PASSWORD=… docker compose -f deploy/compose/three-nodes.yaml up
# Clients on this machine use localhost:9092,localhost:9094,localhost:9096; those in this Compose
# network use kafka-1:19092. The console, the schema registry and SQL have no login here. To open them
# to the same clients, also set ODRADEK_HTTP_HOST=0.0.0.0.
name: odradek-cluster

x-node: &node
  build: ../..
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: [no-new-privileges:true]
  mem_limit: 1g
  stop_grace_period: 1m
  restart: unless-stopped

x-settings: &settings
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_LISTENERS: HOST://:9092,INTERNAL://:19092,CONTROLLER://:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  # For Prometheus. Metrics have no login, so the port is not published.
  KAFKA_METRICS_HTTP_LISTENER: http://0.0.0.0:9404
  KAFKA_CONSOLE_LISTENER: http://${ODRADEK_HTTP_HOST:-localhost}:8080
  KAFKA_SCHEMA_REGISTRY_LISTENER: http://${ODRADEK_HTTP_HOST:-localhost}:8081
  KAFKA_SQL_LISTENER: http://${ODRADEK_HTTP_HOST:-localhost}:8432
  # A query counts towards mem_limit, and so does what it spills, since /tmp is in memory.
  KAFKA_SQL_QUERIES_MAX: 1
  KAFKA_SQL_QUERY_MEMORY_BYTES: 134217728
  KAFKA_SQL_QUERY_SPILL_BYTES: 134217728

services:
  kafka-1:
    <<: *node
    hostname: kafka-1
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9092,INTERNAL://kafka-1:19092
    ports:
      - 127.0.0.1:9092:9092
      - 127.0.0.1:8080:8080
      - 127.0.0.1:8081:8081
      - 127.0.0.1:8432:8432
    volumes:
      - data-1:/var/lib/kafka/data
      - views-1:/var/lib/kafka/data-sql-views

  kafka-2:
    <<: *node
    hostname: kafka-2
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9094,INTERNAL://kafka-2:19092
    ports:
      - 127.0.0.1:9094:9092
    volumes:
      - data-2:/var/lib/kafka/data
      - views-2:/var/lib/kafka/data-sql-views

  kafka-3:
    <<: *node
    hostname: kafka-3
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9096,INTERNAL://kafka-3:19092
    ports:
      - 127.0.0.1:9096:9092
    volumes:
      - data-3:/var/lib/kafka/data
      - views-3:/var/lib/kafka/data-sql-views

  # It has no login, so only Grafana shows its data.
  prometheus:
    image: docker.io/prom/prometheus:v3.5.0
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../../monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus
    restart: unless-stopped

  grafana:
    image: docker.io/grafana/grafana:12.1.0
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD:?set it to a password for the user admin}
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: "false"
    ports:
      - 127.0.0.1:3000:3000
    volumes:
      - ./grafana/datasource.yml:/etc/grafana/provisioning/datasources/odradek.yml:ro
      - ./grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/odradek.yml:ro
      - ../../monitoring/dashboards:/etc/grafana/dashboards:ro
      - grafana:/var/lib/grafana
    restart: unless-stopped

volumes:
  data-1:
  data-2:
  data-3:
  views-1:
  views-2:
  views-3:
  prometheus:
  grafana:
