apiVersion: v1
kind: ConfigMap
metadata:
  annotations:
    kafka.koperator.dev/intent: f80b439c16559892
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: orders
    kafka.koperator.dev/node-id: "101"
  name: orders-101
  namespace: shop
  ownerReferences:
  - apiVersion: kafka.koperator.dev/v1beta1
    blockOwnerDeletion: true
    controller: true
    kind: KafkaCluster
    name: orders
    uid: 5f0c8f6e-7a86-4a0b-9f4e-2f6f4c7a7d10
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    kafka.koperator.dev/cluster-id: 9sVGNKl4REu2tH8kNY9pYg
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: orders
    kafka.koperator.dev/node-id: "101"
    kafka.koperator.dev/volume: a
  name: orders-101-a
  namespace: shop
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 500Gi
  storageClassName: ssd
