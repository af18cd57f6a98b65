seed: 1
brokers: 3
events:
- {at: 0s, what: sees no changes, name: broker-manager, how: KafkaCluster, for: 3s}
- {at: 1s, what: is made again from its manifest, name: the KafkaCluster}
- {at: 1010ms, what: is wanted as a topic, kind: KafkaTopic, name: shop/news, set: [{path: spec.replicationFactor, value: 3}, {path: spec.partitions, value: 3}]}
