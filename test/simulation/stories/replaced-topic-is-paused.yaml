seed: 1
brokers: 3
events:
- {at: 0s, what: is wanted as a topic, kind: KafkaTopic, name: shop/news, set: [{path: spec.replicationFactor, value: 3}, {path: spec.partitions, value: 3}]}
- {at: 1m, what: loses its annotations, kind: KafkaTopic, name: shop/news, set: [{path: spec.paused, value: true}]}
- {at: 2m, what: is edited as a topic, kind: KafkaTopic, name: shop/news, set: [{path: spec.paused, value: false}, {path: spec.partitions, value: 4}]}
