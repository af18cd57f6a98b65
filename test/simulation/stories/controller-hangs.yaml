# The quorum has no voter to spare until it is restarted.
seed: 1
brokers: 3
events:
- {at: 0s, what: freezes, node: 1}
ends: 20m
unaided: [Pod orders-1 is to be deleted]
