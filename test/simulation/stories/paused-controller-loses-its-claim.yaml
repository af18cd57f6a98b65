# The status has to say that the pause keeps the controller down.
seed: 1
brokers: 3
events:
- {at: 0s, what: is edited, set: [{path: spec.paused, value: true}]}
- {at: 1m, what: is deleted by a person, kind: PersistentVolumeClaim, name: orders-0-metadata}
- {at: 2m, what: is deleted by a person, kind: Pod, name: orders-0}
- {at: 3m, what: is deleted by a person, kind: Pod, name: orders-0}
- {at: 12m, what: is as it was in the beginning}
