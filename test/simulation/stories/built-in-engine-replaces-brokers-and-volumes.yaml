seed: 1
brokers: 4
builtIn: true
begins: [{path: spec.rackAwareness, value: {enabled: false}}, {path: spec.rebalancing.replicationThrottle, value: 10Mi}]
events:
- {at: 0s, what: 'is edited: brokers', set: [{path: spec.nodeGroups.1.ids, value: [100, 102, 103, 104]}]}
- {at: 20m, what: 'is edited: volumes', set: [{path: spec.nodeGroups.1.volumes, value: [{name: a, size: 10Gi}, {name: c, size: 10Gi}]}]}
ends: 60m
unaided: ['Removed for orders-101:', PersistentVolumeClaim orders-104-b is gone]
