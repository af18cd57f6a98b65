# Connectors with their own Kafka clients: MirrorMaker imports another cluster's topic as source.TOPIC, with its consumer offsets.
# For a migration or a standby, use config/migration/mirror-maker.yaml instead, which keeps topic names: docs/adoption.md#convert-the-manifests
# Apply this in the namespace of orders. source-kafka is a copy of the Secret of a KafkaUser in the other cluster.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaConnectorSet
metadata:
  name: mirror
spec:
  clusterRef: {name: orders}
  version: 4.4.0
  config:
    key.converter: org.apache.kafka.connect.converters.ByteArrayConverter
    value.converter: org.apache.kafka.connect.converters.ByteArrayConverter
  acls:
  # To add partitions, and to copy the topics' settings.
  - {resource: Topic, name: source.*, operations: [Alter, AlterConfigs]}
  # To commit the translated offsets.
  - {resource: Group, name: "*", operations: [Read]}
  connectors:
  - name: records
    class: org.apache.kafka.connect.mirror.MirrorSourceConnector
    produce: [source.*, mm2-offset-syncs.source.internal]
    kafkaClients: [target.cluster.]
    config:
      topics: exports
      replication.factor: -1
      sync.topic.acls.enabled: false
      offset-syncs.topic.location: target
      offset-syncs.topic.replication.factor: -1
      target.cluster.alias: orders
      source.cluster.alias: source
      source.cluster.bootstrap.servers: ${secrets:source-kafka:bootstrapServers}
      source.cluster.security.protocol: SSL
      source.cluster.ssl.truststore.type: PEM
      source.cluster.ssl.truststore.certificates: ${secrets:source-kafka:ca.crt}
      source.cluster.ssl.keystore.type: PEM
      source.cluster.ssl.keystore.certificate.chain: ${secrets:source-kafka:tls.crt}
      source.cluster.ssl.keystore.key: ${secrets:source-kafka:tls.key}
  - name: offsets
    class: org.apache.kafka.connect.mirror.MirrorCheckpointConnector
    produce: [source.checkpoints.internal]
    consume: [source.*, mm2-offset-syncs.source.internal]
    kafkaClients: [target.cluster.]
    config:
      topics: exports
      groups: .*
      sync.group.offsets.enabled: true
      refresh.groups.interval.seconds: 60
      checkpoints.topic.replication.factor: -1
      offset-syncs.topic.location: target
      target.cluster.alias: orders
      source.cluster.alias: source
      source.cluster.bootstrap.servers: ${secrets:source-kafka:bootstrapServers}
      source.cluster.security.protocol: SSL
      source.cluster.ssl.truststore.type: PEM
      source.cluster.ssl.truststore.certificates: ${secrets:source-kafka:ca.crt}
      source.cluster.ssl.keystore.type: PEM
      source.cluster.ssl.keystore.certificate.chain: ${secrets:source-kafka:tls.crt}
      source.cluster.ssl.keystore.key: ${secrets:source-kafka:tls.key}
