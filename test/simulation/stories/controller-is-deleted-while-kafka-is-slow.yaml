# A user deletes the Pod of a controller while the last look before a restart waits for Kafka. It still votes when the answer comes.
begins:
- path: spec.cruiseControl
- path: spec.resources
  value:
    requests:
      cpu: "1"
      memory: 2Gi
brokers: 5
events:
- at: 0s
  during: 'broker-manager: apply *v1.PodDisruptionBudgetApplyConfiguration'
  kind: ConfigMap
  name: orders-100
  what: is deleted by a person
- at: 0s
  during: 'broker-manager: apply *v1.ServiceAccountApplyConfiguration'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 0s
  during: 'broker-manager: list Pod'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 0s
  during: 'broker-manager: list Pod'
  kind: Service
  name: orders-brokers
  what: is deleted by a person
- at: 6.711946ms
  during: 'broker-manager: asks Kafka for the dynamic properties of -'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 6.711946ms
  during: 'broker-manager: asks Kafka for the dynamic properties of -'
  kind: Pod
  name: orders-0
  what: is deleted by a person
- at: 0s
  during: 'broker-manager: asks Kafka for the preferred leaders of'
  how: does not get the answer to
  name: broker-manager
  what: has trouble with a request
- at: 0s
  during: 'broker-manager: asks Kafka for the preferred leaders of'
  kind: Secret
  name: orders-101-tls
  what: is deleted by a person
- at: 51.141070306s
  during: 'broker-manager: apply *v1.PodDisruptionBudgetApplyConfiguration'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 51.141070306s
  during: 'broker-manager: apply *v1.PodDisruptionBudgetApplyConfiguration'
  kind: PodDisruptionBudget
  name: orders-brokers
  what: is deleted by a person
- at: 51.050036696s
  during: 'broker-manager: patch ConfigMap'
  how: dies after
  name: broker-manager
  what: has trouble with a request
- at: 51.050036696s
  during: 'broker-manager: patch ConfigMap'
  kind: Service
  name: orders-brokers
  what: is deleted by a person
- at: 25.977509985s
  during: 'broker-manager: apply *v1.ServiceAccountApplyConfiguration'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 25.977509985s
  during: 'broker-manager: apply *v1.ServiceAccountApplyConfiguration'
  kind: Pod
  name: orders-100
  what: is deleted by a person
- at: 37.44220518s
  during: 'broker-manager: apply *v1.ServiceApplyConfiguration'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 37.44220518s
  during: 'broker-manager: apply *v1.ServiceApplyConfiguration'
  kind: Pod
  name: orders-2
  what: is deleted by a person
- at: 1m41.094971231s
  during: 'broker-manager: create ConfigMap koperator-clock'
  how: dies after
  name: broker-manager
  what: has trouble with a request
- at: 3m23.556089595s
  during: 'broker-manager: asks Kafka for its quorum'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 3m23.556089595s
  during: 'broker-manager: asks Kafka for its quorum'
  kind: Pod
  name: orders-2
  what: is deleted by a person
- at: 3m4.987651562s
  during: 'broker-manager: get KafkaCluster orders'
  how: waits for
  name: broker-manager
  what: has trouble with a request
seed: 1798525983565371373
unguarded: true
