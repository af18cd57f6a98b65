seed: 1
brokers: 3
begins:
- {path: spec.nodeGroups.0.roles, value: [controller, broker]}
events:
- {at: 0s, what: hangs, node: 0}
- {at: 10s, what: loses its claims and its Pod, node: 2}
