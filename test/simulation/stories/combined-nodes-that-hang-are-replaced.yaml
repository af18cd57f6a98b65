seed: 1
brokers: 3
begins:
- {path: spec.nodeGroups.0.roles, value: [controller, broker]}
events:
- {at: 0s, what: hangs, node: 1}
- {at: 0s, what: hangs, node: 2}
- {at: 30s, what: 'is edited: controllers', set: [{path: spec.nodeGroups.0.ids, value: [0, 3, 4]}]}
