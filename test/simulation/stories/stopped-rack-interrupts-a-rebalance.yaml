# A rack is stopped while a new broker is being filled.
seed: 1
brokers: 3
builtIn: true
events:
- {at: 0s, what: is edited, set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102, 103]}]}
- {at: 1m, what: is stopped with its rack, node: 101, for: 20m}
ends: 30m
unaided: [node 101 is out of service]
