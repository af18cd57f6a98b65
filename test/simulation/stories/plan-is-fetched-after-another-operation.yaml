seed: 4
brokers: 4
events:
- {at: 0s, what: is created, kind: Topic, name: new-0, set: [{path: replicas, value: [[100]]}]}
- {at: 0s, what: is started by a person, kind: CruiseControlOperation, name: x, set: [{path: spec.type, value: Rebalance}, {path: spec.excludedTopics, value: "^(?:[^n].*)$"}, {path: spec.approval, value: Manual}]}
- {at: 60s, what: is approved, kind: CruiseControlOperation, name: x}
- {at: 61s, what: is started by a person, kind: CruiseControlOperation, name: other, set: [{path: spec.type, value: RemoveBrokers}, {path: spec.brokers, value: [103]}]}
- {at: 70s, what: is created, kind: Topic, name: new-1, set: [{path: replicas, value: [[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100],[100]]}]}
