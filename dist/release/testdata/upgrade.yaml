# The cluster of TestUpgrade. It has the quick start's name and addresses, and uses only fields that every release accepts.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata: {name: first, namespace: kafka}
spec:
  version: 4.3.1
  nodeGroups:
  - name: controllers
    roles: [controller]
    ids: [0, 1, 2]
    volumes: [{name: metadata, size: 256Mi}]
  - name: brokers
    roles: [broker]
    ids: [100, 101, 102]
    volumes: [{name: a, size: 512Mi}]
  jvm: {heap: 128Mi, options: [JVM_OPTIONS]}
  rackAwareness: {}
  listeners:
  - {name: internal, port: 9093}
  - name: outside
    port: 9094
    external: {mode: PortPerBroker, brokerPorts: {first: 9200}}
---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaTopic
metadata: {name: numbers, namespace: kafka}
spec:
  clusterRef: {name: first}
  partitions: 6
  replicationFactor: 3
---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaUser
metadata: {name: counter, namespace: kafka}
spec:
  clusterRef: {name: first}
  produce: [numbers]
  consume: [{topics: ["numbers*"], group: counters}]
