# The leader dies with a broker.
seed: 1
brokers: 3
begins:
- {path: spec.failover, value: {}}
events:
- {at: 0s, what: dies, name: broker-manager}
- {at: 0s, what: "is killed, and recovers its logs", node: 100, for: 1m}
unaided: [broker 100 is fenced by a heartbeat of the standby]
