# A cluster in three zones of Amazon EKS, behind an internal load balancer. It has not been run there: see docs/install.md#cloud-platforms.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: eks
spec:
  version: 4.4.0
  nodeGroups:
  - name: controllers
    roles: [controller]
    ids: [0, 1, 2]
    volumes: [{name: metadata, size: 20Gi, storageClassName: kafka-gp3}]
    resources:
      requests: {cpu: 500m, memory: 2Gi}
      limits: {memory: 2Gi}
  - name: brokers
    roles: [broker]
    ids: [100, 101, 102]
    volumes: [{name: a, size: 512Gi, storageClassName: kafka-gp3}]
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
      proxyProtocol: true
      service:
        # Selects a Network Load Balancer (NLB) instead of a Classic one.
        loadBalancerClass: service.k8s.aws/nlb   # Auto Mode: eks.amazonaws.com/nlb
        annotations:
          service.beta.kubernetes.io/aws-load-balancer-scheme: internal   # or internet-facing
          service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: ip
          # Sends the client's address. Preserving it instead makes connections collide under cross-zone load balancing.
          service.beta.kubernetes.io/aws-load-balancer-target-group-attributes: proxy_protocol_v2.enabled=true
          # Two proxies cannot cover three zones.
          service.beta.kubernetes.io/aws-load-balancer-attributes: load_balancing.cross_zone.enabled=true
  envoy:
    drain: {deregistrationSeconds: 300}   # an NLB takes minutes to register a target
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: kafka-gp3
provisioner: ebs.csi.aws.com   # Auto Mode: ebs.csi.eks.amazonaws.com
parameters: {type: gp3, encrypted: "true"}
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
