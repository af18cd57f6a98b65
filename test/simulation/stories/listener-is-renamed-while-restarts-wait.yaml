seed: 1
brokers: 3
certified: true
events:
- {at: 0s, what: 'starts again, and never ends starting', node: 102}
- {at: 1m, what: is edited, set: [{path: spec.listeners.0.name, value: other}]}
- {at: 2m, what: has another certificate, kind: Secret, name: company-tls}
