apiVersion: v1
kind: ConfigMap
metadata:
  annotations:
    kafka.koperator.dev/intent: 4b058687a56ca7f7
  labels:
    app.kubernetes.io/component: broker-controller
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: orders
    kafka.koperator.dev/controller: "true"
    kafka.koperator.dev/node-id: "101"
  name: orders-101
  namespace: kafka
  ownerReferences:
  - apiVersion: kafka.koperator.dev/v1beta1
    blockOwnerDeletion: true
    controller: true
    kind: KafkaCluster
    name: orders
    uid: 2fd0f7a2-6c58-4fd8-9b4e-b8d1f0a4f6a1
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    kafka.koperator.dev/cluster-id: tOPoi2JkSS-MmdF3avT3_g
    kafka.koperator.dev/initial-controllers: 101@orders-101.orders-brokers.kafka.svc:9090:dgcrCbMVRQ-Di3iMlREAqA
  labels:
    app.kubernetes.io/component: broker-controller
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: orders
    kafka.koperator.dev/controller: "true"
    kafka.koperator.dev/node-id: "101"
    kafka.koperator.dev/volume: a
  name: orders-101-a
  namespace: kafka
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 10Gi
