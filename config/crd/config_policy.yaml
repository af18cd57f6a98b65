# Checks what the schema of a CustomResourceDefinition cannot: the properties in `config` of a KafkaCluster, KafkaTopic or
# KafkaConnectorSet, which can be written without quotes, and the units in `resources`, `maxDataToMove` and `networkCapacity`.
#
# This file is optional. If you may not create a ValidatingAdmissionPolicy, install the CustomResourceDefinitions alone:
# kubectl apply -f config/crd/bases. broker-manager checks the same properties once more, and reports mistakes in the
# condition SpecAccepted.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: config.kafkaclusters.kafka.koperator.dev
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
  # Labels and finalizers can always change, whatever the spec contains.
  - name: spec-changes
    expression: oldObject == null || object.spec != oldObject.spec
  variables:
  # Each `config` with its path: those of Kafka, Cruise Control and tiered storage. The expressions must compile on Kubernetes 1.32,
  # which has neither two-variable comprehensions nor flatten.
  - name: kafka
    expression: >-
      [{'path': dyn('spec.config'), 'config': dyn(object.spec.?config.orValue({}))}] +
      object.spec.nodeGroups.map(g, has(g.config), {'path': dyn('spec.nodeGroups[' + g.name + '].config'), 'config': dyn(g.config)}) +
      object.spec.?nodes.orValue([]).map(n, has(n.config), {'path': dyn('spec.nodes[' + string(n.id) + '].config'), 'config': dyn(n.config)})
  - name: cruiseControl
    expression: >-
      [{'path': dyn('spec.cruiseControl.config'), 'config': dyn(object.spec.?cruiseControl.?config.orValue({}))}]
  - name: tieredStorage
    expression: >-
      [{'path': dyn('spec.tieredStorage.config'), 'config': dyn(object.spec.?tieredStorage.?config.orValue({}))}]

  # Properties that Koperator sets, and the fields of the spec that it sets them from.
  - name: kafkaFields
    expression: >-
      {
        'node.id': 'nodeGroups[].ids', 'broker.id': 'nodeGroups[].ids', 'process.roles': 'nodeGroups[].roles',
        'controller.quorum.voters': 'nodeGroups', 'controller.quorum.bootstrap.servers': 'nodeGroups',
        'controller.quorum.auto.join.enable': 'nodeGroups',
        'log.dir': 'volumes', 'log.dirs': 'volumes', 'metadata.log.dir': 'metadataVolume', 'cordoned.log.dirs': 'volumes',
        'listeners': 'listeners', 'advertised.listeners': 'listeners', 'listener.security.protocol.map': 'listeners',
        'inter.broker.listener.name': 'listeners', 'security.inter.broker.protocol': 'listeners',
        'controller.listener.names': 'listeners', 'early.start.listeners': 'listeners',
        'broker.rack': 'rackAwareness',
        'authorizer.class.name': 'authorization', 'super.users': 'authorization',
        'allow.everyone.if.no.acl.found': 'authorization', 'principal.builder.class': 'authorization'
      }
  - name: cruiseControlFields
    expression: >-
      {
        'goals': 'goals', 'default.goals': 'goals', 'intra.broker.goals': 'goals', 'anomaly.detection.goals': 'goals',
        'hard.goals': 'hardGoals', 'capacity.config.file': 'networkCapacity and the resources and volumes of brokers',
        'metric.reporter.topic': 'metricsReporter', 'default.replication.throttle': 'automation.replicationThrottle'
      }

  # How to refer to a Secret in each `config`. Kafka's own secret properties take no placeholder.
  - name: secretAdvice
    expression: >-
      {
        'kafka': 'write ${env:VARIABLE} instead, and set that variable from a Secret: see docs/kafkacluster.md#secrets',
        'spec.cruiseControl.config': 'write ${env:VARIABLE} instead, and set that variable from a Secret in spec.cruiseControl.podTemplate',
        'spec.tieredStorage.config': 'put the value into a Secret, and write secretName: NAME and secretConfig: {PROPERTY: KEY} in spec.tieredStorage'
      }
  # Each part of the stored spec that can have a `config`.
  - name: stored
    expression: >-
      oldObject == null ? [] :
        [dyn(oldObject.spec), dyn(oldObject.spec).?cruiseControl.orValue({}), dyn(oldObject.spec).?tieredStorage.orValue({})] +
        dyn(oldObject.spec).nodeGroups + dyn(oldObject.spec).?nodes.orValue([])
  # New secrets, as internal/properties/secrets.go defines them. The short patterns come first, to save cost. A stored one may stay.
  - name: secrets
    expression: >-
      (variables.kafka + variables.cruiseControl + variables.tieredStorage).map(level, level.config.map(name,
        type(level.config[name]) != list && type(level.config[name]) != map && level.config[name] != null &&
          [string(level.config[name])].exists(value,
            name.matches('(?i)pass|secret|token|key|cred|info|hook') &&
              name.matches('(?i)(password|passphrase|secret|token|(secret|secret.?access|shared.?access|account|api|private|license|keystore|sas|sse.customer|cosmos.master).?key|credentials?.?(json|base64)|auth[.]user[.]info|notifier[.]webhook|catalog[.]credential|azure[.]account[.]key[.].+)$') &&
              !value.matches('^(true|false|)$|[$][{][^}]*:[^}]*[}]') &&
              !(name + '=' + value).matches('(?i:private.?key)=(/[a-z][a-z0-9._-]*){2,}$|^[^=]*(?i:page.?token)=') ||
            value.matches('[=@ :]') &&
              value.matches(r'(?i)password\s*=\s*[\x22\x27]?[^$\x22\x27\s&;]|secret=[\x22\x27][^$\x22\x27]|://[^/:@\s$]*:[^$@/\s;?][^@/\s;?]*@|;pwd=[^${;\s]|oracle:thin:\w+/[^$@\s]+@|(^|[?&;])(sig|[\w.-]*(token|secret|(account|sharedaccess|api).?key))=[^${&;\s]{8}|\b(bearer |basic |authorization: ?\w+ |api-?key: ?)[\w.~+/=-]{16}|hooks[.]slack[.]com/services/\w|PRIVATE KEY-----')) &&
          !variables.stored.exists(old, has(old.config) && name in old.config && old.config[name] == level.config[name]),
        level.path + ': remove ' + name + ', because config is stored in a ConfigMap, where secrets do not belong' +
          (name.matches('^(listener[.]name[.].+[.])?(ssl|sasl|delegation)[.]') ? '' : ': ' +
            variables.secretAdvice[?(name.startsWith('rsm.config.') ? 'spec.tieredStorage.config' : level.path)].orValue(variables.secretAdvice.kafka))
      ).join('; ')).filter(mistakes, mistakes != '')

  # One entry for each `config` that has mistakes, with a sentence for each mistake.
  - name: mistakes
    expression: >-
      (variables.kafka + variables.cruiseControl + variables.tieredStorage).map(level, level.config.map(name,
        !name.matches('^[A-Za-z0-9._-]{1,256}$')
          ? level.path + ': the name of a property must have 1 to 256 letters, digits, ".", "_" and "-"' :
        type(level.config[name]) == list || type(level.config[name]) == map || level.config[name] == null
          ? level.path + ': ' + name + ' must be a string, a number or a boolean: write a list in quotes, such as "compact,delete"' :
        type(level.config[name]) == string && level.config[name].size() > 8192
          ? level.path + ': ' + name + ' must have at most 8192 characters' :
        name.endsWith('password') && !name.matches('^(listener[.]name[.].+[.])?ssl[.]') &&
          string(level.config[name]).matches('^[$][{][^}]+:[^}]+[}]$')
          ? '' :
        name.endsWith('password') || name.endsWith('jaas.config')
          ? level.path + ': remove ' + name + ', because config is stored in a ConfigMap, where passwords do not belong' +
            (name.matches('^(listener[.]name[.].+[.])?ssl[.]|jaas[.]config$') ? '' : ': ' +
              variables.secretAdvice[?level.path].orValue(variables.secretAdvice.kafka)) :
        ''
      ).filter(mistake, mistake != '').join('; ')).filter(mistakes, mistakes != '')
  - name: kafkaMistakes
    expression: >-
      variables.kafka.map(level, level.config.map(name,
        name in variables.kafkaFields
          ? level.path + ': remove ' + name + ', which Koperator sets from ' + variables.kafkaFields[name] :
        name.startsWith('listener.name.controller.') || name.startsWith('listener.name.replication.')
          ? level.path + ': remove ' + name + ', because Koperator configures the listeners between the nodes' :
        name.contains('ssl.') && name.matches('^(listener[.]name[.].+[.])?ssl[.]((keystore|truststore)[.](location|type|key|certificates|certificate[.]chain)|client[.]auth|allow[.](dn|san)[.]changes)$')
          ? level.path + ': remove ' + name + ', because Koperator manages the certificates' :
        name.endsWith('ssl.principal.mapping.rules')
          ? level.path + ': remove ' + name + ', because Koperator decides who the owner of a certificate is' :
        name.contains('sasl.') && name.matches('^(listener[.]name[.].+[.])?sasl[.](enabled[.]mechanisms|server[.]callback[.]handler[.]class|oauthbearer[.](jwks[.]endpoint[.]url|expected[.](issuer|audience)|sub[.]claim[.]name))$')
          ? level.path + ': remove ' + name + ', which Koperator sets from listeners[].authentication' :
        ''
      ).filter(mistake, mistake != '').join('; ')).filter(mistakes, mistakes != '')
  - name: cruiseControlMistakes
    expression: >-
      variables.cruiseControl.map(level, level.config.map(name,
        name in variables.cruiseControlFields
          ? level.path + ': remove ' + name + ', which Koperator sets from ' + variables.cruiseControlFields[name] :
        name.matches('^(webserver|vertx|ssl|sasl)[.]|^(bootstrap[.]servers|security[.]protocol)$')
          ? level.path + ': remove ' + name + ', because Koperator secures the REST API and the connection to Kafka' :
        name.matches('^self[.]healing[.]|^(two[.]step[.]verification[.]enabled|auto[.]stop[.]external[.]agent|max[.]active[.]user[.]tasks)$')
          ? level.path + ': remove ' + name + ', because Koperator decides when data moves' :
        name.matches('sample[.]store[.]topic|^failed[.]brokers[.]file[.]path$')
          ? level.path + ': remove ' + name + ', because Koperator decides where Cruise Control stores its data' :
        ''
      ).filter(mistake, mistake != '').join('; ')).filter(mistakes, mistakes != '')
  # Misspelt retention properties, which Kafka would ignore, with the right name and its unit. internal/retention recognizes more.
  - name: spellings
    expression: >-
      [
        ['ret+[aei]n?[tsc]+(ion|oin|on).?(ms|millis|milliseconds|time|period|secs?|seconds?|days?|weeks?)?', 'log.retention.ms', ', in milliseconds'],
        ['ret+[aei]n?[tsc]+(ion|oin|on).?(minutes?|mins?)', 'log.retention.minutes', ''],
        ['ret+[aei]n?[tsc]+(ion|oin|on).?(hours?|hrs?)', 'log.retention.hours', ''],
        ['ret+[aei]n?[tsc]+(ion|oin|on).?(bytes?|size|[kmg]i?b)', 'log.retention.bytes', ', in bytes'],
        ['clean.?up.?policy', 'log.cleanup.policy', ''],
        ['delete.?retention.?ms', 'log.cleaner.delete.retention.ms', ''],
        ['min.?compaction.?lag.?ms', 'log.cleaner.min.compaction.lag.ms', ''],
        ['max.?compaction.?lag.?ms', 'log.cleaner.max.compaction.lag.ms', ''],
        ['offsets?.?retention.?minutes?', 'offsets.retention.minutes', '']
      ]
  # A stored misspelling may stay, so that it blocks no other change.
  - name: misspellings
    expression: >-
      variables.kafka.map(level, level.config.map(name,
        name.matches('(?i)ret|clean|compaction') && !variables.spellings.exists(s, s[1] == name),
        variables.spellings.map(s,
          name.matches('(?i)^(kafka.)?(cfg.)?(topic.)?(logs?.?)?(cleaner.?)?' + s[0] + '$') &&
            (oldObject == null || !([dyn(oldObject.spec)] + oldObject.spec.nodeGroups + oldObject.spec.?nodes.orValue([]))
              .exists(old, has(old.config) && name in old.config)),
          level.path + ': Kafka would ignore ' + name + ': use ' + s[1] + s[2]
        ).join()).filter(mistake, mistake != '').join('; ')).filter(mistakes, mistakes != '')
  # The amounts with a wrong unit in the new spec, and in the stored one, where they may stay.
  - name: wrongUnits
    expression: >-
      [object, oldObject].map(o, o == null ? [] :
        ([o.spec, o.spec.?envoy.orValue({}), o.spec.?cruiseControl.orValue({})] + o.spec.nodeGroups + o.spec.?nodes.orValue([]))
        .map(level, has(level.resources), ['requests', 'limits'].map(side, side in level.resources,
          ['memory', 'ephemeral-storage'].map(name,
            name in level.resources[side] && [quantity(string(level.resources[side][name])).asApproximateFloat()].all(n, n > 0.0 && n < 1048576.0),
            'resources.' + side + '.' + name + ' is ' + string(level.resources[side][name]) + ', '
          ).join()).join()).filter(found, found != ''))
  # Likewise for amounts that may be small if they have a unit.
  - name: missingUnits
    expression: >-
      [object, oldObject].map(o, o == null ? [] :
        ([dyn(o.spec).?rebalancing, dyn(o.spec).?cruiseControl.?automation, dyn(o.spec).?cruiseControl.?networkCapacity] +
          dyn(o.spec).?alerts.?actions.orValue([]).map(a, a.?operation)).map(found, found.orValue({}))
        .map(level, ['maxDataToMove', 'inbound', 'outbound'].map(name,
          name in level && string(level[name]).matches('^[0-9]{1,15}([.][0-9]{1,9})?m?$') &&
            [quantity(string(level[name])).asApproximateFloat()].all(n, n > 0.0 && n < 1048576.0),
          name + ' is ' + string(level[name]) + ', '
        ).join()).filter(found, found != ''))
  validations:
  - expression: variables.missingUnits[0].all(found, found in variables.missingUnits[1])
    messageExpression: >-
      variables.missingUnits[0].filter(found, !(found in variables.missingUnits[1]))[0] +
      'but a plain number means bytes, and m thousandths of a byte: write an amount such as 512Mi or 4Gi'
  - expression: variables.wrongUnits[0].all(found, found in variables.wrongUnits[1])
    messageExpression: >-
      variables.wrongUnits[0].filter(found, !(found in variables.wrongUnits[1]))[0] +
      'but a plain number means bytes, and m thousandths of a byte: write an amount such as 512Mi or 4Gi'
  # YAML reads {cleanup.policy: delete,compact} as two keys. kubectl apply drops the second, and only its annotation shows it.
  - expression: >-
      [object, oldObject].map(o, o != null && o.metadata.?annotations[?'kubectl.kubernetes.io/last-applied-configuration'].orValue('')
        .matches('"(compact|delete)":null')) != [true, false]
    message: 'a comma ends a value inside {...}: write the cleanup policy in quotes, as "compact,delete"'
  - expression: variables.mistakes.size() == 0
    messageExpression: variables.mistakes.join('; ')
  - expression: variables.kafkaMistakes.size() == 0
    messageExpression: variables.kafkaMistakes.join('; ')
  - expression: variables.misspellings.size() == 0
    messageExpression: variables.misspellings.join('; ')
  - expression: variables.cruiseControlMistakes.size() == 0
    messageExpression: variables.cruiseControlMistakes.join('; ')
  - expression: variables.secrets.size() == 0
    messageExpression: variables.secrets.join('; ')
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: config.kafkaclusters.kafka.koperator.dev
spec:
  policyName: config.kafkaclusters.kafka.koperator.dev
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: config.kafkatopics.kafka.koperator.dev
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
      resources: [kafkatopics]
      scope: '*'
  variables:
  # The properties that are no scalars in the new spec, and in the stored one, where they may stay.
  - name: notScalar
    expression: >-
      [object, oldObject].map(o, o == null ? {} : o.spec.?config.orValue({})).map(config,
        config.filter(name, type(config[name]) == list || type(config[name]) == map || config[name] == null))
  validations:
  - expression: variables.notScalar[0].all(name, name in variables.notScalar[1])
    messageExpression: >-
      'spec.config: ' + variables.notScalar[0].join(', ') +
      ' must be a string, a number or a boolean: write a list in quotes, such as "compact,delete"'
  - expression: >-
      [object, oldObject].map(o, o != null && o.metadata.?annotations[?'kubectl.kubernetes.io/last-applied-configuration'].orValue('')
        .matches('"(compact|delete)":null')) != [true, false]
    message: 'a comma ends a value inside {...}: write the cleanup policy in quotes, as "compact,delete"'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: config.kafkatopics.kafka.koperator.dev
