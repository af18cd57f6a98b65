seed: 1
brokers: 3
builtIn: true
events:
- {at: 0s, what: is created, kind: Topic, name: __consumer_offsets, set: [{path: replicas, value: [[100], [100], [100]]}]}
- {at: 2m, what: loses its status}
ends: 20m
unaided: ['min.insync.replicas of __consumer_offsets to 1', "min.insync.replicas of __consumer_offsets to the cluster's default"]
