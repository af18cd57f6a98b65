# Three controllers and three brokers, with two kinds of external access: routed by host name (SNI) and by port.
# Most clusters need only one.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: external-access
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
  # All brokers share one port. The DNS record *.kafka.example.com must resolve to the load balancer. ExternalDNS can
  # create it.
  - name: public
    port: 9094
    external: {domain: kafka.example.com}
  # Each broker has its own port. Clients connect to the load balancer's address, so no DNS is needed.
  - name: ports
    port: 9095
    external: {mode: PortPerBroker, brokerPorts: {first: 9200}}
