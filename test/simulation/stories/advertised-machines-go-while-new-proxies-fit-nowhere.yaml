seed: 1
brokers: 3
outside: true
begins:
- {path: spec.listeners.1.external, value: {mode: PortPerBroker, brokerPorts: {first: 9200}, service: {type: NodePort}}}
events:
- {at: 0s, what: 'is edited for a while: proxies', for: 100m, set: [{path: spec.envoy, value: {groups: [{name: nowhere, nodeSelector: {disks: missing}}]}}]}
- {at: 5m, what: is lost for ever, name: b1}
- {at: 25m, what: is lost for ever, name: c1}
- {at: 45m, what: is lost for ever, name: a2}
ends: 100m
