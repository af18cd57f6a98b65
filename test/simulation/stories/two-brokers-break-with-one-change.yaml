seed: 1
brokers: 9
events:
- {at: 0s, what: is edited, set: [{path: spec.nodeGroups.1.podTemplate, value: {spec: {nodeSelector: {topology.kubernetes.io/zone: zone-c}}}}]}
- {at: 10m, what: is edited, set: [{path: spec.cruiseControl.automation, value: {fixOfflineReplicas: {after: 24h}}}]}
- {at: 20m, what: is edited, set: [{path: spec.nodeGroups.1.podTemplate, value: {metadata: {labels: {team: x}}}}]}
