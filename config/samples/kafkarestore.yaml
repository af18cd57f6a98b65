# Restores the cluster from its backup whenever it starts empty, before any client gets in: docs/restore.md
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaRestore
metadata:
  name: orders
spec:
  clusterRef: {name: orders}
  from: {backupName: orders}
  # Only for the first deployment, which has no backup yet:
  # allowEmpty: true