spec:
  policyName: config.kafkatopics.kafka.koperator.dev
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: config.kafkaconnectorsets.kafka.koperator.dev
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
      resources: [kafkaconnectorsets]
      scope: '*'
  matchConditions:
  - name: spec-changes
    expression: oldObject == null || object.spec != oldObject.spec
  variables:
  - name: levels
    expression: >-
      [{'path': dyn('spec.config'), 'config': dyn(object.spec.?config.orValue({}))}] +
      object.spec.?connectors.orValue([]).map(c, has(c.config), {'path': dyn('spec.connectors[' + c.name + '].config'), 'config': dyn(c.config)})
  - name: stored
    expression: >-
      oldObject == null ? [] : [dyn(oldObject.spec)] + dyn(oldObject.spec).?connectors.orValue([])
  # New secrets, as internal/properties/secrets.go defines them. The short patterns come first, to save cost. A stored one may stay.
  - name: secrets
    expression: >-
      variables.levels.map(level, level.config.map(name,
        type(level.config[name]) != list && type(level.config[name]) != map && level.config[name] != null &&
          [string(level.config[name])].exists(value,
            name.matches('(?i)pass|secret|token|key|cred|info|hook') &&
              name.matches('(?i)(password|passphrase|secret|token|(secret|secret.?access|shared.?access|account|api|private|license|keystore|sas|sse.customer|cosmos.master).?key|credentials?.?(json|base64)|auth[.]user[.]info|notifier[.]webhook|catalog[.]credential|azure[.]account[.]key[.].+)$') &&
              !value.matches('^(true|false|)$|[$][{][^}]*:[^}]*[}]') &&
              !(name + '=' + value).matches('(?i:private.?key)=(/[a-z][a-z0-9._-]*){2,}$|^[^=]*(?i:page.?token)=') ||
            value.matches('[=@ :]') &&
              value.matches(r'(?i)password\s*=\s*[\x22\x27]?[^$\x22\x27\s&;]|secret=[\x22\x27][^$\x22\x27]|://[^/:@\s$]*:[^$@/\s;?][^@/\s;?]*@|;pwd=[^${;\s]|oracle:thin:\w+/[^$@\s]+@|(^|[?&;])(sig|[\w.-]*(token|secret|(account|sharedaccess|api).?key))=[^${&;\s]{8}|\b(bearer |basic |authorization: ?\w+ |api-?key: ?)[\w.~+/=-]{16}|hooks[.]slack[.]com/services/\w|PRIVATE KEY-----')) &&
          !variables.stored.exists(old, has(old.config) && name in old.config && old.config[name] == level.config[name]),
        level.path + ': put the value of ' + name + ' into a Secret, and write ${secrets:NAME:KEY} instead'
      ).join('; ')).filter(mistakes, mistakes != '')
  - name: mistakes
    expression: >-
      variables.levels.map(level, level.config.map(name,
        type(level.config[name]) == list || type(level.config[name]) == map || level.config[name] == null
          ? level.path + ': ' + name + ' must be a string, a number or a boolean: write a list in quotes, such as "a,b"' :
        ''
      ).filter(mistake, mistake != '').join('; ')).filter(mistakes, mistakes != '')
  # The amounts with a wrong unit in the new spec, and in the stored one, where they may stay.
  - name: wrongUnits
    expression: >-
      [object, oldObject].map(o, o == null ? {} : dyn(o.spec).?resources.orValue({})).map(resources,
        ['requests', 'limits'].map(side, side in resources,
          ['memory', 'ephemeral-storage'].map(name,
            name in resources[side] && [quantity(string(resources[side][name])).asApproximateFloat()].all(n, n > 0.0 && n < 1048576.0),
            'resources.' + side + '.' + name + ' is ' + string(resources[side][name]) + ', '
          ).join()).filter(found, found != ''))
  validations:
  - expression: variables.wrongUnits[0].all(found, found in variables.wrongUnits[1])
    messageExpression: >-
      variables.wrongUnits[0].filter(found, !(found in variables.wrongUnits[1]))[0] +
      'but a plain number means bytes, and m thousandths of a byte: write an amount such as 512Mi or 4Gi'
  - expression: variables.mistakes.size() == 0
    messageExpression: variables.mistakes.join('; ')
  - expression: variables.secrets.size() == 0
    messageExpression: variables.secrets.join('; ')
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: config.kafkaconnectorsets.kafka.koperator.dev
spec:
  policyName: config.kafkaconnectorsets.kafka.koperator.dev
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: units.cruisecontroloperations.kafka.koperator.dev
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
      resources: [cruisecontroloperations]
      scope: '*'
  matchConditions:
  - name: limit-changes
    expression: has(object.spec.maxDataToMove) && (oldObject == null || object.spec.?maxDataToMove != oldObject.spec.?maxDataToMove)
  # Koperator's own operations copy the limit from a stored KafkaCluster, whose mistake must not block them.
  - name: not-inherited
    expression: oldObject != null || !object.metadata.?labels[?'kafka.koperator.dev/origin'].hasValue()
  validations:
  - expression: >-
      !object.spec.maxDataToMove.matches('^[0-9.]+m?$') ||
      [quantity(object.spec.maxDataToMove).asApproximateFloat()].all(n, n == 0.0 || n >= 1048576.0)
    messageExpression: >-
      'maxDataToMove is ' + object.spec.maxDataToMove +
      ', but a plain number means bytes, and m thousandths of a byte: write an amount such as 512Mi or 4Gi'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: units.cruisecontroloperations.kafka.koperator.dev
spec:
  policyName: units.cruisecontroloperations.kafka.koperator.dev
  validationActions: [Deny]
