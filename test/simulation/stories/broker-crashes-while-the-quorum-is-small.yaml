# The process that starts after the crash reads the file again. If that named only controller 1, the broker would lose the quorum with it.
begins:
- path: spec.cruiseControl.automation
  value:
    replicationThrottle: 1Mi
brokers: 3
events:
- at: 431.253022ms
  set:
  - path: spec.nodeGroups.0.ids
    value:
    - 1
  what: 'is edited: controllers'
- at: 40.446983939s
  node: 101
  what: is killed
- at: 2m42.039715596s
  set:
  - path: spec.nodeGroups.0.ids
    value:
    - 1
    - 2
    - 6
  what: 'is edited: controllers'
- at: 31m46.525098282s
  set:
  - path: spec.config
    value:
      num.partitions: "9"
  what: 'is edited: a rollout'
local: true
seed: 2612413000701
