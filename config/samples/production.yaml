# A production cluster. Every safeguard is on by default, so this has only what Koperator cannot know: sizes, classes and addresses.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: orders
spec:
  version: 4.4.0
  nodeGroups:
  # Dedicated controllers: a busy broker cannot delay an election.
  - name: controllers
    roles: [controller]
    ids: [0, 1, 2]
    volumes: [{name: metadata, size: 20Gi, storageClassName: ssd}]
    resources:
      requests: {cpu: 500m, memory: 2Gi}
      limits: {memory: 2Gi}
  # The gap between the IDs leaves room for more controllers.
  - name: brokers
    roles: [broker]
    ids: [100, 101, 102]
    volumes: [{name: a, size: 1Ti, storageClassName: ssd}]
    # Kafka reads and writes through the page cache, so most of this memory stays outside the heap.
    resources:
      requests: {cpu: 4, memory: 16Gi}
      limits: {memory: 16Gi}
    jvm: {heap: 5Gi}

  # Without a high priority, the scheduler can preempt several brokers at once.
  # podTemplate:
  #   spec: {priorityClassName: kafka}

  listeners:
  - {name: internal, port: 9093}
  # For clients outside Kubernetes:
  # - {name: public, port: 9094, external: {domain: kafka.example.com}}

  # Prometheus metrics, and a PodMonitor if the Prometheus Operator is installed.
  metrics: {}
