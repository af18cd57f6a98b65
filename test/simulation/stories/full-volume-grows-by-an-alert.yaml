# The volume has the metadata log, so its broker exits, and waits for longer than self-healing would.
seed: 1
brokers: 4
builtIn: true
alerted: true
events:
- {at: 0s, what: fills up, kind: PersistentVolumeClaim, name: orders-100-a}
- {at: 40m, what: has alerts, node: 100, how: resizePvc}
ends: 50m
unaided: [VolumeFull, orders-100-a changes by resizer, 'Event Normal Ready:']
