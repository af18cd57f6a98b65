seed: 2
brokers: 4
events:
- {at: 0s, name: broker-manager, what: has trouble with requests, how: freezes before, requests: cordoned.log.dirs, for: 30m}
- {at: 1s, what: 'is edited: brokers', set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102]}]}
- {at: 8s, what: 'is edited: brokers', set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102, 103]}]}
