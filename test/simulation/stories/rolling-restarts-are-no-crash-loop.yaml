# Koperator asks Kafka once a minute, so it takes many restarts until it has seen three.
seed: 1
brokers: 3
events:
- {at: 0s, what: is asked to restart, node: 100}
- {at: 70s, what: is asked to restart, node: 100}
- {at: 140s, what: is asked to restart, node: 100}
- {at: 210s, what: is asked to restart, node: 100}
- {at: 280s, what: is asked to restart, node: 100}
- {at: 350s, what: is asked to restart, node: 100}
- {at: 420s, what: is asked to restart, node: 100}
- {at: 490s, what: is asked to restart, node: 100}
- {at: 560s, what: is asked to restart, node: 100}
- {at: 630s, what: is asked to restart, node: 100}
- {at: 11m30s, what: is started by a person, kind: CruiseControlOperation, name: x, set: [{path: spec.type, value: Rebalance}]}
ends: 13m
unaided: ['CruiseControlOperation x is created', 'Event Normal Executing']
