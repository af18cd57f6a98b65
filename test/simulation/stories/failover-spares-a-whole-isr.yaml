# A zone loses power. On most seeds, it has all replicas of some partition.
seed: 1
brokers: 5
begins:
- {path: spec.failover, value: {}}
events:
- {at: 0s, what: goes down with its whole zone, name: a1, for: 1m}
