# broker-manager cannot reach one healthy broker, and then any node. It fences none.
seed: 1
brokers: 3
begins:
- {path: spec.failover, value: {}}
events:
- {at: 0s, what: is hidden from broker-manager, node: 100, for: 2m}
- {at: 5m, what: does not reach Kafka, name: broker-manager, for: 2m}
unaided: [Unreachable]
