apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: demo-backup
  labels: {koperator.dev/demo: "true"}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 256Mi}}
---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaBackup
metadata:
  name: demo
  labels: {koperator.dev/demo: "true"}
spec:
  clusterRef: {name: demo}
  destination: {volume: {claimName: demo-backup}}
  topics: [invoices]
  intervalSeconds: 5
  retentionDays: 1
