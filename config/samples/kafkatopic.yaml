# An event topic, and a compacted topic that keeps the latest record for each key.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaTopic
metadata:
  name: payments.orders
spec:
  clusterRef: {name: orders}
  partitions: 12
  replicationFactor: 3
  config: {retention.ms: 604800000, min.insync.replicas: 2}
---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaTopic
metadata:
  name: customers
spec:
  clusterRef: {name: orders}
  name: Customers_v2
  config: {cleanup.policy: compact}
