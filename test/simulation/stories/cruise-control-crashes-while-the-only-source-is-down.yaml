seed: 1
brokers: 6
events:
- {at: 0s, what: is edited, set: [{path: spec.nodeGroups.1.ids, value: [100,101,102,104,105]}]}
- {at: 130s, what: copies nothing, name: Kafka, for: 5m}
- {at: 5m, what: has a disk that fails, kind: PersistentVolumeClaim, name: orders-103-a, for: 4h}
- {at: 20m, what: crashes, name: Cruise Control}
ends: 80m
