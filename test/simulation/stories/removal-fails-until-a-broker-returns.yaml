seed: 1
brokers: 4
builtIn: true
begins: [{path: spec.rackAwareness, value: {enabled: false}}] # or broker 103 could be the last of its rack
events:
- {at: 0s, what: has a disk that fails, kind: PersistentVolumeClaim, name: orders-101-a, for: 45m}
- {at: 1m, what: 'is edited: brokers', set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102]}]}
ends: 80m
unaided: [Warning Failed, 'new operation: RemoveBrokers', 'Removed for orders-103:']
