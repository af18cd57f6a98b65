# Cruise Control moves the replicas of one volume to all others, also to one that is leaving too.
seed: 1
brokers: 3
events:
- {at: 1m, what: is edited, set: [{path: spec.nodeGroups.1.volumes, value: [{name: a, size: 10Gi}, {name: b, size: 10Gi}, {name: c, size: 10Gi}]}]}
- {at: 15m, what: is edited, set: [{path: spec.nodeGroups.1.volumes, value: [{name: a, size: 10Gi}, {name: c, size: 10Gi}]}]}
- {at: 15m5s, what: is edited, set: [{path: spec.nodeGroups.1.volumes, value: [{name: a, size: 10Gi}]}]}
