seed: 1
brokers: 3
begins:
- {path: spec.cruiseControl.automation, value: {approval: Manual}}
events:
- {at: 0s, what: is wanted as a topic, kind: KafkaTopic, name: shop/news, set: [{path: spec.replicationFactor, value: 2}, {path: spec.partitions, value: 3}]}
- {at: 20s, what: "gets other replicas of one partition with Kafka's tools", kind: Topic, name: news}
- {at: 3m, what: is edited as a topic, kind: KafkaTopic, name: shop/news, set: [{path: spec.paused, value: true}]}
- {at: 12m, what: is wanted as a topic, kind: KafkaTopic, name: shop/other}
