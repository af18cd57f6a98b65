seed: 1
brokers: 5
builtIn: true
begins: [{path: spec.rackAwareness, value: {enabled: false}}, {path: spec.rebalancing.concurrency, value: {perBroker: 1}}]
events:
- {at: 0s, what: 'is edited: brokers', set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 103, 104]}]}
- {at: 100s, what: is as it was in the beginning}
ends: 30m
unaided: [OperationWithdrawn, OperationCreated for orders-add-brokers, Succeeded]
