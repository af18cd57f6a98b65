# Copies every change in a MySQL database to the topics payments.shop.DATABASE.TABLE: docs/connect.md
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaConnectorSet
metadata:
  name: shop
spec:
  clusterRef: {name: orders, namespace: kafka}
  version: 4.4.0
  plugins:
  - {name: debezium, image: registry.example.com/debezium-mysql:3.6.1}
  connectors:
  - name: shop
    class: io.debezium.connector.mysql.MySqlConnector
    # Without the last dot, because changes of the schema go to the topic payments.shop.
    produce: [payments.shop*]
    config:
      topic.prefix: payments.shop
      database.hostname: shop-db
      database.user: cdc
      database.password: ${secrets:shop-db:password}
      database.server.id: 77
      database.include.list: shop
      schema.history.internal.kafka.topic: payments.shop.history
