seed: 11589
brokers: 1
local: true
begins:
- {path: spec.nodeGroups.0.roles, value: [controller, broker]}
- {path: spec.nodeGroups.0.volumes, value: [{name: a, size: 10Gi}, {name: b, size: 10Gi}]}
- {path: spec.nodeGroups.0.metadataVolume, value: a}
events:
- {at: 0s, what: 'is edited: one node', set: [{path: spec.nodes, value: [{config: {client.quota.callback.class: com.example.missing}, id: 1}]}]}
- {at: 32m46.870s, what: 'is edited: controllers', set: [{path: spec.nodeGroups.0.ids, value: [2, 3, 4]}]}
