seed: 4
brokers: 3
outside: true
events:
- {at: 0s, what: is edited, set: [{path: spec.envoy, value: {podTemplate: {spec: {nodeSelector: {disks: missing}}}}}]}
- {at: 1m, what: is made again from its manifest, name: the KafkaCluster}
