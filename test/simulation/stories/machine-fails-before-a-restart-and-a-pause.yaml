alerted: true
begins:
- path: spec.diskBrake
  value: {}
brokers: 4
ends: 55m49.210751436s
events:
- at: 0s
  during: 'broker-manager: apply status of *v1beta1.KafkaClusterApplyConfiguration'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 2m32.498657608s
  set:
  - path: spec.image
    value: b
  what: is edited
- at: 2m32.498657608s
  during: 'broker-manager: create Lease disruption'
  how: is refused
  name: broker-manager
  what: has trouble with a request
- at: 2m32.870629237s
  during: 'broker-manager: asks Kafka for its metadata'
  how: does not get the answer to
  name: broker-manager
  what: has trouble with a request
- at: 2m32.870629237s
  during: 'broker-manager: asks Kafka for its metadata'
  for: 42m49.869473908s
  name: b1
  what: goes down
- at: 2m32.498657608s
  during: 'broker-manager: asks Kafka for its quotas'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 2m51.44817434s
  node: 103
  what: starts again, and never ends starting
- at: 6m15.221850815s
  during: 'broker-manager: get Secret'
  for: 44m16.510814622s
  name: a1
  what: goes down
- at: 2m51.44817434s
  during: 'broker-manager: create ConfigMap koperator-clock'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 2m51.44817434s
  during: 'broker-manager: asks Kafka for the dynamic properties of -'
  how: waits for
  name: broker-manager
  what: has trouble with a request
- at: 2m51.44817434s
  during: 'broker-manager: asks Kafka for the dynamic properties of -'
  for: 31m39.388384298s
  name: c2
  what: goes down
- at: 28m18.781063276s
  for: 55m7.720482711s
  set:
  - path: spec.volumeDeletionPolicy
    value: Delete
  what: is paused, and then wants its volumes retained
seed: 2612324000657
