# A replica that is being added has nothing, so nobody is told to elect it.
seed: 1
brokers: 5
begins: [{path: spec.cruiseControl}]
events:
- {at: 0s, what: is created, kind: Topic, name: single, set: [{path: replicas, value: [[104], [104]]}]}
- {at: 0s, what: is created, kind: Topic, name: pair, set: [{path: replicas, value: [[103, 104], [103, 104], [103, 104], [103, 104]]}]}
- {at: 20s, what: is deleted by a person, kind: PersistentVolumeClaim, name: orders-103-b}
- {at: 20s, what: is deleted by a person, kind: PersistentVolumeClaim, name: orders-104-b}
- {at: 30s, what: is made again from its manifest, name: the KafkaCluster, set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102]}]}
