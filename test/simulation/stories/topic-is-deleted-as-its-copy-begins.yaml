# The KafkaTopic is deleted while the request for its replicas is held up. Its min.insync.replicas has to stay at 1 for the copy.
seed: 1
brokers: 3
begins: [{path: spec.cruiseControl}]
events:
- {at: 10m0s, kind: KafkaTopic, name: shop/news, what: is wanted as a topic, set: [{path: spec.partitions, value: 1}, {path: spec.replicationFactor, value: 1}, {path: spec.deletionPolicy, value: Retain}, {path: spec.config, value: {min.insync.replicas: 2}}]}
- {at: 10m10s, what: copies nothing, name: Kafka, for: 3m}
- {at: 10m20s, name: broker-manager, what: has trouble with requests, how: waits for, requests: other replicas, for: 1m}
- {at: 10m30s, kind: KafkaTopic, name: shop/news, what: is edited as a topic, set: [{path: spec.replicationFactor, value: 3}]}
- {at: 10m32s, kind: KafkaTopic, name: shop/news, what: is not wanted as a topic any more}
ends: 15m
