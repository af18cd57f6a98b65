---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: archive
spec:
  authorization:
    authorizer:
      className: com.example.Policy
      supportsACLs: true
    principalBuilderClass: com.example.Builder
  listeners:
  - allowedPeers:
    - namespaceSelector:
        matchLabels:
          team: shop
    - ipBlock:
        cidr: 10.0.0.0/8
    authentication:
      type: TLS
    name: shop
    port: 9093
  - authentication:
      type: TLS
    name: pods
    port: 9094
  - authentication:
      type: TLS
    name: open
    port: 9095
  nodeGroups:
  - ids:
    - 0
    - 1
    - 2
    metadataVolume: data0
    name: nodes
    roles:
    - broker
    - controller
    volumes:
    - name: data0
      size: 100Gi
  plugins:
  - image: registry.example.com/strimzi-with-plugins:1
    name: tiered-storage
    path: /opt/kafka/plugins/tiered-storage
  rackAwareness:
    nodeLabel: topology.kubernetes.io/zone
  tieredStorage:
    className: io.aiven.kafka.tieredstorage.RemoteStorageManager
    config:
      chunk.size: "4194304"
      key.prefix: archive/
      storage.backend.class: io.aiven.kafka.tieredstorage.storage.azure.AzureBlobStorage
    plugin: tiered-storage
    secretConfig:
      storage.azure.account.key: storage.azure.account.key
      storage.azure.account.name: storage.azure.account.name
    secretName: archive-tiered-storage
  version: 4.3.2
---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaTopic
metadata:
  name: events
spec:
  clusterRef:
    name: archive
  config:
    local.retention.ms: "3600000"
    remote.storage.enable: "true"
