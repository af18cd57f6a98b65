# A controller is put back and votes again, and another one is evicted. Then the deletion of its Pod arrives.
seed: 1
brokers: 3
events:
- {at: 0s, name: broker-manager, what: has trouble with requests, how: freezes before, requests: 'delete Pod', for: 30m}
- {at: 1s, what: is edited, set: [{path: spec.nodeGroups.0.ids, value: [0]}]}
- {at: 1s, what: is edited, set: [{path: spec.nodeGroups.0.ids, value: [0,1,2]}], during: 'broker-manager: delete Pod'}
- {at: 40s, what: 'is drained', name: b1, for: 5m}
ends: 12m
