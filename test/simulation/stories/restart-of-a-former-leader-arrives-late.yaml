# A leader freezes while it deletes the Pod of a broker. Its successor holds the rollout, and lets a drain evict another broker.
seed: 1
brokers: 3
events:
- {at: 0s, name: broker-manager, what: has trouble with requests, how: freezes before, requests: delete Pod, for: 5m}
- {at: 1s, what: is edited, set: [{path: spec.nodeGroups.1.config, value: {queued.max.requests: "600"}}]}
- {at: 5s, what: is edited, set: [{path: spec.rollout, value: {policy: Manual}}]}
- {at: 6s, what: is drained, name: b1, for: 5m}
- {at: 6s, what: is drained, name: b2, for: 5m}
ends: 8m
