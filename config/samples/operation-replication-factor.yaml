# Gives the audit topic and all "orders-" topics three replicas, in different racks.
apiVersion: kafka.koperator.dev/v1beta1
kind: CruiseControlOperation
metadata:
  name: three-replicas
spec:
  clusterRef: {name: rebalanced}
  type: ChangeReplicationFactor
  topics: {names: [audit, orders-*], replicationFactor: 3}
  replicationThrottle: 50Mi
