seed: 1155
brokers: 0
begins:
- {path: spec.nodeGroups.0.roles, value: [controller, broker]}
- {path: spec.nodeGroups.0.volumes, value: [{name: a, size: 10Gi}, {name: b, size: 10Gi}]}
- {path: spec.nodeGroups.0.metadataVolume, value: a}
events:
- {at: 0s, what: 'is edited: controllers', set: [{path: spec.nodeGroups.0.ids, value: [0, 2]}]}
- {at: 25m26.769s, what: 'is edited: brokers', set: [{path: spec.nodeGroups.1.ids, value: [104]}]}
- {at: 27m38.874s, what: has a disk that fails, for: 54m51.867s, kind: PersistentVolumeClaim, name: orders-1-a}
ends: 2h2m29.621s
