fault: >-
  Without Cruise Control, only the status tells whether all brokers run, and it stands still while broker-manager cannot finish a pass.
breaks: nothing is scaled because a broker is down
seed: 1
brokers: 3
alerted: true
begins:
- {path: spec.cruiseControl}
events:
- {at: 5m, name: broker-manager, what: has trouble with requests, how: is refused, requests: " ", for: 10m}
- {at: 5m10s, what: is deleted by a person, kind: Pod, name: orders-101}
- {at: 9m, what: has alerts, node: 100, how: upScale, for: 2m}
