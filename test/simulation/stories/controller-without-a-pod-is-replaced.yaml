seed: 1
brokers: 3
events:
- {at: 0s, name: broker-manager, what: has trouble with requests, how: is refused, requests: "create Pod orders-2", for: 3h}
- {at: 1s, what: is deleted by a person, kind: Pod, name: orders-2}
- {at: 2m, what: 'is edited: controllers', set: [{path: spec.nodeGroups.0.ids, value: [0, 1, 2, 3, 4]}]}
- {at: 5m, what: 'is edited: controllers', set: [{path: spec.nodeGroups.0.ids, value: [0, 3, 4]}]}
- {at: 100m, what: loses its status, name: the KafkaCluster}
