seed: 1
brokers: 3
events:
- {at: 0s, what: "is edited for a while: one node", for: 30m, set: [{path: spec.nodes, value: [{id: 1, stopped: true}]}]}
- {at: 2m, what: is edited, set: [{path: spec.version, value: 4.4.0}]}
ends: 40m
unaided: [node 1 is out of service]
