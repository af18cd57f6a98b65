# Three controllers and three brokers, with external access that needs no DNS or load balancer: each broker advertises a
# worker node's address.
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata:
  name: node-ports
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
  - name: nodes
    port: 9094
    external:
      mode: PortPerBroker
      brokerPorts: {first: 9200}
      service: {type: NodePort}
      # Fixed node ports, for example to match firewall rules. By default, Kubernetes assigns them.
      serviceTemplate:
        spec:
          ports:
          - {port: 9200, nodePort: 30020}
          - {port: 9201, nodePort: 30021}
          - {port: 9202, nodePort: 30022}
