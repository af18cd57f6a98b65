# Nobody restarts the broker, and the status has to say that the pause is the reason.
seed: 300001
brokers: 5
begins: [{path: spec.cruiseControl}]
tenants: true
events:
- {at: 11m7.08842173s, kind: KafkaTopic, name: billing/topic-1, what: is wanted as a topic, how: dies after, after: 4, set: [{path: spec.name, value: billing.events-2}, {path: spec.partitions, value: 6}, {path: spec.adopt, value: true}]}
- {at: 15m6.237712098s, kind: KafkaTopic, name: billing/topic-1, what: is edited as a topic, set: [{path: spec.replicationFactor, value: 3}]}
- {at: 23m13.022695733s, what: is edited, set: [{path: spec.paused, value: true}]}
- {at: 38m44.023390896s, kind: PersistentVolumeClaim, name: orders-101-b, what: has a disk that fails, for: 4m41.189706318s}
