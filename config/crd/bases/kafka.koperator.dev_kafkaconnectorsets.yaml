---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: kafkaconnectorsets.kafka.koperator.dev
spec:
  group: kafka.koperator.dev
  names:
    categories:
    - koperator
    kind: KafkaConnectorSet
    listKind: KafkaConnectorSetList
    plural: kafkaconnectorsets
    shortNames:
    - kopcs
    singular: kafkaconnectorset
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.clusterRef.name
      name: Cluster
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - description: Ready workers, out of all
      jsonPath: .status.readyWorkers
      name: Workers
      type: string
    - description: Ready connectors, out of all
      jsonPath: .status.readyConnectors
      name: Connectors
      type: string
    - description: What is wrong
      jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: |-
          KafkaConnectorSet runs Kafka Connect workers and their connectors.

          Create it in the team's namespace. Koperator derives a KafkaUser from the connectors. They share the workers, and so
          each other's Secrets and ACLs. Deleting it keeps all topics and offsets.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: The workers and their connectors.
            properties:
              acls:
                description: Further ACLs, for connectors that use Kafka in other
                  ways than produce and consume describe.
                items:
                  description: ACL allows or denies operations on a resource.
                  properties:
                    host:
                      description: |-
                        IP address that the user must connect from. From Kafka 4.4 on, it can be a network, such as 10.0.0.0/8. Defaults to
                        any address.
                      maxLength: 49
                      type: string
                      x-kubernetes-validations:
                      - message: 'host must be an IP address or a network, such as
                          10.0.0.0/8: Kafka knows no host names here'
                        rule: isIP(self) || isCIDR(self)
                    name:
                      description: Resource name. A trailing `*` matches all names
                        with that prefix.
                      maxLength: 255
                      minLength: 1
                      type: string
                    operations:
                      description: Operations to allow or deny.
                      items:
                        description: ACLOperation is an operation on a Kafka resource.
                        enum:
                        - All
                        - Read
                        - Write
                        - Create
                        - Delete
                        - Alter
                        - Describe
                        - ClusterAction
                        - DescribeConfigs
                        - AlterConfigs
                        - IdempotentWrite
                        type: string
                      maxItems: 11
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                    permission:
                      description: Allow (default) or Deny. Deny takes precedence
                        over any Allow.
                      enum:
                      - Allow
                      - Deny
                      type: string
                    resource:
                      description: Resource type. Cluster and DelegationToken are
                        allowed only for KafkaUsers in the KafkaCluster's namespace.
                      enum:
                      - Topic
                      - Group
                      - Cluster
                      - TransactionalID
                      - DelegationToken
                      type: string
                  required:
                  - operations
                  - resource
                  type: object
                  x-kubernetes-validations:
                  - fieldPath: .name
                    message: name is required, except for the resource Cluster, which
                      has none. A '*' stands for all names
                    rule: has(self.name) == (self.resource != 'Cluster')
                  - fieldPath: .operations
                    message: 'Kafka has no such operation on this resource. Topic:
                      Read, Write, Create, Delete, Alter, Describe, DescribeConfigs,
                      AlterConfigs. Group: Read, Delete, Describe, DescribeConfigs,
                      AlterConfigs. Cluster: Create, Alter, Describe, ClusterAction,
                      DescribeConfigs, AlterConfigs, IdempotentWrite. TransactionalID:
                      Write, Describe. DelegationToken: Describe'
                    rule: 'self.operations.all(o, o == ''All'' || o in {''Topic'':
                      [''Read'', ''Write'', ''Create'', ''Delete'', ''Alter'', ''Describe'',
                      ''DescribeConfigs'', ''AlterConfigs''], ''Group'': [''Read'',
                      ''Delete'', ''Describe'', ''DescribeConfigs'', ''AlterConfigs''],
                      ''Cluster'': [''Create'', ''Alter'', ''Describe'', ''ClusterAction'',
                      ''DescribeConfigs'', ''AlterConfigs'', ''IdempotentWrite''],
                      ''TransactionalID'': [''Write'', ''Describe''], ''DelegationToken'':
                      [''Describe'']}[self.resource])'
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
                x-kubernetes-validations:
                - message: 'the name in a Topic ACL matches no topic: use only letters,
                    digits, ''.'', ''_'' and ''-'', with one ACL for each name. ''*''
                    is a wildcard only at the end'
                  rule: self.all(a, a.resource != 'Topic' || !has(a.name) || a.name.matches('^([a-zA-Z0-9._-]+[*]?|[*])$'))
              clusterRef:
                description: The KafkaCluster that the workers connect to. Immutable
                  while that cluster exists.
                properties:
                  name:
                    description: Name of the KafkaCluster.
                    maxLength: 253
                    minLength: 1
                    type: string
                  namespace:
                    description: |-
                      Namespace of the KafkaCluster, whose spec.allowedNamespaces must select this object's namespace. Defaults to the
                      same namespace.
                    maxLength: 63
                    type: string
                required:
                - name
                type: object
              config:
                description: Worker properties, such as value.converter. Write a secret
                  as ${secrets:NAME:KEY}.
                maxProperties: 128
                type: object
                x-kubernetes-preserve-unknown-fields: true
              connectors:
                description: The connectors. Removing one deletes it, and keeps its
                  topics and offsets.
                items:
                  description: Connector is a source, which lists its topics in produce,
                    or a sink, which has topics or topics.regex in its config.
                  properties:
                    class:
                      description: Class of the connector, such as io.debezium.connector.postgresql.PostgresConnector.
                      maxLength: 300
                      type: string
                      x-kubernetes-validations:
                      - message: must be the fully qualified name of a Java class,
                          such as com.example.Plugin
                        rule: self.matches('^[A-Za-z0-9_$]+([.][A-Za-z0-9_$]+)*$')
                          && !self.endsWith('.class') && !self.endsWith('.jar')
                    config:
                      description: |-
                        The connector's properties, such as tasks.max. Write a secret as ${secrets:NAME:KEY}, with a Secret in this
                        namespace.
                      maxProperties: 512
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    consume:
                      description: Topics that the connector may read. Defaults to
                        a sink's topics property. A sink with topics.regex needs it.
                      items:
                        description: TopicPattern is a topic name or prefix.
                        maxLength: 249
                        type: string
                        x-kubernetes-validations:
                        - message: a topic has only letters, digits, '.', '_' and
                            '-' in its name; a '*' at the end stands for all topics
                            that begin with the rest
                          rule: self.matches('^([a-zA-Z0-9._-]+[*]?|[*])$')
                      maxItems: 32
                      type: array
                      x-kubernetes-list-type: set
                    kafkaClients:
                      description: |-
                        Prefixes of the properties for the connector's own Kafka clients, such as target.cluster. for MirrorMaker. They
                        receive the workers' bootstrap servers and credentials.
                      items:
                        description: PropertyPrefix is the beginning of some properties'
                          names.
                        maxLength: 128
                        type: string
                        x-kubernetes-validations:
                        - message: a prefix must end with '.', such as target.cluster.
                          rule: self.matches('^[a-zA-Z0-9._-]+[.]$')
                      maxItems: 8
                      type: array
                      x-kubernetes-list-type: set
                    name:
                      description: Name of the connector. Its offsets are stored under
                        this name, so a renamed connector starts over.
                      maxLength: 100
                      type: string
                      x-kubernetes-validations:
                      - message: name must start with a letter or a digit, and have
                          only letters, digits, '.', '_' and '-'
                        rule: self.matches('^[a-zA-Z0-9][a-zA-Z0-9._-]*$')
                    produce:
                      description: Topics that a source may create and write to. A
                        trailing `*` matches all topics with that prefix.
                      items:
                        description: TopicPattern is a topic name or prefix.
                        maxLength: 249
                        type: string
                        x-kubernetes-validations:
                        - message: a topic has only letters, digits, '.', '_' and
                            '-' in its name; a '*' at the end stands for all topics
                            that begin with the rest
                          rule: self.matches('^([a-zA-Z0-9._-]+[*]?|[*])$')
                      maxItems: 32
                      type: array
                      x-kubernetes-list-type: set
                    state:
                      description: |-
                        Running (default), Paused or Stopped. A paused connector keeps its connections. A stopped one closes them, and its
                        offsets can be changed.
                      enum:
                      - Running
                      - Paused
                      - Stopped
                      type: string
                  required:
                  - class
                  - name
                  type: object
                maxItems: 50
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              groupID:
                description: |-
                  The workers' group, and the prefix of their topics and of the sinks' consumer groups. The namespace must own it.
                  Defaults to NAMESPACE.NAME. Immutable.
                maxLength: 140
                type: string
                x-kubernetes-validations:
                - message: must have only letters, digits, '.', '_' and '-'
                  rule: self.matches('^[a-zA-Z0-9._-]+$')
              image:
                description: Image with Kafka in /opt/kafka. Defaults to apache/kafka:VERSION.
                maxLength: 512
                type: string
              imagePullSecrets:
                description: Secrets with registry credentials for the Kafka, plugin
                  and JMX exporter images, in this namespace.
                items:
                  description: |-
                    LocalObjectReference contains enough information to let you locate the
                    referenced object inside the same namespace.
                  properties:
                    name:
                      default: ""
                      description: |-
                        Name of the referent.
                        This field is effectively required, but due to backwards compatibility is
                        allowed to be empty. Instances of this type with an empty value here are
                        almost certainly wrong.
                        More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                      type: string
                  type: object
                  x-kubernetes-map-type: atomic
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              jvm:
                description: Heap size and JVM options.
                properties:
                  heap:
                    description: |-
                      Heap size (-Xms and -Xmx), such as 4Gi. Defaults to half the memory request, up to 6Gi, or to 1Gi without a
                      request. Kafka uses the remaining memory as page cache.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: heap must be a quantity of at least 32Mi, such as 4Gi
                      rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) &&
                        quantity(self).compareTo(quantity(''32Mi'')) >= 0'
                  options:
                    description: JVM options that replace the defaults of Kafka's
                      start scripts (KAFKA_JVM_PERFORMANCE_OPTS).
                    items:
                      maxLength: 512
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              listener:
                description: |-
                  Name of the listener that the workers connect to. Defaults to an internal listener with TLS or SCRAM
                  authentication.
                maxLength: 15
                type: string
              logging:
                description: |-
                  The workers' log levels and format, such as {loggers: {io.debezium: DEBUG}}. A change restarts the workers. At
                  DEBUG and TRACE, plugins may log records and passwords.
                properties:
                  format:
                    description: Text (default), or JSON with one object per line.
                    enum:
                    - Text
                    - JSON
                    type: string
                  loggers:
                    additionalProperties:
                      description: LogLevel is the minimum severity that is logged.
                      enum:
                      - "OFF"
                      - FATAL
                      - ERROR
                      - WARN
                      - INFO
                      - DEBUG
                      - TRACE
                      type: string
                    description: |-
                      Levels per logger, such as {kafka.server.ReplicaManager: DEBUG}. A package name, such as kafka.server, covers all
                      loggers in the package. Kafka shows each log line's logger in parentheses.
                    maxProperties: 64
                    type: object
                    x-kubernetes-validations:
                    - message: loggers must have names of Java classes or packages
                        as keys, such as kafka.server.ReplicaManager
                      rule: self.all(name, name.matches('^[A-Za-z0-9_.$-]{1,253}$'))
                  root:
                    description: Level for all loggers that are not listed in loggers.
                      Defaults to INFO.
                    enum:
                    - "OFF"
                    - FATAL
                    - ERROR
                    - WARN
                    - INFO
                    - DEBUG
                    - TRACE
                    type: string
                type: object
              metrics:
                description: Lets Prometheus scrape the workers. Koperator's own metrics
                  and alerts for connectors do not need it.
                properties:
                  podMonitorLabels:
                    additionalProperties:
                      description: LabelValue is the value of a label.
                      maxLength: 63
                      pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                      type: string
                    description: |-
                      Labels that your Prometheus uses to select PodMonitors. Koperator creates a PodMonitor if the Prometheus Operator
                      is installed.
                    maxProperties: 16
                    type: object
                type: object
              offsetsTopic:
                description: Topic with the offsets of sources, for taking over from
                  other workers. Defaults to GROUPID.offsets. Immutable.
                maxLength: 140
                type: string
                x-kubernetes-validations:
                - message: must have only letters, digits, '.', '_' and '-'
                  rule: self.matches('^[a-zA-Z0-9._-]+$')
              plugins:
                description: |-
                  Connectors, converters and transforms. Each entry gets its own class loader, with the jars at its path and in
                  all subdirectories.
                items:
                  description: Plugin is a set of jars that Koperator copies from
                    an image into each Kafka Pod.
                  properties:
                    image:
                      description: Image with the jars. It needs no shell.
                      maxLength: 512
                      minLength: 1
                      type: string
                    imagePullPolicy:
                      description: Image pull policy. Defaults to Always for the latest
                        tag, and to IfNotPresent otherwise.
                      enum:
                      - Always
                      - IfNotPresent
                      - Never
                      type: string
                    name:
                      description: Name of the plugin.
                      maxLength: 40
                      type: string
                      x-kubernetes-validations:
                      - message: name must start with a letter, contain only lower-case
                          letters, digits and '-', and not end with '-'
                        rule: self.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
                    path:
                      description: 'Location of the jars in the image: a directory,
                        a jar, or a pattern such as /libs/opa-*.jar. Defaults to /plugins.'
                      maxLength: 512
                      type: string
                      x-kubernetes-validations:
                      - message: path must be an absolute path in the image, such
                          as /plugins
                        rule: self.startsWith('/')
                  required:
                  - image
                  - name
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              podTemplate:
                description: A partial Pod, merged into each worker as a strategic
                  merge patch. The container is named connect.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              quotas:
                description: |-
                  Quotas that all connectors of the set share, per broker. The KafkaCluster's spec.allowedNamespaces can supply
                  defaults and ceilings. Changes need no restart.
                properties:
                  consumerByteRate:
                    description: Bytes per second that the user can read, such as
                      10Mi.
                    maxLength: 20
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: consumerByteRate must be a quantity of bytes per second,
                        such as 10Mi
                      rule: 'type(self) == int ? self >= 1024 : !self.matches(''[eE][-+0-9]'')
                        && isQuantity(self) && quantity(self).compareTo(quantity(''1Ki''))
                        >= 0'
                  controllerMutationRate:
                    description: Partitions per second that the user can create or
                      delete, across the cluster.
                    format: int32
                    maximum: 100000
                    minimum: 1
                    type: integer
                  producerByteRate:
                    description: Bytes per second that the user can write, such as
                      10Mi.
                    maxLength: 20
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: producerByteRate must be a quantity of bytes per second,
                        such as 10Mi
                      rule: 'type(self) == int ? self >= 1024 : !self.matches(''[eE][-+0-9]'')
                        && isQuantity(self) && quantity(self).compareTo(quantity(''1Ki''))
                        >= 0'
                  requestPercentage:
                    description: Percentage of broker thread time that the user can
                      consume, where 100 is one thread.
                    format: int32
                    maximum: 100000
                    minimum: 1
                    type: integer
                type: object
              resources:
                description: CPU and memory for each worker.
                properties:
                  claims:
                    description: |-
                      Claims lists the names of resources, defined in spec.resourceClaims,
                      that are used by this container.

                      This field depends on the
                      DynamicResourceAllocation feature gate.

                      This field is immutable. It can only be set for containers.
                    items:
                      description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                      properties:
                        name:
                          description: |-
                            Name must match the name of one entry in pod.spec.resourceClaims of
                            the Pod where this field is used. It makes that resource available
                            inside a container.
                          type: string
                        request:
                          description: |-
                            Request is the name chosen for a request in the referenced claim.
                            If empty, everything from the claim is made available, otherwise
                            only the result of this request.
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^[-+]?([0-9]{1,20}(\.[0-9]{0,20})?|\.[0-9]{1,20})([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                      x-kubernetes-int-or-string: true
                    description: |-
                      Limits describes the maximum amount of compute resources allowed.
                      More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                    type: object
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^[-+]?([0-9]{1,20}(\.[0-9]{0,20})?|\.[0-9]{1,20})([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$
                      x-kubernetes-int-or-string: true
                    description: |-
                      Requests describes the minimum amount of compute resources required.
                      If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                      otherwise to an implementation-defined value. Requests cannot exceed Limits.
                      More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                    type: object
                type: object
              version:
                description: |-
                  Apache Kafka version of the workers, such as 4.4.0. It does not follow the brokers', because a plugin may not
                  support theirs.
                maxLength: 16
                type: string
                x-kubernetes-validations:
                - message: 'version must be a version of Apache Kafka 4, such as 4.3.1:
                    write three numbers, without v or a suffix'
                  rule: self.matches('^4([.](0|[1-9][0-9]{0,2})){2}$')
              workers:
                description: |-
                  Number of workers. With two or more, the others take over a lost worker's tasks, and a PodDisruptionBudget lets
                  one be evicted at a time. 0 stops all connectors. Defaults to 1.
                format: int32
                maximum: 32
                minimum: 0
                type: integer
            required:
            - clusterRef
            - version
            type: object
          status:
            default:
              observedGeneration: -1
            description: 'Observed state of the set. It is safe to delete at any time:
              Koperator rebuilds it.'
            properties:
              conditions:
                description: Ready is True while all workers and connectors are ready.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              connectors:
                description: Each connector of the spec.
                items:
                  description: ConnectorStatus is the observed state of a connector.
                  properties:
                    claim:
                      description: The replication slot or server ID that the connector
                        had when the workers last answered. Other sets read it to
                        avoid a conflict.
                      properties:
                        active:
                          description: False while the connector is stopped.
                          type: boolean
                        resource:
                          description: A hash of the server's address and the resource's
                            name.
                          maxLength: 64
                          type: string
                      required:
                      - active
                      - resource
                      type: object
                    message:
                      description: What is wrong, or a warning.
                      maxLength: 1024
                      type: string
                    name:
                      description: Name of the connector.
                      maxLength: 100
                      type: string
                    ready:
                      description: Whether the connector is as its spec says. A running
                        one must also pass Koperator's health checks.
                      type: boolean
                    reason:
                      description: Running, Paused or Stopped if it is ready, and
                        otherwise the cause.
                      maxLength: 64
                      type: string
                    restarts:
                      description: Automatic restarts since the connector was last
                        edited, or healthy for ten minutes.
                      format: int32
                      type: integer
                    tasks:
                      description: Tasks that Connect reports as running, out of all,
                        such as 1/2.
                      maxLength: 24
                      type: string
                  required:
                  - name
                  - ready
                  - reason
                  type: object
                maxItems: 50
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              namespace:
                description: The resource's own namespace. Validation rules cannot
                  read it from the metadata, and need it to recognize defaults.
                maxLength: 63
                type: string
              observedGeneration:
                description: Generation of the spec that this status describes.
                format: int64
                type: integer
              readyConnectors:
                description: Ready connectors out of all, such as 2/3.
                maxLength: 8
                type: string
              readyWorkers:
                description: Ready workers out of all, such as 1/2.
                maxLength: 8
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: metadata.name must start with a letter, and have at most 48 letters,
            digits and '-', because it is part of the workers' host names
          rule: self.metadata.name.matches('^[a-z][-a-z0-9]{0,47}$')
        - fieldPath: .spec.groupID
          message: 'groupID cannot change, because connectors would lose their offsets:
            delete the set, and create it again'
          rule: 'has(self.spec.groupID) && has(oldSelf.spec.groupID) ? self.spec.groupID
            == oldSelf.spec.groupID : [self, oldSelf].all(o, !has(o.spec.groupID)
            || oldSelf.?status.?__namespace__.hasValue() && o.spec.groupID == oldSelf.status.__namespace__
            + ''.'' + self.metadata.name)'
        - fieldPath: .spec.offsetsTopic
          message: 'offsetsTopic cannot change, because sources would lose their offsets:
            delete the set, and create it again'
          rule: 'has(self.spec.offsetsTopic) && has(oldSelf.spec.offsetsTopic) ? self.spec.offsetsTopic
            == oldSelf.spec.offsetsTopic : [self, oldSelf].all(o, !has(o.spec.offsetsTopic)
            || (has(oldSelf.spec.groupID) ? o.spec.offsetsTopic == oldSelf.spec.groupID
            + ''.offsets'' : oldSelf.?status.?__namespace__.hasValue() && o.spec.offsetsTopic
            == oldSelf.status.__namespace__ + ''.'' + self.metadata.name + ''.offsets''))'
        - fieldPath: .spec.clusterRef
          message: 'a set cannot move to another cluster: create another KafkaConnectorSet'
          rule: self.spec.clusterRef == oldSelf.spec.clusterRef || self.spec.clusterRef.name
            == oldSelf.spec.clusterRef.name && oldSelf.?status.?__namespace__.hasValue()
            && [self, oldSelf].all(o, !has(o.spec.clusterRef.__namespace__) || o.spec.clusterRef.__namespace__
            == oldSelf.status.__namespace__) || oldSelf.?status.?conditions.hasValue()
            && oldSelf.status.conditions.exists(c, c.reason == 'ClusterNotFound')
    served: true
    storage: true
    subresources:
      status: {}
