# A leader freezes as it fences a crashed broker. Its request arrives after the next process has registered.
seed: 1
brokers: 3
begins:
- {path: spec.failover, value: {}}
events:
- {at: 0s, what: has trouble with requests, name: broker-manager, how: freezes before, requests: a heartbeat, for: 5s}
- {at: 1s, what: is killed, node: 100}
unaided: [freezes before asks Kafka for a heartbeat]
