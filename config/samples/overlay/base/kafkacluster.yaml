# Settings shared by all environments.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: overlay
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
  nodes:
  - id: 101
    config: {num.io.threads: 16}
  - id: 102
    config: {num.io.threads: 32}
  listeners:
  - {name: internal, port: 9093}
