# Moves leadership off a broker on a faulty worker node. Clients switch to the other brokers, and no replicas move. A later
# rebalance can return leadership to the broker.
apiVersion: kafka.koperator.dev/v1beta1
kind: CruiseControlOperation
metadata:
  name: demote-101
spec:
  clusterRef: {name: rebalanced}
  type: DemoteBrokers
  brokers: [101]
