apiVersion: v1
kind: ConfigMap
metadata:
  annotations:
    kafka.koperator.dev/intent: ed8ec8026d090670
  labels:
    app.kubernetes.io/component: broker-controller
    app.kubernetes.io/instance: small
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: small
    kafka.koperator.dev/controller: "true"
    kafka.koperator.dev/node-id: "0"
  name: small-0
  namespace: default
  ownerReferences:
  - apiVersion: kafka.koperator.dev/v1beta1
    blockOwnerDeletion: true
    controller: true
    kind: KafkaCluster
    name: small
    uid: 0c1d1c1e-52d5-4f0e-8d4b-4d1f4c1f6a55
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    kafka.koperator.dev/cluster-id: Af7nooJgSIePLhdft9r0xA
    kafka.koperator.dev/initial-controllers: 0@small-0.small-brokers.default.svc:9090:8JZnhbx8TKqDk87xveePZg
  labels:
    app.kubernetes.io/component: broker-controller
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: small
    kafka.koperator.dev/controller: "true"
    kafka.koperator.dev/node-id: "0"
    kafka.koperator.dev/volume: data
  name: small-0-data
  namespace: default
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
