# Copies every change in a PostgreSQL database to the topics payments.db.SCHEMA.TABLE: docs/connect.md
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaConnectorSet
metadata:
  name: cdc
spec:
  clusterRef: {name: orders, namespace: kafka}
  version: 4.4.0
  plugins:
  - {name: debezium, image: registry.example.com/debezium-postgres:3.7.1}
  connectors:
  - name: billing
    class: io.debezium.connector.postgresql.PostgresConnector
    produce: [payments.db.*]
    config:
      topic.prefix: payments.db
      plugin.name: pgoutput
      database.hostname: billing-rw
      database.dbname: billing
      database.user: cdc
      database.password: ${secrets:billing-db:password}
      # Each connector of a PostgreSQL server needs its own slot.
      slot.name: billing
      # Lets PostgreSQL delete its WAL while the published tables are quiet.
      heartbeat.interval.ms: 60000
      heartbeat.action.query: SELECT pg_logical_emit_message(true, 'heartbeat', '')
      topic.heartbeat.prefix: payments.db.heartbeat
