seed: 1
brokers: 4
builtIn: true
events:
- {at: 10m, what: copies nothing, name: Kafka, for: 10m}
- {at: 10m, what: is started by a person, kind: CruiseControlOperation, name: x, set: [{path: spec.type, value: RemoveBrokers}, {path: spec.brokers, value: [103]}, {path: spec.replicationThrottle, value: 5Mi}]}
- {at: 14m, what: is killed, node: 101}
ends: 25m
unaided: [Event Normal Executing, is killed]
