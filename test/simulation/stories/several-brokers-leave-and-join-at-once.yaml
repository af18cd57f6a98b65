# Too few old brokers stay for three replicas, so Cruise Control needs the new ones to empty those that leave.
seed: 1
brokers: 4
events:
- {at: 1m, what: 'is edited: brokers', set: [{path: spec.nodeGroups.1.ids, value: [100, 103, 104, 105, 106]}]}
