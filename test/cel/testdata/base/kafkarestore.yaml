# The object that every case begins with. It is accepted as it is.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaRestore
metadata:
  name: base
spec:
  clusterRef: {name: orders}
  from:
    destination:
      s3: {bucket: kafka-backups, prefix: orders, secretName: backup-s3}
