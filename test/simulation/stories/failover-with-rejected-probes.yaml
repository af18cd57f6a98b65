# A firewall makes healthy brokers look crashed: to the leader, to the standby, and to both.
seed: 1
brokers: 3
begins:
- {path: spec.failover, value: {}}
events:
- {at: 0s, what: rejects broker-manager, how: broker-manager, node: 100, for: 25s}
- {at: 1m, what: rejects broker-manager, how: the standby, node: 100, for: 25s}
- {at: 2m, what: rejects broker-manager, node: 101, for: 25s}
