# Planned stops and a cordon need no fencing, and a cordoned broker that crashes still gets drained.
seed: 1
brokers: 3
begins:
- {path: spec.failover, value: {}}
events:
- {at: 0s, what: is edited, set: [{path: spec.config, value: {num.partitions: "6"}}]}
- {at: 10m, what: is edited, set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102, 103]}]}
- {at: 30m, what: is edited, set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102]}]}
- {at: 30m10s, what: is killed, node: 103}
unaided: [broker 103 is fenced by a heartbeat]
