# The new controllers never start. The only voter does not wait for them with the repair of its disk.
seed: 1
brokers: 2
ends: 20m
begins:
- {path: spec.nodeGroups.0.ids, value: [0]}
- {path: spec.nodeGroups.0.roles, value: [controller, broker]}
- {path: spec.nodeGroups.0.volumes, value: [{name: a, size: 10Gi}, {name: b, size: 10Gi}]}
- {path: spec.nodeGroups.0.metadataVolume, value: a}
events:
- {at: 0s, what: 'is edited: controllers', set: [{path: spec.nodeGroups.0.ids, value: [0, 3, 4]}]}
- {at: 0s, what: is edited, set: [{path: spec.nodes, value: [{id: 3, config: {client.quota.callback.class: com.example.missing}},{id: 4, config: {client.quota.callback.class: com.example.missing}}]}]}
- {at: 10m, what: has a disk that fails, kind: PersistentVolumeClaim, name: orders-0-b, for: 1m}
unaided: [Pod orders-0 is to be deleted]
