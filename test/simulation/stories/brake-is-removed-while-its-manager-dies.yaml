seed: 1
brokers: 3
events:
- {at: 0s, what: is nearly full for good, kind: PersistentVolumeClaim, name: orders-102-b}
- {at: 1m, what: dies, name: broker-manager}
- {at: 1m, what: is edited, set: [{path: spec.diskBrake, value: {enabled: false}}]}
