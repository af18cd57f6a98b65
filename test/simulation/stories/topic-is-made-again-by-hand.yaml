seed: 1
brokers: 3
events:
- {at: 0s, what: is wanted as a topic, kind: KafkaTopic, name: shop/news, set: [{path: spec.replicationFactor, value: 3}, {path: spec.partitions, value: 3}, {path: spec.config, value: {min.insync.replicas: 2}}]}
- {at: 1m, what: is edited as a topic, kind: KafkaTopic, name: shop/news, set: [{path: spec.config}]}
- {at: 2m, what: "is deleted with Kafka's tools", kind: Topic, name: news}
- {at: 2m, what: "is created with Kafka's tools", kind: Topic, name: news, set: [{path: spec.replicationFactor, value: 3}, {path: spec.partitions, value: 3}]}
