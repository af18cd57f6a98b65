seed: 1
brokers: 6
local: true
events:
- {at: 10m, what: has a disk that fails, kind: PersistentVolumeClaim, name: orders-101-b, for: 4h}
- {at: 40m, what: is started by a person, kind: CruiseControlOperation, name: x, set: [{path: spec.type, value: RemoveBrokers}, {path: spec.brokers, value: [101]}]}
- {at: 70m, what: is started by a person, kind: CruiseControlOperation, name: z, set: [{path: spec.type, value: Rebalance}]}
ends: 90m
unaided: ['CruiseControlOperation z is created', 'Succeeded']
