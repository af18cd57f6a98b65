seed: 5
brokers: 3
outside: true
begins:
- {path: spec.listeners.1.external, value: {mode: PortPerBroker, brokerPorts: {first: 9200}, service: {type: NodePort}}}
events:
- {at: 0s, what: goes down, name: a2, for: 50m}
- {at: 10m, what: goes down with its whole zone, name: c1, for: 40m}
ends: 50m
