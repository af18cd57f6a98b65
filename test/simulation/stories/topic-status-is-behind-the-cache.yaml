seed: 1
brokers: 3
events:
- {at: 0s, what: is wanted as a topic, kind: KafkaTopic, name: shop/news, set: [{path: spec.replicationFactor, value: 3}, {path: spec.partitions, value: 3}]}
- {at: 1m, what: has trouble with requests, name: broker-manager, how: does not get the answer to, requests: new topics, for: 10s}
- {at: 1m1s, what: "is deleted with Kafka's tools", kind: Topic, name: news}
- {at: 4m, what: is wanted as a topic, kind: KafkaTopic, name: shop/other, set: [{path: spec.partitions, value: 1}]}
