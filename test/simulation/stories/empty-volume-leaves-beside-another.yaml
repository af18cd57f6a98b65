# Volume c is empty when b leaves, too. An operation for b alone would fill c again, and one for c would fill b.
alerted: true
brokers: 3
events:
- at: 21.041770396s
  kind: KafkaAdjustment
  name: mine-1
  set:
  - path: spec.addVolume
    value:
      name: c
      node: 102
      size: 10Gi
  - path: spec.approved
    value: true
  what: is written by a person
- at: 1m15.955738925s
  for: 15m38.905844802s
  set:
  - path: spec.paused
    value: true
  what: is edited for a while
- at: 3m54.683713225s
  kind: KafkaAdjustment
  name: addPvc 102
  what: is undone
- at: 5m16.359047418s
  set:
  - path: spec.nodeGroups.1.volumes
    value:
    - name: a
      size: 10Gi
  what: 'is edited: volumes'
- at: 20m17.788292562s
  for: 48m49.012170558s
  how: addPvc openTicket resizePvc
  what: has alerts for every broker
seed: 2612260000079
