# A deleted PVC closes the budget, so a drain needs a release. While the PVCs are read for that, another broker stops.
seed: 22
brokers: 4
events:
- {at: 0s, what: is deleted by a person, kind: PersistentVolumeClaim, name: orders-103-a}
- {at: 1m, name: broker-manager, what: has trouble with a request, how: waits for, during: "broker-manager: get PersistentVolumeClaim"}
- {at: 1m, what: is deleted by a person, kind: Pod, name: orders-101, during: "broker-manager: get PersistentVolumeClaim"}
- {at: 1m1s, name: b2, what: is drained, for: 5m}
