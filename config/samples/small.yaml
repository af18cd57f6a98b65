# A small cluster: three combined nodes, each both controller and broker. For a single node, use ids: [0].
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: small
spec:
  version: 4.4.0
  nodeGroups:
  - name: nodes
    roles: [controller, broker]
    ids: [0, 1, 2]
    volumes: [{name: a, size: 10Gi}]
    resources:
      requests: {cpu: 250m, memory: 1Gi}
      limits: {memory: 1Gi}
  listeners:
  - {name: internal, port: 9093}
  # Deletes the data when the KafkaCluster is deleted. Do not use this in production.
  volumeDeletionPolicy: Delete
