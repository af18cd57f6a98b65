# No Pod tells that the cluster has had a CA, and clients still trust it.
brokers: 3
tenants: true
events:
- at: 2m0s
  for: 20m0s
  set:
  - path: spec.stopped
    value: true
  what: is edited for a while
- at: 10m0s
  kind: Secret
  name: orders-ca
  what: is deleted by a person
- at: 10m0s
  name: broker-manager
  what: dies
