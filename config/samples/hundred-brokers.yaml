# A hundred brokers in three racks: 60 with SSDs, and 40 with larger, slower volumes.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: hundred
spec:
  version: 4.4.0
  nodeGroups:
  - name: controllers
    roles: [controller]
    ids: [0, 1, 2, 3, 4]
    volumes: [{name: metadata, size: 20Gi, storageClassName: ssd}]
    resources:
      requests: {cpu: 1, memory: 4Gi}
      limits: {memory: 4Gi}
  - name: fast
    roles: [broker]
    ids: [
      100, 101, 102, 103, 104, 105, 106, 107, 108, 109,
      110, 111, 112, 113, 114, 115, 116, 117, 118, 119,
      120, 121, 122, 123, 124, 125, 126, 127, 128, 129,
      130, 131, 132, 133, 134, 135, 136, 137, 138, 139,
      140, 141, 142, 143, 144, 145, 146, 147, 148, 149,
      150, 151, 152, 153, 154, 155, 156, 157, 158, 159
    ]
    volumes: [{name: a, size: 2Ti, storageClassName: ssd}]
  - name: large
    roles: [broker]
    ids: [
      200, 201, 202, 203, 204, 205, 206, 207, 208, 209,
      210, 211, 212, 213, 214, 215, 216, 217, 218, 219,
      220, 221, 222, 223, 224, 225, 226, 227, 228, 229,
      230, 231, 232, 233, 234, 235, 236, 237, 238, 239
    ]
    volumes:
    - {name: a, size: 8Ti, storageClassName: hdd}
    - {name: b, size: 8Ti, storageClassName: hdd}
    metadataVolume: a
  # Applies to all brokers. The controller group overrides it.
  resources:
    requests: {cpu: 4, memory: 32Gi}
    limits: {memory: 32Gi}
  listeners:
  - {name: internal, port: 9093}
  # The worker node label that holds the rack name. Kafka spreads each partition's replicas across racks.
  rackAwareness: {nodeLabel: example.com/rack}
