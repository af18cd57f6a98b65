# Each combined node crashes in turn, so one is the active controller. Its successor fences it, and the others are vouched for.
seed: 1
brokers: 3
begins:
- {path: spec.failover, value: {}}
- {path: spec.nodeGroups.0.roles, value: [controller, broker]}
events:
- {at: 0s, what: is killed, node: 0}
- {at: 5m, what: is killed, node: 1}
- {at: 10m, what: is killed, node: 2}
unaided: [broker 0 is fenced by a heartbeat, broker 1 is fenced by a heartbeat, broker 2 is fenced by a heartbeat]
