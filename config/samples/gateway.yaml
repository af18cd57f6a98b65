# External access through an existing Gateway. The Gateway needs a TLS listener in Passthrough mode on port 443 that allows
# routes from this namespace. The DNS record *.orders.example.com must resolve to the Gateway.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: gateway
spec:
  version: 4.4.0
  nodeGroups:
  - name: controllers
    roles: [controller]
    ids: [0, 1, 2]
    volumes: [{name: metadata, size: 10Gi}]
  - name: brokers
    roles: [broker]
    ids: [100, 101, 102]
    volumes: [{name: a, size: 100Gi}]
  listeners:
  - {name: internal, port: 9093}
  - name: public
    port: 9094
    external:
      domain: orders.example.com
      port: 443
      gateway: {name: shared, namespace: infra}
