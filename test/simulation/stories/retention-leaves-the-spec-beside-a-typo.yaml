seed: 1
brokers: 3
begins:
- {path: spec.config, value: {log.retention.ms: "3600000"}}
events:
- {at: 0s, what: is edited, set: [{path: spec.config, value: {log.retention.ms: "2592000000"}}]}
- {at: 5m, what: is edited, set: [{path: spec.config, value: {}}, {path: spec.nodeGroups.1.config, value: {num.io.threads: "abc"}}]}
- {at: 15m, what: is edited, set: [{path: spec.nodeGroups.1.config, value: {num.io.threads: "8"}}]}
