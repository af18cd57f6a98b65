# A crashed broker is fenced for its closed port, and those on dead worker nodes for their silence, with or without the active controller.
seed: 1
brokers: 3
begins:
- {path: spec.failover, value: {}}
events:
- {at: 0s, what: is killed, node: 100}
- {at: 3m, what: goes down, name: a1, for: 30s}
- {at: 6m, what: goes down, name: a2, for: 30s}
- {at: 9m, what: goes down, name: b1, for: 30s}
- {at: 12m, what: goes down, name: b2, for: 30s}
- {at: 15m, what: goes down, name: c1, for: 30s}
- {at: 18m, what: goes down, name: c2, for: 30s}
unaided: [broker 100 is fenced by a heartbeat, is fenced by a heartbeat, is fenced by a heartbeat]
