seed: 60003
brokers: 0
local: true
begins:
- {path: spec.nodeGroups.0.roles, value: [controller, broker]}
- {path: spec.nodeGroups.0.volumes, value: [{name: a, size: 10Gi}, {name: b, size: 10Gi}]}
- {path: spec.nodeGroups.0.metadataVolume, value: a}
events:
- {at: 0s, what: loses its claims and its Pod, node: 2}
- {at: 1m26.447s, what: is started by a person, kind: CruiseControlOperation, name: by-hand-1, set: [{path: spec.type, value: Rebalance}, {path: spec.dryRun, value: true}]}
- {at: 1m30.121s, what: loses its claims and its Pod, node: 2}
- {at: 7m36.371s, what: 'is edited: controllers', set: [{path: spec.nodeGroups.0.ids, value: [0, 1, 6]}]}
- {at: 7m41.254s, what: 'is edited: controllers', set: [{path: spec.nodeGroups.0.ids, value: [0, 1]}]}
- {at: 7m44.300s, what: is deleted by a person, kind: ConfigMap, name: orders-6}
ends: 8m29.684s
