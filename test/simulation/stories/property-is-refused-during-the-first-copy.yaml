# Kafka refuses all properties of a request if one is wrong, so min.insync.replicas is restored alone.
seed: 201511
brokers: 3
events:
- {at: 9m55.653613114s, kind: KafkaTopic, name: shop/news-590-0, what: is wanted as a topic, set: [{path: spec.partitions, value: 1}, {path: spec.replicationFactor, value: 1}, {path: spec.deletionPolicy, value: Retain}]}
- {at: 10m26.765281752s, kind: KafkaTopic, name: shop/news-590-0, what: is edited as a topic, set: [{path: spec.replicationFactor, value: 2}]}
- {at: 10m39.283537856s, kind: KafkaTopic, name: shop/news-590-0, what: is edited as a topic, set: [{path: spec.config, value: {compression.type: missing}}]}
