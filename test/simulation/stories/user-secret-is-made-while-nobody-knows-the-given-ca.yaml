seed: 1
brokers: 3
tenants: true
certified: true
events:
- {at: 1m, what: is wrong, kind: Secret, name: company-tls, how: it is deleted, for: 30m}
- {at: 2m, what: is made again from its manifest, name: the KafkaCluster}
- {at: 15m, what: is deleted by a person, kind: Secret, name: payments/shop-kafka}
- {at: 45m, what: is deleted by a person, kind: Pod, name: orders-100}
