seed: 1741
brokers: 4
local: true
events:
- {at: 0s, what: 'is edited: one node', set: [{path: spec.nodes, value: [{config: {min.insync.replicas: '2'}, id: 102}]}]}
- {at: 2.924s, what: is made again from its manifest, name: the KafkaCluster, set: [{path: spec.nodeGroups.1.ids, value: [101, 102, 103]}]}
- {at: 5m49.516s, what: loses its claims and its Pod, node: 100}
ends: 1h36m18.922s
