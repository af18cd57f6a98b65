seed: 1
brokers: 3
events:
- {at: 0s, what: is edited for a while, for: 20m, set: [{path: spec.paused, value: true}]}
- {at: 10s, what: is edited, set: [{path: spec.config, value: {num.partitions: '6'}}]}
- {at: 1m, what: is edited for a while, for: 3m, set: [{path: spec.stopped, value: true}]}
- {at: 1m1s, what: is deleted by a person, kind: ConfigMap, name: orders-1}
ends: 6m
