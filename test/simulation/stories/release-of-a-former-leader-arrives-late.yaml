# The label that lets a Pod be evicted arrives when the successor has let another one go.
seed: 1
brokers: 3
local: true
begins: [{path: spec.nodeGroups.0.roles, value: [controller, broker]},{path: spec.nodeGroups.0.volumes, value: [{name: a, size: 10Gi}]}]
events:
- {at: 0s, name: broker-manager, what: has trouble with requests, how: freezes before, requests: patch Pod, for: 30m, during: 'broker-manager: get PersistentVolumeClaim'}
- {at: 50s, what: 'is drained', name: b2, for: 5m}
- {at: 55s, what: 'is drained', name: c1, for: 5m}
- {at: 55s, what: 'is drained', name: a1, for: 5m}
- {at: 1m10s, what: 'has trouble with requests', name: broker-manager, how: waits for, requests: asks Kafka, for: 2m}
ends: 12m
