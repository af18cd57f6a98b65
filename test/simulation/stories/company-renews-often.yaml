brokers: 3
seed: 1
certified: true
ends: 16m
events:
- {at: 1m, kind: Secret, name: company-tls, what: has another certificate}
- {at: 3m, kind: Secret, name: company-tls, what: has another certificate}
- {at: 5m, kind: Secret, name: company-tls, what: has another certificate}
- {at: 7m, kind: Secret, name: company-tls, what: has another certificate}
- {at: 9m, kind: Secret, name: company-tls, what: has another certificate}
- {at: 11m, kind: Secret, name: company-tls, what: has another certificate}
- {at: 13m, kind: Secret, name: company-tls, what: has another certificate}
- {at: 15m, kind: Secret, name: company-tls, what: has another certificate}
