seed: 1
brokers: 3
tenants: true
ends: 12m
events:
- at: 3m
  what: is edited by its team
  kind: KafkaUser
  name: shop/audit
  set: [{path: spec.authentication, value: {type: SCRAM, password: {secretName: vault}}}]
- {at: 4m56.5s, what: is deleted and created again, kind: KafkaUser, name: shop/audit}
