seed: 1
brokers: 3
local: true
events:
- {at: 0s, what: hangs, node: 100}
- {at: 30s, what: hangs, node: 101}
- {at: 1m, what: 'goes down, and comes back with blank disks', name: a1, for: 1m}
ends: 20m
