# Each broker has room for 40 replicas, and would get at least 44. There is no engine, so broker-manager places them.
seed: 1
brokers: 3
builtIn: true
begins: [{path: spec.rebalancing}, {path: spec.nodeGroups.1.volumes.0.size, value: 2Gi}, {path: spec.nodeGroups.1.volumes.1.size, value: 2Gi}]
events:
- {at: 1m, kind: KafkaTopic, name: shop/news, what: is wanted as a topic, set: [{path: spec.partitions, value: 30}, {path: spec.replicationFactor, value: 2}]}
- {at: 2m, kind: KafkaTopic, name: shop/news, what: is edited as a topic, set: [{path: spec.replicationFactor, value: 3}]}
- {at: 12m, what: is edited, set: [{path: spec.nodeGroups.1.volumes.0.size, value: 10Gi}, {path: spec.nodeGroups.1.volumes.1.size, value: 10Gi}]}
