# Drains volumes by moving their replicas to other volumes of the same broker.
#
# To remove a volume permanently, remove it from the KafkaCluster instead. Koperator then creates this operation, and
# deletes the volume once Kafka reports no replicas on it.
apiVersion: kafka.koperator.dev/v1beta1
kind: CruiseControlOperation
metadata:
  name: empty-volumes
spec:
  clusterRef: {name: rebalanced}
  type: RemoveDisks
  volumes:
  - {broker: 100, names: [b]}
  - {broker: 101, names: [b]}
