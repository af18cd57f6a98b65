begins:
- path: spec.resources
  value:
    requests:
      cpu: "1"
      memory: 2Gi
brokers: 3
ends: 34m20.081483505s
events:
- at: 5.547441475s
  for: 28m59.219005721s
  name: Cruise Control
  what: crashes again and again
- at: 5.680844915s
  during: 'cruisecontrol-manager: apply status of *v1beta1.KafkaClusterApplyConfiguration'
  how: waits for
  name: cruisecontrol-manager
  what: has trouble with a request
- at: 5.680844915s
  during: 'cruisecontrol-manager: apply status of *v1beta1.KafkaClusterApplyConfiguration'
  name: the KafkaCluster
  what: is as it was in the beginning
- at: 9.937531847s
  for: 38m20.247839995s
  node: 107
  what: finds a claim of another Kafka cluster
- at: 9.937531847s
  during: 'broker-manager: apply *v1.PodDisruptionBudgetApplyConfiguration'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 9.937531847s
  during: 'broker-manager: apply *v1.PodDisruptionBudgetApplyConfiguration'
  name: the KafkaCluster
  what: is as it was in the beginning
- at: 9.937531847s
  during: 'broker-manager: get Namespace payments'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 1m16.677084728s
  during: 'cruisecontrol-manager: get Secret'
  how: is refused
  name: cruisecontrol-manager
  what: has trouble with a request
- at: 1m16.677084728s
  during: 'cruisecontrol-manager: get Secret'
  name: the KafkaCluster
  what: is as it was in the beginning
- after: 11
  at: 2m17.19118173s
  how: is refused
  kind: KafkaTopic
  name: shop/topic-0
  set:
  - path: spec.name
    value: shop.events-0
  - path: spec.partitions
    value: 3
  - path: spec.replicationFactor
    value: 3
  - path: spec.config
    value:
      retention.ms: 1000
  - path: spec.deletionPolicy
    value: Delete
  what: is wanted as a topic
- at: 2m17.19118173s
  during: 'broker-manager: patch status of KafkaTopic topic-'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 2m17.19118173s
  during: 'broker-manager: patch status of KafkaTopic topic-'
  for: 2m3.014107436s
  name: b1
  what: goes down
- at: 2m19.394537516s
  kind: PodDisruptionBudget
  name: orders-brokers
  what: is deleted by a person
- at: 2m19.394537516s
  during: 'cruisecontrol-manager: asks Kafka for its log directories'
  how: waits for
  name: cruisecontrol-manager
  what: has trouble with a request
- at: 2m19.394537516s
  during: 'cruisecontrol-manager: asks Kafka for its log directories'
  for: 3m40.102063669s
  name: c1
  what: is drained
- at: 2m19.394537516s
  during: 'broker-manager: asks Kafka for its topics'
  how: is refused
  name: broker-manager
  what: has trouble with a request
- at: 2m19.394537516s
  during: 'broker-manager: asks Kafka for its topics'
  name: the KafkaCluster
  what: is as it was in the beginning
- at: 2m37.382756216s
  during: 'broker-manager: asks Kafka for its topics'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 2m19.394537516s
  during: 'broker-manager: asks Kafka for its users'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 2m19.394537516s
  during: 'broker-manager: asks Kafka for its users'
  for: 20.501802802s
  name: b2
  what: is drained
- at: 2m57.374794732s
  during: 'broker-manager: get Secret'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 2m19.394537516s
  during: 'broker-manager: list Pod'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 2m19.394537516s
  during: 'broker-manager: list Pod'
  for: 4m5.927147315s
  name: c2
  what: goes down
- at: 4m0.244663068s
  during: 'broker-manager: patch Pod'
  how: freezes before
  name: broker-manager
  what: has trouble with a request
- at: 2m19.394537516s
  during: 'broker-manager: create ConfigMap koperator-clock'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 2m19.394537516s
  during: 'broker-manager: create ConfigMap koperator-clock'
  for: 36m13.155396704s
  name: b1
  what: is drained
- at: 4m23.619348674s
  during: 'broker-manager: apply *v1.PersistentVolumeClaimApplyConfiguration'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 4m23.619348674s
  during: 'broker-manager: apply *v1.PersistentVolumeClaimApplyConfiguration'
  for: 23.989596608s
  name: a1
  what: goes down
- at: 3m52.318102794s
  during: 'broker-manager: get Namespace billing'
  how: dies before
  name: broker-manager
  what: has trouble with a request
- at: 3m52.318102794s
  during: 'broker-manager: get Namespace billing'
  for: 23.333813568s
  name: a2
  what: is drained
- at: 2m19.394537516s
  during: 'cruisecontrol-manager: asks Cruise Control for /kafkacruisecontrol/state'
  how: waits for
  name: cruisecontrol-manager
  what: has trouble with a request
- at: 5m5.808045452s
  during: 'broker-manager: create ConfigMap koperator-clock'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 5m5.808045452s
  during: 'broker-manager: create ConfigMap koperator-clock'
  name: the KafkaCluster
  what: is as it was in the beginning
- at: 5m9.855996649s
  during: 'broker-manager: apply *v1.SecretApplyConfiguration'
  how: dies after
  name: broker-manager
  what: has trouble with a request
- at: 5m9.855996649s
  during: 'broker-manager: apply *v1.SecretApplyConfiguration'
  for: 15m52.521330711s
  name: a1
  what: is drained
- at: 5m9.983419852s
  during: 'cruisecontrol-manager: apply status of *v1beta1.KafkaClusterApplyConfiguration'
  how: waits for
  name: cruisecontrol-manager
  what: has trouble with a request
- at: 5m5.921038264s
  during: 'broker-manager: apply *v1.ServiceAccountApplyConfiguration'
  how: dies before
  name: broker-manager
  what: has trouble with a request
- at: 5m5.921038264s
  during: 'broker-manager: apply *v1.ServiceAccountApplyConfiguration'
  name: the KafkaCluster
  what: is as it was in the beginning
seed: 2612460003009
tenants: true
