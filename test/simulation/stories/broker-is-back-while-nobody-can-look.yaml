# A broker comes back and falls again while cruisecontrol-manager cannot see it. The second outage is a new one.
seed: 1
brokers: 4
events:
- {at: 0s, what: 'starts again, and never ends starting', node: 100}
- {at: 27m, what: does not reach Kafka, name: cruisecontrol-manager, for: 20m}
- {at: 28m, what: is deleted by a person, kind: Pod, name: orders-100}
- {at: 46m, what: 'starts again, and never ends starting', node: 100}
ends: 60m
