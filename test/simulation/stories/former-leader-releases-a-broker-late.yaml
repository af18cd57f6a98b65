# A leader freezes as it releases a broker for eviction, and another broker fails. Its successor is cut off before Kafka answers, so it must
# have cancelled the release by then.
seed: 1
brokers: 3
events:
# The stray PVC closes the budget, so the drain needs a release.
- {at: 10s, node: 107, what: finds a claim of another Kafka cluster, for: 20m}
- {at: 4m, name: b2, what: is drained, for: 10m}
# The PVCs are read between the patch that marks the Pod and the one that releases it.
- {at: 4m, name: broker-manager, what: has trouble with requests, how: freezes before, requests: patch Pod, for: 1s, during: "broker-manager: get PersistentVolumeClaim"}
- {at: 4m1s, node: 102, what: 'is killed, and recovers its logs', for: 5m}
- {at: 4m2s, name: broker-manager, what: has trouble with requests, how: waits for, requests: asks Kafka, for: 20s}
- {at: 4m19s, name: broker-manager, what: has trouble with requests, how: is refused, requests: " ", for: 3m}
ends: 15m
