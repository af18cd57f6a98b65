# Expands one broker's volume immediately, without a change in Git. Alerts also create adjustments: see docs/alerts.md.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaAdjustment
metadata:
  name: orders-more-room
spec:
  clusterRef: {name: orders}
  growVolume: {node: 102, name: a, size: 750Gi}
  approved: true
