seed: 1
brokers: 3
events:
- {at: 10s, what: is edited, set: [{path: spec.rollout, value: {policy: Manual}}, {path: spec.config, value: {num.partitions: "6"}}]}
- {at: 1m, what: is killed, node: 102}
- {at: 3m, what: is killed, node: 102}
- {at: 3m0.3s, what: is edited, set: [{path: spec.paused, value: true}]}
