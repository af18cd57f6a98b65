seed: 21571
brokers: 0
local: true
begins:
- {path: spec.nodeGroups.0.roles, value: [controller, broker]}
- {path: spec.nodeGroups.0.volumes, value: [{name: a, size: 10Gi}, {name: b, size: 10Gi}]}
- {path: spec.nodeGroups.0.metadataVolume, value: a}
- {path: spec.rackAwareness, value: {enabled: false}}
events:
- {at: 0s, what: 'is edited: controllers', set: [{path: spec.nodeGroups.0.ids, value: [0, 2, 6, 4]}]}
- {at: 1m6.483s, what: has a disk that fails, for: 20.944s, kind: PersistentVolumeClaim, name: orders-4-b}
- {at: 49m26.763s, what: loses its claims and its Pod, node: 0}
- {at: 49m34.684s, what: is as it was in the beginning, name: the KafkaCluster}
