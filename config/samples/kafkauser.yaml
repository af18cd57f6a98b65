# Two applications: one with a client certificate, and one with a SCRAM password that rotates every three months.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaUser
metadata:
  name: billing
spec:
  clusterRef: {name: orders}
  produce: [payments.invoices]
  consume:
  - {topics: [payments.orders], group: payments.billing}
---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaUser
metadata:
  name: shop
spec:
  clusterRef: {name: orders}
  authentication: {type: SCRAM}
  rotation: {everyDays: 90, overlapDays: 7}
  produce: [payments.orders]
  acls:
  - {resource: TransactionalID, name: payments.shop*, operations: [Write]}
  quotas: {producerByteRate: 10Mi}
