seed: 5
brokers: 3
outside: true
begins:
- {path: spec.listeners.1.external, value: {mode: PortPerBroker, brokerPorts: {first: 9200}, service: {type: NodePort}}}
events:
- {at: 0s, what: is deleted by a person, kind: PersistentVolumeClaim, name: orders-101-a}
- {at: 1m, what: goes down, name: b1, for: 50m}
ends: 50m
