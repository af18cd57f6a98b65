# A namespace can give rights on payments.* if it is one of those that own payments.cards.
seed: 100131
brokers: 3
tenants: true
events:
- {at: 12m54.024286592s, what: 'is edited: tenants', set: [{path: spec.allowedNamespaces.0.owns, value: [payments., payments.cards.]}]}
