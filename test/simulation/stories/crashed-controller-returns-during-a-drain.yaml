# The kubelet starts the controller again between the last look and its eviction.
seed: 2612270000306
brokers: 4
events:
- {at: 1m, what: is killed, node: 1}
- {at: 1m30s, what: is killed, node: 1}
- {at: 2m10s, what: is killed, node: 1}
- {at: 2m20s, what: goes down, name: b1, for: 20m}
- {at: 2m20s, what: goes down, name: b2, for: 20m}
- {at: 3m, what: is killed, node: 1}
- {at: 4m5s, what: is killed, node: 1}
- {at: 5m13s, what: is drained, name: a1, for: 5m}
