seed: 1
brokers: 3
events:
- {at: 0s, kind: KafkaTopic, name: shop/archive, what: is wanted as a topic, set: [{path: spec.partitions, value: 40}, {path: spec.replicationFactor, value: 3}, {path: spec.deletionPolicy, value: Retain}]}
- {at: 1m, kind: KafkaTopic, name: shop/archive, what: is not wanted as a topic any more}
- {at: 20m, what: 'is edited: volumes', set: [{path: spec.nodeGroups.1.volumes, value: [{name: a, size: 10Gi}]}]}
- {at: 22m, what: "is deleted with Kafka's tools", kind: Topic, name: archive}
- {at: 22m20s, what: 'is edited: volumes', set: [{path: spec.nodeGroups.1.volumes, value: [{name: a, size: 10Gi}, {name: b, size: 10Gi}]}]}
ends: 30m
unaided: ['new operation: RemoveDisks', Event Normal Executing, "is deleted with Kafka's tools", Event Normal Stopping, Cancelled]
