---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: legacy
  namespace: old
spec:
  config:
    ssl.enabled.protocols: TLSv1.3
  listeners:
  - authentication:
      oauth:
        audience: kafka
        issuer: https://id.example.com
        jwksURL: https://id.example.com/keys
        userClaim: client_id
      type: OAuth
    external:
      brokerPorts:
        count: 66
        first: 20066
      mode: PortPerBroker
      service:
        externalTrafficPolicy: Local
        loadBalancerClass: example.com/inside
        loadBalancerSourceRanges:
        - 10.0.0.0/8
        type: LoadBalancer
    name: tokens
    port: 9093
  - allowedPeers:
    - podSelector: {}
    authentication:
      type: TLS
    name: ldap
    port: 9094
  - authentication:
      type: None
    external:
      brokerPorts:
        count: 66
        first: 20132
      mode: PortPerBroker
      service:
        type: NodePort
    name: ports
    port: 20001
  nodeGroups:
  - ids:
    - 0
    - 1
    metadataVolume: data0
    name: brokers
    roles:
    - broker
    volumes:
    - name: data0
      size: 1Ti
  - ids:
    - 1000
    - 1001
    - 1002
    name: kraft-controllers
    roles:
    - controller
    volumes:
    - name: metadata
      size: 10Gi
  version: 4.4.0
---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaUser
metadata:
  name: robot
  namespace: old
spec:
  acls:
  - host: 10.1.2.3
    name: '*'
    operations:
    - Read
    resource: Topic
  authentication:
    principal: robot
    type: None
  clusterRef:
    name: legacy
  quotas:
    controllerMutationRate: 1
---
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaUser
metadata:
  name: vault
  namespace: old
spec:
  authentication:
    mechanism: SCRAM-SHA-512
    password:
      key: kafka
      secretName: vault
    type: SCRAM
  clusterRef:
    name: legacy
