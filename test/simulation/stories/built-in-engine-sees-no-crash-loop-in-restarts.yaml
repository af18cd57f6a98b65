# While a broker waits to be drained, cruisecontrol-manager asks Kafka in every pass, and so sees each restart.
seed: 1
brokers: 4
builtIn: true
begins: [{path: spec.rackAwareness, value: {enabled: false}}, {path: spec.rebalancing.removeBrokers, value: false}]
events:
- {at: 0s, what: 'is edited: brokers', set: [{path: spec.nodeGroups.1.ids, value: [100, 101, 102]}]}
- {at: 2m, what: is asked to restart, node: 100}
- {at: 4m, what: is asked to restart, node: 100}
- {at: 6m, what: is asked to restart, node: 100}
- {at: 7m, what: is started by a person, kind: CruiseControlOperation, name: x, set: [{path: spec.type, value: RemoveBrokers}, {path: spec.brokers, value: [103]}]}
- {at: 10m, what: is edited, set: [{path: spec.rebalancing.removeBrokers}]}
unaided: ['CruiseControlOperation x is created', 'Event Normal Executing', 'the KafkaCluster is edited, with no']
