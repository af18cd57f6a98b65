# Warns at kubectl apply about settings that contradict or disable each other. It refuses nothing.
#
# This file is optional, like config_policy.yaml. broker-manager gives the same warnings in the condition SpecAccepted.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: spec.kafkaclusters.kafka.koperator.dev
spec:
  failurePolicy: Ignore
  matchConstraints:
    # Argo CD reports a difference if these defaults and the scope are left to the API server.
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups: [kafka.koperator.dev]
      apiVersions: [v1beta1]
      operations: [CREATE, UPDATE]
      resources: [kafkaclusters]
      scope: '*'
  matchConditions:
  - name: spec-changes
    expression: oldObject == null || object.spec != oldObject.spec
  variables:
  - name: levels
    expression: "[dyn(object.spec)] + object.spec.nodeGroups + object.spec.?nodes.orValue([])"
  - name: configs
    expression: variables.levels.map(l, has(l.config), l.config)
  - name: jvmOptions
    expression: variables.levels.map(l, has(l.jvm) && has(l.jvm.options), l.jvm.options.join(' '))
  - name: listeners
    expression: object.spec.?listeners.orValue([])
  - name: automations
    expression: "[dyn(object.spec).?rebalancing.orValue({}), dyn(object.spec).?cruiseControl.?automation.orValue({})]"
  # The Kafka release in the image's tag; empty if it names none.
  - name: release
    expression: >-
      object.spec.?image.orValue('').split('@')[0].find('[^/]*$')
      .find('^(.*:.*kafka[-_]?|[^:]*kafka[^:]*:)(v|2[.]1[23]-)?[34][.][0-9]+([.][0-9]+)?').find('[34][.][0-9]+([.][0-9]+)?$')
  # Pairs of a property and the one that Kafka prefers to it.
  - name: ignored
    expression: >-
      [
        ['log.retention.hours', 'log.retention.ms'],
        ['log.retention.hours', 'log.retention.minutes'],
        ['log.retention.minutes', 'log.retention.ms'],
        ['log.roll.hours', 'log.roll.ms'],
        ['log.roll.jitter.hours', 'log.roll.jitter.ms']
      ].filter(p,
        variables.configs.exists(c, p[0] in c && (p[1] in c || p[1] in variables.levels[0].?config.orValue({}))) ||
        object.spec.nodeGroups.exists(g, has(g.config) && p[1] in g.config &&
          object.spec.?nodes.orValue([]).exists(n, has(n.config) && p[0] in n.config && n.id in g.?ids.orValue([]))))
  - name: brokers
    expression: object.spec.nodeGroups.map(g, 'broker' in g.roles, size(g.?ids.orValue([]))).sum()
  - name: tooManyReplicas
    expression: >-
      [
        'default.replication.factor', 'offsets.topic.replication.factor',
        'share.coordinator.state.topic.replication.factor', 'transaction.state.log.replication.factor'
      ].filter(name, variables.configs.exists(c, name in c && string(c[name]).matches('^[0-9]{1,5}$') && int(c[name]) > variables.brokers))
  validations:
  - expression: variables.release == '' || (object.spec.version + '.').startsWith(variables.release + '.')
    messageExpression: >-
      'spec.image is tagged as Kafka ' + variables.release + ', but spec.version is ' + object.spec.version + ': change both together'
  - expression: size(variables.tooManyReplicas) == 0
    messageExpression: >-
      variables.tooManyReplicas.join(', ') + ': Kafka cannot create topics with more replicas than brokers: use at most ' +
      string(variables.brokers) + ', or add brokers'
  - expression: size(variables.ignored) == 0
    messageExpression: >-
      variables.ignored.map(p, p[0] + ' has no effect, because Kafka prefers ' + p[1] + ': set only one of them').join('; ')
  - expression: >-
      size(object.spec.?rollout.?windows.orValue([])) == 0 || object.spec.rollout.policy == 'Window'
    message: "spec.rollout.windows has no effect: set spec.rollout.policy to Window"
  - expression: >-
      variables.jvmOptions.all(o, !o.matches('(^| )-(Xm[sx]|XX:(Initial|Max)HeapSize=)'))
    message: "a heap size in jvm.options overrides jvm.heap: set only jvm.heap"
  - expression: >-
      variables.jvmOptions.all(o, !o.matches('(^| )-XX:(Initial|Min|Max)RAM(Percentage|Fraction)='))
    message: "a share of RAM in jvm.options has no effect, because Koperator sets -Xms and -Xmx: set jvm.heap instead"
  - expression: >-
      !object.spec.?rackAwareness.?followerFetching.orValue(false) || variables.configs.all(c,
      !('replica.selector.class' in c) || c['replica.selector.class'] == 'org.apache.kafka.common.replica.RackAwareReplicaSelector')
    message: "spec.rackAwareness.followerFetching has no effect where config sets another replica.selector.class: remove one of them"
  - expression: >-
      !has(object.spec.envoy) || variables.listeners.exists(l, has(l.external) && !has(l.external.gateway))
    message: "spec.envoy has no effect, because no listener uses the proxies: remove it, or add external without a gateway to a listener"
  - expression: >-
      variables.listeners.all(l, !l.?external.?gateway.hasValue() || dyn(l.external.service) == {'type': 'LoadBalancer'})
    message: "external.service has no effect on a listener with a gateway: configure the Gateway instead"
  - expression: >-
      size(object.spec.?tieredStorage.?egressPorts.orValue([])) == 0 || object.spec.?networkPolicies.?egress.orValue(false)
    message: "spec.tieredStorage.egressPorts has no effect: set spec.networkPolicies.egress, or remove it"
  - expression: >-
      variables.listeners.all(l, !has(l.allowedPeers) || !has(l.external) || has(l.external.gateway))
    message: "allowedPeers has no effect where clients connect to the proxies: use external.allowedSources or external.service.loadBalancerSourceRanges"
  - expression: >-
      object.spec.?networkPolicies.?enabled.orValue(true) ||
      !object.spec.networkPolicies.?egress.orValue(false) && variables.listeners.all(l, !has(l.allowedPeers))
    message: "allowedPeers and networkPolicies.egress have no effect, because networkPolicies.enabled is false: move the restriction to your own NetworkPolicy"
  - expression: >-
      variables.listeners.all(l, !l.?tls.?clientCAs.hasValue() || l.tls.?enabled.orValue(true) && l.?authentication.?type.orValue('TLS') == 'TLS')
    message: "tls.clientCAs has no effect on a listener without client certificates: remove it, or use authentication type TLS"
  - expression: >-
      variables.configs.all(c, !('leader.replication.throttled.rate' in c) && !('follower.replication.throttled.rate' in c))
    message: "a replication.throttled.rate in config blocks every operation that has a replicationThrottle: remove it, and set only replicationThrottle"
  - expression: >-
      variables.automations.all(a, !has(a.rebalance) || has(a.rebalance.schedule) || a.rebalance.timeZone == 'UTC')
    message: "rebalance.timeZone has no effect without rebalance.schedule: set timeZone in each window"
  - expression: >-
      variables.automations.all(a, !has(a.maxDataToMove) || a.approval != 'Manual')
    message: "maxDataToMove has no effect, because approval is Manual for every proposal: remove one of them"
  - expression: >-
      !object.spec.?cruiseControl.?external.hasValue() || !has(object.spec.cruiseControl.command)
    message: "spec.cruiseControl.command has no effect on an external Cruise Control: remove it"
  - expression: >-
      !has(object.spec.cruiseControl) || [object.spec.cruiseControl.metricsReporter].all(r, r.enabled || !has(r.image) && !has(r.jar))
    message: "the image and jar of spec.cruiseControl.metricsReporter have no effect while it is disabled: remove them"
  - expression: >-
      !has(object.spec.cruiseControl) || [object.spec.cruiseControl.metricsReporter].all(r, r.enabled || !has(r.type))
    message: "spec.cruiseControl.metricsReporter.type has no effect while it is disabled: remove type or enabled"
  - expression: >-
      !has(object.spec.cruiseControl) ||
      [object.spec.cruiseControl.metricsReporter].all(r, r.?type.orValue('') != 'BuiltIn' || !has(r.image) && !has(r.jar))
    message: "the image and jar of spec.cruiseControl.metricsReporter have no effect with the type BuiltIn: remove them"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: spec.kafkaclusters.kafka.koperator.dev
spec:
  policyName: spec.kafkaclusters.kafka.koperator.dev
  validationActions: [Warn]
