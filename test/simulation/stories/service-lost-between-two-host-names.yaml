# The Pod that stops advertises the first name, the status has the second one, and the spec the third.
seed: 1
brokers: 3
outside: true
events:
- {at: 0s, what: is edited, set: [{path: spec.listeners.1.external.brokerHost, value: "kafka-{id}"}]}
- {at: 5s, what: is deleted by a person, kind: Service, name: orders-external-public}
- {at: 5s, what: is edited, set: [{path: spec.listeners.1.external.brokerHost, value: "node-{id}"}]}
- {at: 6s, what: is deleted by a person, kind: Pod, name: orders-102}
