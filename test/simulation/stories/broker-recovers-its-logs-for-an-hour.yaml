# Neither self-healing nor a user's operation takes its replicas.
seed: 1
brokers: 6
events:
- {at: 0s, what: 'is killed, and recovers its logs', node: 101, for: 1h}
- {at: 1m, what: is started by a person, kind: CruiseControlOperation, name: x, set: [{path: spec.type, value: RemoveBrokers}, {path: spec.brokers, value: [103]}]}
ends: 65m
