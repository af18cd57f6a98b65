# A cluster on OpenShift that clients reach through the Routes in openshift/routes.yaml. It has not been run there: see
# docs/install.md#cloud-platforms. In both files, replace apps.example.com with your ingress domain.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: openshift
spec:
  version: 4.4.0
  nodeGroups:
  - name: controllers
    roles: [controller]
    ids: [0, 1, 2]
    volumes: [{name: metadata, size: 20Gi}]
    resources:
      requests: {cpu: 500m, memory: 2Gi}
      limits: {memory: 2Gi}
  - name: brokers
    roles: [broker]
    ids: [100, 101, 102]
    volumes: [{name: a, size: 512Gi}]
    resources:
      requests: {cpu: 2, memory: 8Gi}
      limits: {memory: 8Gi}
  listeners:
  - {name: internal, port: 9093}
  - name: routes
    port: 9094
    external:
      domain: kafka.apps.example.com
      port: 443   # the router's port, which brokers advertise
      service: {type: ClusterIP}
