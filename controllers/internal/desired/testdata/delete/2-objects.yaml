apiVersion: v1
kind: ConfigMap
metadata:
  annotations:
    kafka.koperator.dev/intent: 6efb5a411666d163
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: scratch
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: scratch
    kafka.koperator.dev/node-id: "2"
  name: scratch-2
  namespace: default
  ownerReferences:
  - apiVersion: kafka.koperator.dev/v1beta1
    blockOwnerDeletion: true
    controller: true
    kind: KafkaCluster
    name: scratch
    uid: 7d9c5a0a-1f1e-4a8a-b6a7-6f0d2a3f8b11
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    kafka.koperator.dev/cluster-id: ciQ9oQbmRu6w4Q_3HaFvgA
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/managed-by: koperator
    app.kubernetes.io/name: kafka
    kafka.koperator.dev/broker: "true"
    kafka.koperator.dev/cluster: scratch
    kafka.koperator.dev/node-id: "2"
    kafka.koperator.dev/volume: data
  name: scratch-2-data
  namespace: default
  ownerReferences:
  - apiVersion: kafka.koperator.dev/v1beta1
    blockOwnerDeletion: true
    controller: true
    kind: KafkaCluster
    name: scratch
    uid: 7d9c5a0a-1f1e-4a8a-b6a7-6f0d2a3f8b11
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
