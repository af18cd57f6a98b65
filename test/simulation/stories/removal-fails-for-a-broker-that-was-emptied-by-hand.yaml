brokers: 4
events:
- at: 13.189076266s
  during: 'broker-manager: asks Kafka for how far its brokers are'
  how: dies after
  name: broker-manager
  what: has trouble with a request
- at: 1m30.58735971s
  during: 'broker-manager: apply *v1.NetworkPolicyApplyConfiguration'
  for: 48m43.93212234s
  name: Cruise Control
  what: crashes again and again
- at: 11m28.096054846s
  kind: KafkaTopic
  name: shop/topic-4
  set:
  - path: spec.name
    value: billing.invoices
  - path: spec.partitions
    value: 4
  - path: spec.replicationFactor
    value: 4
  - path: spec.adopt
    value: true
  - path: spec.config
    value:
      retention.ms: 2000
  what: is wanted as a topic
- at: 20m45.975516932s
  kind: CruiseControlOperation
  name: by-hand-245
  set:
  - path: spec.type
    value: RemoveBrokers
  - path: spec.brokers
    value:
    - 101
  what: is started by a person
- at: 32m46.832377755s
  set:
  - path: spec.nodeGroups.1.ids
    value:
    - 100
    - 101
    - 102
    - 105
  what: is edited
seed: 261228020629
tenants: true
