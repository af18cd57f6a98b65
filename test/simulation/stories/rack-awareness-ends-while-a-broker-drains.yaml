seed: 1
brokers: 4
events:
- {at: 0s, what: 'is edited: brokers', set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102]}]}
- {at: 10s, what: is edited, set: [{path: spec.rackAwareness, value: {enabled: false}}]}
- {at: 20s, what: is deleted by a person, kind: Pod, name: orders-103}
