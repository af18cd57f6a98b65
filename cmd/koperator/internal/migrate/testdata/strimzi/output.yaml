---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: shop
spec:
  config:
    default.replication.factor: "3"
    log.retention.bytes: "9223372036854775807"
    min.insync.replicas: "2"
  listeners:
  - authentication:
      type: None
    name: plain
    port: 9092
    tls:
      enabled: false
  - authentication:
      type: TLS
    name: tls
    port: 9093
  - authentication:
      type: SCRAM
    name: scram
    port: 9094
  metadataVersion: "4.3"
  nodeGroups:
  - ids:
    - 0
    - 1
    - 2
    jvm:
      heap: 512Mi
    metadataVolume: data0
    name: quorum
    roles:
    - controller
    volumes:
    - name: data0
      size: 10Gi
  - ids:
    - 3
    - 4
    - 5
    jvm:
      heap: 3Gi
    metadataVolume: data1
    name: data
    podTemplate:
      spec:
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms:
              - matchExpressions:
                - key: dedicated
                  operator: Exists
          podAntiAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/name: kafka
                  kafka.koperator.dev/cluster: shop
              topologyKey: kubernetes.io/hostname
        priorityClassName: high
    resources:
      requests:
        cpu: "2"
        memory: 8Gi
    roles:
    - broker
    volumes:
    - name: data0
      size: 200Gi
      storageClassName: fast
    - name: data1
      size: 20Gi
  rackAwareness:
    nodeLabel: topology.kubernetes.io/zone
  rebalancing: {}
  version: 4.3.1
---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaTopic
metadata:
  name: carts
spec:
  clusterRef:
    name: shop
  config:
    min.cleanable.dirty.ratio: "0.25"
    retention.ms: "86400000"
  partitions: 2
  replicationFactor: 3
---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaUser
metadata:
  name: checkout
spec:
  acls:
  - name: cart*
    operations:
    - Read
    - Write
    resource: Topic
  - name: carts-audit
    operations:
    - All
    permission: Deny
    resource: Topic
  - name: checkout
    operations:
    - Read
    resource: Group
  - name: checkout
    operations:
    - Write
    resource: TransactionalID
  - operations:
    - Describe
    resource: Cluster
  authentication:
    mechanism: SCRAM-SHA-512
    type: SCRAM
  clusterRef:
    name: shop
  quotas:
    consumerByteRate: "2097152"
    controllerMutationRate: 10
    producerByteRate: "1048576"
    requestPercentage: 50
