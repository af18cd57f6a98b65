apiVersion: v1
kind: ConfigMap
metadata:
  annotations:
    kafka.koperator.dev/intent: 80879aa23ce57712
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: orders
    kafka.koperator.dev/node-id: "100"
  name: orders-100
  namespace: shop
  ownerReferences:
  - apiVersion: kafka.koperator.dev/v1beta1
    blockOwnerDeletion: true
    controller: true
    kind: KafkaCluster
    name: orders
    uid: 7b0f6c1e-52a4-4d0b-9c57-3e8a1d2f4b60
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    kafka.koperator.dev/cluster-id: FP3Qvly8RNiG9-iLXBtw8Q
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: orders
    kafka.koperator.dev/node-id: "100"
    kafka.koperator.dev/volume: data
  name: orders-100-data
  namespace: shop
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 10Gi
