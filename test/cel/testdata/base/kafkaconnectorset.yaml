# The object that every case begins with. It is accepted as it is.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaConnectorSet
metadata:
  name: base
spec:
  clusterRef: {name: orders, namespace: kafka}
  version: 4.3.1
  resources:
    requests: {memory: 4Gi}
    limits: {memory: 4Gi}
  jvm:
    heap: 2Gi
    options: [-XX:+UseG1GC]
  metrics:
    podMonitorLabels: {release: prometheus}
  acls:
  - {resource: Topic, name: payments.log, operations: [Read, Describe], host: 10.0.0.5, permission: Allow}
  - {resource: Cluster, operations: [Describe]}
  connectors:
  - name: billing
    class: io.debezium.connector.postgresql.PostgresConnector
    produce: [payments.db.*]
    consume: [payments.signals]
    kafkaClients: [signal.consumer.]
