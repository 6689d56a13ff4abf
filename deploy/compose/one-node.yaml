# One node, for clients on this machine (localhost:9092) and in this Compose network (kafka:19092):
#   docker compose -f deploy/compose/one-node.yaml up
# The console, the schema registry and SQL have no login here. To open them to the same clients:
#   ODRADEK_HTTP_HOST=0.0.0.0 docker compose -f deploy/compose/one-node.yaml up
name: odradek

services:
  kafka:
    build: ../..
    hostname: kafka
    environment:
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9092,INTERNAL://kafka:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,INTERNAL:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_CONSOLE_LISTENER: http://${ODRADEK_HTTP_HOST:-localhost}:8080
      KAFKA_SCHEMA_REGISTRY_LISTENER: http://${ODRADEK_HTTP_HOST:-localhost}:8081
      KAFKA_SQL_LISTENER: http://${ODRADEK_HTTP_HOST:-localhost}:8432
      # A query counts towards mem_limit, and so does what it spills, since /tmp is in memory.
      KAFKA_SQL_QUERIES_MAX: 1
      KAFKA_SQL_QUERY_MEMORY_BYTES: 134217728
      KAFKA_SQL_QUERY_SPILL_BYTES: 134217728
    ports:
      - 127.0.0.1:9092:9092
      - 127.0.0.1:8080:8080
      - 127.0.0.1:8081:8081
      - 127.0.0.1:8432:8432
    volumes:
      - data:/var/lib/kafka/data
      - views:/var/lib/kafka/data-sql-views
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]
    mem_limit: 1g
    stop_grace_period: 1m
    restart: unless-stopped

volumes:
  data:
  views:
