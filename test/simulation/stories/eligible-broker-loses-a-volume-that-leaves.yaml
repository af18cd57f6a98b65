# A broker stops cleanly and stays eligible. Without the volume that it has lost, it would lead with an empty log.
seed: 1
brokers: 3
local: true
begins: [{path: spec.cruiseControl}]
events:
- {at: 0s, kind: Topic, name: news, what: is created with Kafka's tools, set: [{path: spec.partitions, value: 12}, {path: spec.replicationFactor, value: 2}]}
- {at: 10s, what: is edited, set: [{path: spec.nodeGroups.1.volumes, value: [{name: a, size: 10Gi}]}]}
- {at: 1m, what: is deleted by a person, kind: PersistentVolumeClaim, name: orders-101-b}
- {at: 2m, what: is deleted by a person, kind: Pod, name: orders-101}
- {at: 2m12.3s, what: goes down, name: b1, for: 3m}
- {at: 2m20s, what: is killed, node: 102}
ends: 15m
