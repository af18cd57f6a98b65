# A cluster in three zones of Azure AKS, behind an internal load balancer. It has not been run there: see docs/install.md#cloud-platforms.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: aks
spec:
  version: 4.4.0
  nodeGroups:
  - name: controllers
    roles: [controller]
    ids: [0, 1, 2]
    volumes: [{name: metadata, size: 20Gi, storageClassName: kafka-premium-lrs}]
    resources:
      requests: {cpu: 500m, memory: 2Gi}
      limits: {memory: 2Gi}
  - name: brokers
    roles: [broker]
    ids: [100, 101, 102]
    volumes: [{name: a, size: 512Gi, storageClassName: kafka-premium-lrs}]
    resources:
      requests: {cpu: 2, memory: 8Gi}
      limits: {memory: 8Gi}
  podTemplate:
    spec:
      # A zonal disk keeps its Pod wherever it first started, so require the spread.
      topologySpreadConstraints:
      - {topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, minDomains: 3}
  listeners:
  - {name: internal, port: 9093}
  - name: private
    port: 9094
    external:
      domain: kafka.example.com
      allowedSources: [10.0.0.0/16]   # your clients' networks
      service:
        annotations:
          service.beta.kubernetes.io/azure-load-balancer-internal: "true"   # public otherwise
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: kafka-premium-lrs
provisioner: disk.csi.azure.com
parameters: {skuName: Premium_LRS}   # Kafka already replicates across zones
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
