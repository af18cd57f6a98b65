# The copy of a new certificate is deleted before the kubelets have brought it into the Pods.
brokers: 3
seed: 1
certified: true
ends: 20m
events:
- {at: 1s, kind: Secret, name: company-tls, what: has another certificate}
- {at: 3m5s, kind: Secret, name: orders-listeners, what: is deleted by a person}
