# A broker is removed, and its id comes back while the Service cannot get a port for it. It waits like any new broker.
begins:
- {path: spec.listeners.1.external, value: {mode: PortPerBroker, brokerPorts: {first: 9200}}}
brokers: 3
outside: true
ends: 25m
events:
- {at: 0s, what: is edited, set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102, 107]}]}
- {at: 1m, what: is edited, set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102]}]}
- {at: 15m, what: 'is edited for a while: the Service', for: 9m, set: [{path: spec.listeners.1.external.serviceTemplate, value: {spec: {loadBalancerClass: example.com/other}}}]}
- {at: 16m, what: is edited, set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102, 107]}]}
