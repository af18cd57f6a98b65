# broker-manager still probes the previous Pod's address when the next Pod registers and serves.
seed: 1
brokers: 3
begins:
- {path: spec.failover, value: {}}
events:
- {at: 0s, what: sees no changes, name: broker-manager, how: Pod, for: 1s}
- {at: 0s, what: is deleted by a person, kind: Pod, name: orders-100}
- {at: 20s, what: sees no changes, name: broker-manager, how: Pod, for: 3m}
