# A cluster with the built-in rebalancer. Koperator moves data onto new brokers and volumes, and drains removed ones before
# it deletes them. To cancel a removal, restore the broker or volume in the spec. The operation-*.yaml samples use this cluster.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: rebalanced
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
    resources:
      requests: {cpu: 2, memory: 8Gi}
      limits: {memory: 8Gi}
  listeners:
  - {name: internal, port: 9093}

  # Rebalancing is on by default, and all its settings are optional.
  rebalancing:
    # Bytes per second for each broker, to leave bandwidth for clients.
    replicationThrottle: 100Mi
    # Proposals that move more data than this need approval.
    maxDataToMove: 500Gi
    rebalance:
      # Every Saturday at 3 a.m.
      schedule: "0 3 * * 6"
      timeZone: Europe/Budapest
      # Also when replicas share a rack, a volume is over 80% full, or a broker is over 30% from its share: at night, and
      # at most every 12 hours.
      onGoalViolation:
        windows: [{schedule: "0 1 * * *", duration: 4h, timeZone: Europe/Budapest}]
        cooldown: 12h
