seed: 1
brokers: 3
alerted: true
begins:
- {path: spec.cruiseControl}
events:
- {at: 5m, name: broker-manager, what: has trouble with requests, how: is refused, requests: " ", for: 4m}
- {at: 5m10s, what: is deleted by a person, kind: Pod, name: orders-101}
- {at: 8m, what: has alerts, node: 100, how: upScale, for: 2m}
