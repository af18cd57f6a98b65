seed: 1
brokers: 3
events:
- {at: 1m, what: is edited, set: [{path: spec.nodeGroups.1.volumes, value: [{name: a, size: 10Gi}]}]}
- {at: 3m4s, what: is edited, set: [{path: spec.nodeGroups.1.volumes, value: [{name: a, size: 10Gi}, {name: b, size: 10Gi}]}]}
