# The next Pod waits for its Secret, and nothing tells broker-manager to look for it again.
seed: 1
brokers: 3
events:
- {at: 1m, kind: Pod, name: orders-0, what: is deleted by a person}
- {at: 1m1s, kind: Secret, name: orders-0-tls, what: is deleted by a person}
