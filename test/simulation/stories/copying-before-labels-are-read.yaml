# The namespace loses its right during the first copy, so that min.insync.replicas may stay low.
seed: 1
brokers: 3
tenants: true
begins:
- {path: spec.cruiseControl}
events:
- {at: 0s, what: copies nothing, name: Kafka, for: 10m}
- {at: 0s, what: is wanted as a topic, kind: KafkaTopic, name: payments/payments.other, set: [{path: spec.replicationFactor, value: 3}]}
- {at: 10s, what: gets other labels, kind: Namespace, name: payments, set: [{path: metadata.labels, value: {team: nobody}}]}
- {at: 15s, what: is wanted as a topic, kind: KafkaTopic, name: payments/payments.news, set: [{path: spec.replicationFactor, value: 1}, {path: spec.config, value: {min.insync.replicas: 2}}]}
- {at: 20s, what: is edited as a topic, kind: KafkaTopic, name: payments/payments.news, set: [{path: spec.replicationFactor, value: 2}]}
