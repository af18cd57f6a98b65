# The budget of combined nodes does not count other brokers. A new leader has to close it before its first repair is over.
seed: 2612274000146
brokers: 3
begins: [{path: spec.nodeGroups.0.roles, value: [controller, broker]}]
events:
- {at: 1m, name: broker-manager, what: dies}
- {at: 1m, name: broker-manager, what: has trouble with requests, how: waits for, requests: apply *v1.Service, for: 2m}
- {at: 1m1s, what: is deleted by a person, kind: Pod, name: orders-102}
- {at: 1m56s, what: is drained, name: c2, for: 5m}
