# Tiered storage in Google Cloud Storage, with Aiven's plugin: see docs/tiered-storage.md. This sample follows the plugin's
# documentation, and has not been run. First create the image and the Secret:
#
#   kubectl koperator plugin-image registry.example.com/kafka/tiered-storage-gcs:1.2.1 core-1.2.1/ gcs-1.2.1/
#   kubectl create secret generic gcs --from-file=key.json
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: tiered-gcs
spec:
  version: 4.4.0 # needs version 1.2 or later of the plugin
  nodeGroups:
  - name: controllers
    roles: [controller]
    ids: [0, 1, 2]
    volumes: [{name: metadata, size: 10Gi}]
  - name: brokers
    roles: [broker]
    ids: [100, 101, 102]
    volumes: [{name: data, size: 100Gi}]
    resources:
      requests: {cpu: 2, memory: 8Gi}
      limits: {memory: 8Gi}
  listeners:
  - {name: internal, port: 9093}

  plugins:
  - name: aiven
    image: registry.example.com/kafka/tiered-storage-gcs:1.2.1
  tieredStorage:
    plugin: aiven
    className: io.aiven.kafka.tieredstorage.RemoteStorageManager
    config:
      chunk.size: 4194304
      # Without a cache, each fetch downloads its chunks again. This one takes 256 MiB of the heap.
      fetch.chunk.cache.class: io.aiven.kafka.tieredstorage.fetch.cache.MemoryChunkCache
      fetch.chunk.cache.size: 268435456
      fetch.chunk.cache.prefetch.max.size: 16777216
      # For each broker. Without a limit, tiering an existing topic uploads its backlog at full speed.
      upload.rate.limit.bytes.per.second: 104857600
      storage.backend.class: io.aiven.kafka.tieredstorage.storage.gcs.GcsStorage
      storage.gcs.bucket.name: my-bucket
      # With Workload Identity, set this instead of secretName and secretConfig:
      # storage.gcs.credentials.default: true
    secretName: gcs
    secretConfig:
      storage.gcs.credentials.json: key.json
