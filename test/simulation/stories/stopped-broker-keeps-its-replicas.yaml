# A stop outlasts self-healing's patience and both managers. The broker then starts with the edit that it has missed.
seed: 1
brokers: 4
builtIn: true
events:
- {at: 0s, what: is stopped by a person, node: 101, for: 2h}
- {at: 5m, what: is edited, set: [{path: spec.config, value: {num.partitions: "6"}}]}
- {at: 10m, what: dies, name: broker-manager}
- {at: 10m, what: dies, name: cruisecontrol-manager}
ends: 1h30m
unaided: [node 101 is out of service]
