brokers: 3
seed: 1
ends: 6m
events:
- at: 10s
  for: 20m
  set:
  - {path: spec.paused, value: true}
  what: is edited for a while
- at: 30s
  set:
  - {path: spec.cruiseControl}
  what: 'is edited: Cruise Control'
- {at: 61s, kind: PersistentVolumeClaim, name: orders-102-a, what: is deleted by a person}
- {at: 62s, kind: Pod, name: orders-102, what: is deleted by a person}
- {at: 4m, kind: Pod, name: orders-102, what: is deleted by a person}
- {at: 5m, kind: ConfigMap, name: orders-102, what: is deleted by a person}
