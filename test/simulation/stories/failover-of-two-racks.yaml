# Brokers crash in two racks at once. The standby does not fence the one that the leader has spared.
seed: 1
brokers: 5
begins:
- {path: spec.failover, value: {}}
events:
- {at: 0s, what: "is killed, and recovers its logs", node: 100, for: 1m}
- {at: 0s, what: "is killed, and recovers its logs", node: 102, for: 1m}
unaided: [broker 100 is fenced by a heartbeat]
