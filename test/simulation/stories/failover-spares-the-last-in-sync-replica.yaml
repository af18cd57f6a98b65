# A firewall makes the last live broker look crashed.
seed: 1
brokers: 3
begins:
- {path: spec.failover, value: {}}
events:
- {at: 0s, what: "is killed, and recovers its logs", node: 100, for: 5m}
- {at: 30s, what: "is killed, and recovers its logs", node: 101, for: 5m}
- {at: 1m, what: rejects broker-manager, node: 102, for: 1m}
unaided: [broker 100 is fenced by a heartbeat]
