# Three brokers, one of which has more memory, its own configuration and a second volume.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: different-broker
spec:
  version: 4.4.0
  nodeGroups:
  - name: controllers
    roles: [controller]
    ids: [0, 1, 2]
    volumes: [{name: metadata, size: 10Gi}]
  - name: brokers
    roles: [broker]
    ids: [100, 101, 102]
    volumes: [{name: a, size: 100Gi}]
    config:
      num.io.threads: 8
    resources:
      requests: {cpu: 1, memory: 4Gi}
      limits: {memory: 4Gi}
  nodes:
  - id: 101
    # Replaces the group's resources.
    resources:
      requests: {cpu: 2, memory: 8Gi}
      limits: {memory: 8Gi}
    # Merged with the group's configuration.
    config:
      num.io.threads: 16
      log.cleaner.threads: 2
    # An additional volume. To override a group volume for this broker, use the same name.
    volumes: [{name: b, size: 200Gi}]
  listeners:
  - {name: internal, port: 9093}
