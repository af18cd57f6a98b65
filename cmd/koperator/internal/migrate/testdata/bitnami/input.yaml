global: {defaultStorageClass: fast}
image: {tag: 4.0.0-debian-12-r3}
overrideConfiguration: {log.retention.hours: 72}
secretConfig: ssl.key.password=hunter2
listeners:
  client: {protocol: SASL_SSL}
  interbroker: {protocol: PLAINTEXT}
  external: {protocol: SSL, sslClientAuth: requested}
  extraListeners: [{name: READ_ONLY, containerPort: 9097, protocol: SSL, sslClientAuth: none}]
sasl:
  client: {users: [web_app], passwords: [hunter2]}
tls: {keystorePassword: hunter2}
controller:
  replicaCount: 3
  heapOpts: -Xmx1024m
  resources: {limits: {memory: 2Gi}}
  persistence: {size: 30Gi}
  nodeSelector: {disk: ssd}
broker:
  replicaCount: 2
  heapOpts: -Xmx1024m
  overrideConfiguration: {num.io.threads: 4}
  persistence: {enabled: false}
externalAccess:
  enabled: true
  broker: {service: {type: LoadBalancer, loadBalancerSourceRanges: [192.0.2.0/24]}}
networkPolicy: {allowExternal: false}
provisioning:
  enabled: true
  numPartitions: 2
  topics: [{name: Clicks, replicationFactor: 3, config: {max.message.bytes: 64000}}]
