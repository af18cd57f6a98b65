# An open cluster for development: one node, no TLS and no passwords. Any Pod that can reach it can do anything.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata: {name: dev}
spec:
  version: 4.4.0
  nodeGroups: [{name: nodes, roles: [controller, broker], ids: [0], volumes: [{name: a, size: 10Gi}]}]
  resources: {requests: {cpu: 250m, memory: 1Gi}, limits: {memory: 1Gi}}
  listeners: [{name: plain, port: 9092, tls: {enabled: false}}]
  authorization: {allowAll: true}
  config: {auto.create.topics.enable: true}
  volumeDeletionPolicy: Delete # deleting the KafkaCluster deletes the data
