# The object that every case begins with. It is accepted as it is.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: base
spec:
  version: 4.3.1
  metadataVersion: "4.2"
  image: registry.example.com/kafka:4.3.1
  rollout:
    policy: Window
    windows: [{schedule: 0 2 * * 6, duration: 4h, timeZone: Europe/Budapest}]
    maxUnavailable: 10%
    unprotectedPartitions: Allow
  metrics:
    image: jmx-exporter
    topics: [orders]
    podMonitorLabels: {release: prometheus}
    rules: {configMapName: rules}
    relabelings: [{sourceLabels: [a], targetLabel: b}]
    metricRelabelings: [{sourceLabels: [a], action: drop}]
  consumerLag: {labels: {team: a}}
  logging: {root: INFO, loggers: {kafka: INFO}}
  config:
    num.partitions: 3
  resources:
    requests: {memory: 4Gi}
    limits: {memory: 4Gi}
  jvm:
    heap: 2Gi
    options: [-XX:+UseG1GC]
  nodeGroups:
  - name: controllers # 0
    roles: [controller]
    ids: [0, 1, 2]
    volumes:
    - {name: metadata, size: 10Gi, storageClassName: ssd}
  - name: default # 1
    roles: [broker]
    ids: [100, 101, 102]
    volumes:
    - {name: a, size: 100Gi, storageClassName: ssd}
    - {name: b, size: 100Gi}
    metadataVolume: a
    config:
      num.io.threads: 8
    resources:
      requests: {memory: 8Gi}
      limits: {memory: 8Gi}
    jvm:
      heap: 4Gi
      options: [-XX:+UseG1GC]
  - name: larger # 2: as default, with a larger second volume
    roles: [broker]
    ids: [103]
    volumes:
    - {name: a, size: 100Gi, storageClassName: ssd}
    - {name: b, size: 200Gi}
    metadataVolume: a
  - name: combined # 3
    roles: [controller, broker]
    ids: [200]
    volumes:
    - {name: a, size: 100Gi}
    - {name: b, size: 100Gi}
    metadataVolume: a
  - name: other-controllers # 4: as controllers, without nodes
    roles: [controller]
    volumes:
    - {name: metadata, size: 20Gi, storageClassName: ssd}
  - name: elsewhere # 5: controllers with another volume
    roles: [controller]
    volumes:
    - {name: quorum, size: 10Gi, storageClassName: ssd}
  nodes:
  - id: 102 # 0: a broker with values of its own
    volumes:
    - {name: a, size: 200Gi, storageClassName: ssd}
    - {name: c, size: 300Gi, storageClassName: ssd}
    config:
      num.io.threads: 16
    resources:
      requests: {memory: 16Gi}
      limits: {memory: 16Gi}
    jvm:
      heap: 6Gi
      options: [-XX:+UseG1GC]
  - id: 999 # 1: in no group
  listeners:
  - {name: internal, port: 9093}
  - {name: second, port: 9094}
  - name: public # 2
    port: 9194
    external:
      domain: base.example.com
      brokers:
      - {id: 102, host: big.base.example.com, port: 443}
      allowedSources: [10.0.0.0/8]
      limits: {maxConnections: 1000, maxConnectionRate: 100}
      service:
        annotations: {example.com/color: blue}
        loadBalancerClass: example.com/fast
        loadBalancerSourceRanges: [10.0.0.0/8]
        externalTrafficPolicy: Local
  - name: ports # 3
    port: 9195
    external:
      mode: PortPerBroker
      brokerPorts: {first: 9200, count: 512}
      brokers:
      - {id: 102, host: big.ports.example.com}
      service: {type: ClusterIP}
  - name: tokens # 4
    port: 9096
    tls: {certificate: {secretName: tokens-tls}}
    authentication:
      type: OAuth
      oauth: {issuer: https://idp.example.com, audience: kafka, jwksURL: https://idp.example.com/keys, userClaim: client_id}
  - name: logins # 5
    port: 9097
    authentication:
      type: Custom
      custom: {saslMechanism: PLAIN, callbackHandlerClass: com.example.Login, jaasConfig: {secretName: logins, key: jaas}}
  - name: direct # 6
    port: 9600
    direct: {bootstrap: "kafka.example.com:9094", brokers: [{id: 100, host: a.example.com, port: 9094}]}
  alerts:
    upScale: {maxBrokers: 9}
    downScale: {minBrokers: 3}
    resizePvc: {maxSize: 2Ti}
    addPvc: {maxVolumes: 4, maxSize: 1Ti}
    actions: [{name: demote, operation: {type: DemoteBrokers}}]
  authorization:
    superUsers: [User:payments.admin]
  envoy:
    resources:
      requests: {memory: 256Mi}
      limits: {memory: 256Mi}
    groups:
    - name: zone-a # 0
      nodeGroups: [default]
      brokers: [100]
      nodeSelector: {topology.kubernetes.io/zone: zone-a}
      serviceAnnotations: {example.com/zone: zone-a}
    - name: zone-b # 1
  rackAwareness: {}
  cruiseControl:
    image: registry.example.com/cruise-control:2.5.146
    goals: [RackAwareGoal, DiskCapacityGoal, NetworkInboundCapacityGoal]
    hardGoals: [RackAwareGoal]
    networkCapacity: {inbound: 125Mi, outbound: 125Mi}
    config:
      num.partition.metrics.windows: 5
    resources:
      requests: {memory: 1Gi}
      limits: {memory: 1Gi}
    automation:
      replicationThrottle: 50Mi
      concurrency: {perBroker: 5, cluster: 100, intraBroker: 2, leaders: 1000, leadersPerBroker: 250}
      maxDataToMove: 500Gi
      fixOfflineReplicas: {after: 30m}
      rebalance:
        schedule: '0 3 * * 6'
        timeZone: Europe/Budapest
        onGoalViolation: {windows: [{schedule: '0 1 * * *', duration: 4h, timeZone: Europe/Budapest}], cooldown: 12h, additionalGoals: [TopicDistribution]}
