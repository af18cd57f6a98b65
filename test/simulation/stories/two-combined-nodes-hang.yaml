seed: 1365
brokers: 0
begins:
- {path: spec.nodeGroups.0.roles, value: [controller, broker]}
- {path: spec.nodeGroups.0.volumes, value: [{name: a, size: 10Gi}, {name: b, size: 10Gi}]}
- {path: spec.nodeGroups.0.metadataVolume, value: a}
events:
- {at: 48.676s, what: hangs, node: 0}
- {at: 1m17.645s, what: hangs, node: 1}
