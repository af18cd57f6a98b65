# A crashed broker is fenced for its closed port, and one in a dead zone for its silence.
seed: 1
brokers: 3
local: true # and so without a topic that has one replica
begins:
- {path: spec.failover, value: {}}
events:
- {at: 0s, what: is killed, node: 100}
- {at: 5m, what: goes down with its whole zone, name: b1, for: 1m}
unaided: [broker 100 is fenced by a heartbeat, is fenced by a heartbeat]
