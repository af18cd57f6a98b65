# A leader that was frozen writes the status of a KafkaTopic after its successor has.
seed: 201058
brokers: 4
tenants: true
events:
- {at: 19.406213726s, kind: Topic, name: news-15-1, what: is created with Kafka's tools, set: [{path: spec.partitions, value: 2}, {path: spec.replicationFactor, value: 2}]}
- {at: 19.60452598s, kind: KafkaTopic, name: shop/news-15-0, what: is wanted as a topic, set: [{path: spec.partitions, value: 2}, {path: spec.replicationFactor, value: 1}, {path: spec.deletionPolicy, value: Delete}, {path: spec.config, value: {min.insync.replicas: 2}}]}
- {at: 30.335909746s, kind: KafkaTopic, name: shop/news-15-1, what: is edited as a topic, set: [{path: spec.replicationFactor, value: 3}]}
- {at: 30.765220412s, kind: KafkaTopic, name: shop/news-15-0, what: loses its status as a topic}
- {at: 32.827080309s, kind: KafkaTopic, name: shop/news-15-1, what: is edited as a topic, set: [{path: spec.replicationFactor, value: 2}]}
- {at: 45.963836192s, kind: KafkaTopic, name: payments/topic-2, what: is wanted as a topic, set: [{path: spec.name, value: payments.events-2}, {path: spec.partitions, value: 6}, {path: spec.replicationFactor, value: 1}, {path: spec.adopt, value: true}, {path: spec.config, value: {retention.ms: 2000}}, {path: spec.deletionPolicy, value: Delete}]}
- {at: 47.47472024s, kind: KafkaTopic, name: shop/news-15-0, what: is not wanted as a topic any more}
- {at: 54.485546003s, kind: KafkaTopic, name: payments/topic-2, what: is not wanted as a topic any more}
- {at: 56.803790244s, kind: KafkaTopic, name: shop/news-15-0, what: is to keep its data after all, how: a cache lags, for: 19s}
- {at: 1m5.587292732s, kind: KafkaTopic, name: shop/news-15-1-again, what: is wanted as a topic, set: [{path: spec.name, value: news-15-1}, {path: spec.config, value: {retention.ms: 5000}}, {path: spec.adopt, value: false}]}
- {at: 3m7.897273905s, kind: KafkaTopic, name: shop/news-175-1, what: is wanted as a topic, set: [{path: spec.partitions, value: 1}, {path: spec.replicationFactor, value: 2}, {path: spec.deletionPolicy, value: Retain}, {path: spec.config, value: {min.insync.replicas: 2}}]}
- {at: 3m12.740915618s, kind: KafkaTopic, name: shop/news-175-0, what: is wanted as a topic, how: dies before, after: 2, set: [{path: spec.partitions, value: 3}, {path: spec.replicationFactor, value: 2}, {path: spec.deletionPolicy, value: Delete}, {path: spec.partitions}]}
- {at: 3m39.461212678s, kind: KafkaTopic, name: shop/news-175-1, what: is edited as a topic, how: freezes before, after: 5, set: [{path: spec.paused, value: true}]}
