seed: 1
brokers: 5
local: true
begins: [{path: spec.rackAwareness, value: {enabled: false}}]
events:
- {at: 0s, what: has a disk that fails, kind: PersistentVolumeClaim, name: orders-102-a, for: 10m}
- {at: 30s, what: is lost for ever, name: a2}
- {at: 4m30s, what: is killed, node: 101}
- {at: 5m, what: is edited, set: [{path: spec.nodeGroups.1.ids, value: [101, 102, 103, 104]}]}
