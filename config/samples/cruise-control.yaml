# A cluster that uses Cruise Control instead of the built-in rebalancer (rebalancing.yaml), to balance CPU and network
# load as well.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: balanced
spec:
  version: 4.4.0
  nodeGroups:
  - name: controllers
    roles: [controller]
    ids: [0, 1, 2]
    volumes: [{name: metadata, size: 10Gi}]
  - name: brokers
    roles: [broker]
    ids: [100, 101, 102]
    volumes:
    - {name: a, size: 100Gi}
    - {name: b, size: 100Gi}
    metadataVolume: a
    # Cruise Control needs to know how much CPU a broker has.
    resources:
      requests: {cpu: 2, memory: 8Gi}
      limits: {memory: 8Gi}
  listeners:
  - {name: internal, port: 9093}

  cruiseControl:
    # There is no official image. docs/cruise-control.md shows how to build one, or use Strimzi's.
    image: registry.example.com/cruise-control:2.5.146
    version: 2.5.146
    # The heap is 75% of the memory limit.
    resources:
      requests: {cpu: 500m, memory: 2Gi}
      limits: {memory: 2Gi}

    # Everything below is optional.
    automation:
      # Bytes per second per broker. The throttle leaves bandwidth for clients during reassignments.
      replicationThrottle: 100Mi
      concurrency: {perBroker: 5}
      # Proposals that move more data than this need approval.
      maxDataToMove: 500Gi
      rebalance:
        # Every Saturday at 3 a.m.
        schedule: "0 3 * * 6"
        timeZone: Europe/Budapest
        # Also when a goal is violated, but only at night and at most every 12 hours.
        onGoalViolation:
          windows: [{schedule: "0 1 * * *", duration: 4h, timeZone: Europe/Budapest}]
          cooldown: 12h

    # In priority order. Cruise Control rejects any proposal that violates a hard goal.
    goals:
    - RackAwareGoal
    - ReplicaCapacityGoal
    - DiskCapacityGoal
    - NetworkInboundCapacityGoal
    - NetworkOutboundCapacityGoal
    - ReplicaDistributionGoal
    - DiskUsageDistributionGoal
    - LeaderReplicaDistributionGoal
    hardGoals: [RackAwareGoal, ReplicaCapacityGoal, DiskCapacityGoal]
    # Bytes per second. Required for network goals.
    networkCapacity: {inbound: 1Gi, outbound: 1Gi}

    # Other Cruise Control properties.
    config:
      min.valid.partition.ratio: 0.9
