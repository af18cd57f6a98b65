# A cluster for production, with the reason for each choice. Change the sizes and the StorageClass to yours.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: orders
spec:
  version: 4.3.1
  # By default docker.io/apache/kafka:4.3.1. To use your own registry:
  # image: registry.example.com/kafka:4.3.1
  # imagePullSecrets: [{name: registry}]

  # Kafka properties for all nodes. With three brokers or more, Koperator's defaults are a replication factor of 3,
  # min.insync.replicas=2, and no automatic creation of topics.
  config:
    log.retention.ms: 259200000       # changes without a restart
    num.network.threads: 6

  nodeGroups:
  # Separate controllers: a busy broker cannot delay an election, and each can be restarted alone.
  - name: controllers
    roles: [controller]
    ids: [0, 1, 2]
    volumes: [{name: metadata, size: 20Gi, storageClassName: ssd}]
    resources:
      requests: {cpu: 500m, memory: 2Gi}
      limits: {memory: 2Gi}

  # The gap between the ids leaves room for more controllers.
  - name: brokers
    roles: [broker]
    ids: [100, 101, 102]
    volumes: [{name: a, size: 1Ti, storageClassName: ssd}]
    # Kafka reads and writes through the page cache, so most of the memory should not be heap. With the same request and
    # limit, Kubernetes cannot give that memory to other Pods.
    resources:
      requests: {cpu: 4, memory: 16Gi}
      limits: {memory: 16Gi}
    jvm: {heap: 5Gi}
    podTemplate:
      metadata:
        annotations:
          cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
      spec:
        # Add a priorityClassName. Without one, the scheduler can stop several brokers at once to make room for other Pods.
        # Two brokers never run on the same machine, so a machine that dies takes one replica at most.
        affinity:
          podAntiAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {kafka.koperator.dev/cluster: orders, kafka.koperator.dev/broker: "true"}

  # Clients need a certificate from the cluster's CA.
  listeners:
  - {name: internal, port: 9093}

  # Metrics for Prometheus, and a PodMonitor if the Prometheus operator is installed.
  metrics: {}

  # Kafka places the replicas of a partition in different zones, so the cluster survives the loss of one.
  rackAwareness: {}

  # Producers are slowed down when a volume is 85% full, which gains time to make it larger.
  diskBrake: {}

  # Cruise Control moves data to new brokers and volumes, and away from those that you remove. Without it, somebody has to
  # move the replicas by hand. cruise-control.yaml shows all settings.
  # cruiseControl:
  #   image: registry.example.com/cruise-control:2.5.146
  #   automation: {replicationThrottle: 100Mi}
