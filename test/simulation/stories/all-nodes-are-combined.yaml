# The brokers' disruption budget of such a cluster covers no Pod.
seed: 1
brokers: 3
begins:
- {path: spec.nodeGroups.0.roles, value: [controller, broker]}
- {path: spec.nodeGroups.1.ids}
events:
- {at: 0s, what: is deleted by a person, kind: Pod, name: orders-1}
