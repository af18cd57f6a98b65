seed: 1
brokers: 3
begins: [{path: spec.cruiseControl}]
events:
- {at: 0s, what: is deleted by a person, kind: PersistentVolumeClaim, name: orders-101-b}
- {at: 0s, what: is deleted by a person, kind: PersistentVolumeClaim, name: orders-102-b}
- {at: 10s, what: is edited, set: [{path: spec.nodeGroups.1.volumes, value: [{name: a, size: 10Gi}]}]}
- {at: 1m, what: is made again from its manifest, name: the KafkaCluster}
- {at: 10m, what: dies, name: cruisecontrol-manager}
