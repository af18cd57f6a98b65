seed: 1
brokers: 3
events:
- {at: 0s, what: "is edited: the retention", set: [{path: spec.config, value: {max.connections.per.ip.overrides: missing}}]}
- {at: 1m, what: "is edited: brokers", set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102, 103, 104]}]}
- {at: 1m10s, what: "is edited: volumes", set: [{path: spec.nodeGroups.1.volumes, value: [{name: a, size: 10Gi}, {name: b, size: 10Gi}, {name: c, size: 10Gi}]}]}
- {at: 8m, what: "is edited: the retention", set: [{path: spec.config}]}
