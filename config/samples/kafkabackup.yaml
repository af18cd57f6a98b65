# Copies all topics of the cluster to S3, and keeps a week: docs/backup.md
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaBackup
metadata:
  name: orders
spec:
  clusterRef: {name: orders}
  destination:
    s3:
      bucket: kafka-backups
      prefix: orders
      secretName: backup-s3 # with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
