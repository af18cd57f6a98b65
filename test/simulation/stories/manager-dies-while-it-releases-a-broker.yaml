# The broker of a drained machine may go. Before that, the budgets of all others have to be closed.
seed: 1
brokers: 3
begins: [{path: spec.nodeGroups.0.roles, value: [controller, broker]}]
events:
- {at: 1m, name: broker-manager, what: has trouble with a request, how: dies before, during: "broker-manager: apply *v1.PodDisruptionBudgetApplyConfiguration"}
- {at: 1m, name: a2, what: is drained, for: 5m}
- {at: 1m6s, name: b1, what: is drained, for: 5m}
