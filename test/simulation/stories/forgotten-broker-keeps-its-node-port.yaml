# For a moment nothing tells envoy-manager of a broker that leaves. It comes back with the address that it had.
seed: 1
brokers: 4
outside: true
begins:
- {path: spec.listeners.1.external, value: {mode: PortPerBroker, brokerPorts: {first: 9200}, service: {type: NodePort}}}
events:
- {at: 0s, what: is deleted by a person, kind: Pod, name: orders-101}
- {at: 0s, what: dies, name: broker-manager}
- {at: 1s, what: loses its status, name: the KafkaCluster}
- {at: 2s, what: is edited, set: [{path: spec.nodeGroups.1.ids, value: [100, 102, 103]}]}
