# No operation exists while too few brokers run, so the KafkaTopic must name the stopped one.
seed: 1
brokers: 3
builtIn: true
events:
- {at: 0s, what: is stopped by a person, node: 102, for: 30m}
- {at: 2m, what: is wanted as a topic, kind: KafkaTopic, name: shop/news, set: [{path: spec.replicationFactor, value: 2}]}
- {at: 3m, what: is edited as a topic, kind: KafkaTopic, name: shop/news, set: [{path: spec.replicationFactor, value: 3}]}
ends: 35m
