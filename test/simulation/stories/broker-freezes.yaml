# Its Pod stops being ready before it has been fenced for long. It is not starting, and is restarted.
seed: 1
brokers: 3
events:
- {at: 0s, what: freezes, node: 101}
ends: 10m
unaided: [Pod orders-101 is to be deleted]
