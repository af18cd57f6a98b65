# Lets an adopted cluster run on two cores, in a namespace that denies all connections by default.
spec:
  jvm: SMALL_JVM
  resources: {requests: {cpu: 50m, memory: 400Mi}}
  networkPolicies: {egress: true}
  rebalancing: {}
  # When the cluster stops, the last combined node may wait five minutes for a quorum.
  podTemplate: {spec: {terminationGracePeriodSeconds: 60}}
