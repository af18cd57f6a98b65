# A crashed broker is fenced for its closed port, and one in a dead zone for its silence. A combined node is, even if it was the active controller.
seed: 1
brokers: 3
begins:
- {path: spec.failover, value: {}}
- {path: spec.nodeGroups.0.roles, value: [controller, broker]}
events:
- {at: 0s, what: is killed, node: 100}
- {at: 5m, what: goes down with its whole zone, name: b1, for: 1m}
unaided: [broker 100 is fenced by a heartbeat, is fenced by a heartbeat]
