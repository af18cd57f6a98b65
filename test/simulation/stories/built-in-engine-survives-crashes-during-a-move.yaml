seed: 1
brokers: 5
builtIn: true
begins: [{path: spec.rackAwareness, value: {enabled: false}}, {path: spec.rebalancing.replicationThrottle, value: 10Mi}]
events:
- {at: 0s, what: 'is edited: brokers', set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 103, 104]}]}
- {at: 20s, what: dies, name: cruisecontrol-manager, for: 30s}
- {at: 70s, what: is killed, node: 103}
ends: 25m
unaided: ['Removed for orders-102:']
