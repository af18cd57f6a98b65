# Nothing but the status knows the host names that the next Pods advertise.
seed: 1
brokers: 3
outside: true
events:
- {at: 0s, what: is edited, set: [{path: spec.stopped, value: true}]}
- {at: 3m, what: is deleted by a person, kind: Service, name: orders-external-public}
- {at: 3m, what: is edited, set: [{path: spec.listeners.1.external.brokerHost, value: "kafka-{id}"}, {path: spec.stopped, value: false}]}
