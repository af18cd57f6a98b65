# A paused node is not rebuilt, and the status has to say why.
seed: 1
brokers: 4
local: true
events:
- {at: 1m, what: is edited, set: [{path: spec.paused, value: true}]}
- {at: 2m, name: a1, what: is lost for ever}
