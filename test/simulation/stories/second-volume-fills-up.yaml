seed: 1
brokers: 3
builtIn: true
events:
- {at: 0s, what: fills up, kind: PersistentVolumeClaim, name: orders-100-b}
- {at: 40m, what: is edited, set: [{path: spec.nodeGroups.1.volumes.1.size, value: 20Gi}]}
ends: 50m
unaided: [orders-100-b changes by resizer, Pod orders-100 is to be deleted]
