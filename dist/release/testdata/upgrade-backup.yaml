# The backup of TestUpgrade, for the releases that have KafkaBackups.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backup, namespace: kafka}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 256Mi}}
---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaBackup
metadata: {name: first, namespace: kafka}
spec:
  clusterRef: {name: first}
  destination: {volume: {claimName: backup}}
  intervalSeconds: 5
