# Kafka cannot cancel the move of a partition without a replica in sync. The operation must not keep the grant for that.
seed: 1
brokers: 4
events:
- {at: 0s, what: is edited, set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102]}]}
- {at: 130s, what: copies nothing, name: Kafka, for: 5m}
- {at: 5m, what: loses its claims and its Pod, node: 103}
- {at: 6m, what: is edited, set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102, 103]}]}
ends: 55m
