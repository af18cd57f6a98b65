seed: 1
brokers: 3
local: true
events:
- {at: 0s, what: has a clock that jumps, name: broker-manager, for: 9000h}
- {at: 1m, what: is created, kind: Topic, name: single, set: [{path: replicas, value: [[100], [101], [102]]}]}
- {at: 2m, what: is lost for ever, name: b1}
- {at: 10m, what: is edited, set: [{path: spec.podTemplate, value: {metadata: {labels: {team: payments}}}}]}
