# A cluster in three zones of Google GKE, behind an internal load balancer. It has not been run there: see docs/install.md#cloud-platforms.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: gke
spec:
  version: 4.4.0
  nodeGroups:
  - name: controllers
    roles: [controller]
    ids: [0, 1, 2]
    volumes: [{name: metadata, size: 20Gi, storageClassName: premium-rwo}]
    resources:
      requests: {cpu: 500m, memory: 2Gi}
      limits: {memory: 2Gi}
  - name: brokers
    roles: [broker]
    ids: [100, 101, 102]
    volumes: [{name: a, size: 512Gi, storageClassName: premium-rwo}]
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
          networking.gke.io/load-balancer-type: Internal   # public otherwise
