# The kubelet evicts a broker while another one is released for a drain, and Kafka is slow to answer.
seed: 1
brokers: 4
events:
- {at: 0s, what: is deleted by a person, kind: PersistentVolumeClaim, name: orders-103-a}
- {at: 1m, name: b1, what: is drained, for: 5m}
- {at: 1m1s, name: broker-manager, what: has trouble with requests, how: waits for, requests: its metadata, for: 20s}
- {at: 1m2s, what: is evicted by its kubelet, node: 102}
