seed: 1
brokers: 4
events:
- {at: 0s, what: is created, kind: Topic, name: uneven, set: [{path: replicas, value: [[100],[100],[100],[100],[100],[100]]}]}
- {at: 10s, what: is started by a person, kind: CruiseControlOperation, name: by-hand, set: [{path: spec.type, value: Rebalance}]}
- {at: 10s, name: cruisecontrol-manager, what: has trouble with a request, how: waits for, during: "cruisecontrol-manager: create Lease disruption"}
- {at: 10s, what: is deleted by a person, kind: Pod, name: orders-102, during: "cruisecontrol-manager: create Lease disruption"}
