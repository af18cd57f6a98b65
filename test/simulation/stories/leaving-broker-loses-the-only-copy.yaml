begins:
- path: spec.cruiseControl
brokers: 5
events:
- at: 15m57.154366491s
  set:
  - path: spec.nodeGroups.1.ids
    value:
    - 100
    - 101
    - 102
    - 105
  what: is edited
- at: 27m0.77842451s
  node: 104
  what: loses its claims and its Pod
seed: 2612280040057
