---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: kafkausers.kafka.koperator.dev
spec:
  group: kafka.koperator.dev
  names:
    categories:
    - koperator
    kind: KafkaUser
    listKind: KafkaUserList
    plural: kafkausers
    shortNames:
    - ku
    - kopu
    singular: kafkauser
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.clusterRef.name
      name: Cluster
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - description: Secret with the credentials
      jsonPath: .status.binding.name
      name: Secret
      type: string
    - description: Name of the user in Kafka
      jsonPath: .status.username
      name: User
      priority: 1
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
          KafkaUser is a Kafka user with its credentials and ACLs.

          Create it in the application's namespace. Koperator writes a Secret there with the credentials and everything
          else that a client needs. The user has only the permissions listed here. Its name in Kafka is NAMESPACE.NAME,
          with a suffix once a certificate with that name has been revoked.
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
            description: The user's authentication and permissions.
            properties:
              acls:
                description: Kafka ACLs for permissions that produce and consume do
                  not cover.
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
                maxItems: 256
                type: array
                x-kubernetes-list-type: atomic
                x-kubernetes-validations:
                - message: 'the name in a Topic ACL matches no topic: use only letters,
                    digits, ''.'', ''_'' and ''-'', with one ACL for each name. ''*''
                    is a wildcard only at the end'
                  optionalOldSelf: true
                  rule: self.all(a, a.resource != 'Topic' || !has(a.name) || a.name.matches('^([a-zA-Z0-9._-]+[*]?|[*])$'))
                    || oldSelf.hasValue() && self == oldSelf.value()
              authentication:
                description: How the user authenticates. Defaults to a client certificate
                  (mutual TLS).
                properties:
                  listener:
                    description: |-
                      Name of the listener that the user connects to. Defaults to the first listener that accepts the credentials,
                      preferring encrypted ones.
                    maxLength: 15
                    type: string
                  mechanism:
                    description: |-
                      Fixes the SASL mechanism, for clients that name it in their own configuration. Kafka keeps one password per
                      mechanism, so a new password then replaces the previous one at once. By default, each new password takes the
                      other mechanism, and both work for a while.
                    enum:
                    - SCRAM-SHA-512
                    - SCRAM-SHA-256
                    type: string
                  password:
                    description: An existing password to use. By default, Koperator
                      generates one.
                    properties:
                      key:
                        description: Key of the password in the Secret. Defaults to
                          password.
                        maxLength: 253
                        type: string
                      secretName:
                        description: Name of the Secret, in the KafkaUser's namespace.
                          Changes are picked up within a minute.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - secretName
                    type: object
                  principal:
                    description: |-
                      Name of the user in Kafka, instead of NAMESPACE.NAME: a SCRAM username, a token or certificate subject, or
                      ANONYMOUS for unauthenticated clients. Allowed only in the KafkaCluster's namespace.
                    maxLength: 512
                    type: string
                    x-kubernetes-validations:
                    - message: 'principal must be the name of one user, without User:
                        before it'
                      rule: self.matches('^[^* ].*$') && !self.startsWith('User:')
                  reservePrincipal:
                    description: |-
                      Allows a principal of the form NAMESPACE.NAME, such as jane.doe, if that namespace does not exist. A KafkaUser
                      that is later created there with that name is refused. So is the reservation, while a
                      certificate of a deleted KafkaUser with that name is still valid.
                    type: boolean
                  type:
                    description: |-
                      TLS: a client certificate. SCRAM: a username and password. None: credentials that Koperator does not issue, such
                      as a token from your identity provider.
                    enum:
                    - TLS
                    - SCRAM
                    - None
                    type: string
                required:
                - type
                type: object
                x-kubernetes-validations:
                - fieldPath: .password
                  message: 'only a user with type SCRAM has a password: change type,
                    or remove password'
                  rule: '!has(self.password) || self.type == ''SCRAM'''
                - fieldPath: .mechanism
                  message: 'only a user with type SCRAM has a mechanism: change type,
                    or remove mechanism'
                  rule: '!has(self.mechanism) || self.type == ''SCRAM'''
                - fieldPath: .principal
                  message: 'Koperator issues certificates only for the name NAMESPACE.NAME:
                    set type to None or SCRAM, or remove principal'
                  rule: '!has(self.principal) || self.type != ''TLS'''
                - fieldPath: .reservePrincipal
                  message: 'reservePrincipal cannot be unset: delete the KafkaUser
                    to release its principal'
                  rule: '!oldSelf.?reservePrincipal.orValue(false) || self.?reservePrincipal.orValue(false)'
              clusterRef:
                description: 'The KafkaCluster that the user belongs to. Immutable
                  once the user has reached it: create another KafkaUser for another
                  cluster.'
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
              consume:
                description: Topics that the user may read from, each with a consumer
                  group.
                items:
                  description: Consumption lets a user read topics.
                  properties:
                    config:
                      description: Other group properties, such as consumer.session.timeout.ms.
                        Koperator does not touch those that it has not set.
                      maxProperties: 32
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    deadLetterTopic:
                      description: |-
                        Topic that gets a copy of each job that is rejected or reaches the delivery limit, such as dlq.pay.jobs. Create it
                        with a KafkaTopic. The user may read it. Without one, Kafka drops such jobs. Needs Kafka 4.4.
                      maxLength: 249
                      pattern: ^[a-zA-Z0-9._-]+$
                      type: string
                    deliveryLimit:
                      description: |-
                        How often the queue delivers a job before it gives up. Kafka's default is 5, and by default it accepts 2 to 10.
                        Needs Kafka 4.3.
                      format: int32
                      maximum: 25
                      minimum: 2
                      type: integer
                    group:
                      description: Consumer group (group.id). A trailing `*` matches
                        all groups with that prefix.
                      maxLength: 255
                      minLength: 1
                      type: string
                    lockDurationSeconds:
                      description: |-
                        How long a worker may hold a job before the queue gives it to another. Kafka's default is 30, and by default it
                        accepts 15 to 60.
                      format: int32
                      maximum: 3600
                      minimum: 1
                      type: integer
                    startAt:
                      description: |-
                        Where a queue begins in a partition that it has not read yet. Defaults to Earliest, so that it misses no job from
                        before its first worker.
                      enum:
                      - Earliest
                      - Latest
                      type: string
                    topics:
                      description: Topic names. A trailing `*` matches all topics
                        with that prefix.
                      items:
                        description: TopicPattern is a topic name or prefix.
                        maxLength: 249
                        type: string
                        x-kubernetes-validations:
                        - message: a topic has only letters, digits, '.', '_' and
                            '-' in its name; a '*' at the end stands for all topics
                            that begin with the rest
                          rule: self.matches('^([a-zA-Z0-9._-]+[*]?|[*])$')
                      maxItems: 128
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                    type:
                      description: |-
                        Consumer, Share for a queue, or Streams for a Kafka Streams application whose application.id is the group. Streams
                        also grants the internal topics and transactions that begin with that ID and a hyphen. If unset, the group can
                        have any type.
                      enum:
                      - Consumer
                      - Share
                      - Streams
                      type: string
                  required:
                  - group
                  - topics
                  type: object
                  x-kubernetes-validations:
                  - fieldPath: .group
                    message: 'the group of a Streams application is its application.id:
                      use only letters, digits, ''.'', ''_'' and ''-'''
                    rule: '!has(self.type) || self.type != ''Streams'' || self.group.matches(''^[a-zA-Z0-9._-]{1,200}$'')'
                  - fieldPath: .type
                    message: 'startAt, lockDurationSeconds, deliveryLimit and deadLetterTopic
                      are for a queue: set type to Share. Other consumers choose their
                      start with auto.offset.reset'
                    rule: has(self.type) && self.type == 'Share' || !has(self.startAt)
                      && !has(self.lockDurationSeconds) && !has(self.deliveryLimit)
                      && !has(self.deadLetterTopic)
                  - fieldPath: .group
                    message: 'Kafka keeps settings for one group at a time: name the
                      group without ''*'''
                    rule: '!self.group.endsWith(''*'') || !has(self.config) && (!has(self.type)
                      || self.type != ''Share'')'
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              pkcs12:
                description: |-
                  Adds keystore.p12 and truststore.p12 to the Secret, for clients that cannot read PEM. Their password is in
                  keystore-password.
                type: boolean
              produce:
                description: Topics that the user may write to. A trailing `*` matches
                  all topics with that prefix.
                items:
                  description: TopicPattern is a topic name or prefix.
                  maxLength: 249
                  type: string
                  x-kubernetes-validations:
                  - message: a topic has only letters, digits, '.', '_' and '-' in
                      its name; a '*' at the end stands for all topics that begin
                      with the rest
                    rule: self.matches('^([a-zA-Z0-9._-]+[*]?|[*])$')
                maxItems: 256
                type: array
                x-kubernetes-list-type: set
              quotas:
                description: The user's quotas, per broker. If unset, the Kafka cluster's
                  defaults apply.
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
              rotation:
                description: |-
                  Credential rotation schedule. If unset, certificates are renewed before they expire, and passwords do not change.
                  To rotate immediately, set the kafka.koperator.dev/rotate annotation to a new value. If credentials have
                  leaked, set kafka.koperator.dev/revoke instead, which allows no overlap.
                properties:
                  everyDays:
                    description: Days between rotations. By default, a password is
                      rotated only on request.
                    format: int32
                    maximum: 365
                    minimum: 1
                    type: integer
                  overlapDays:
                    description: |-
                      Days that the previous password or certificate stays valid after a rotation, so that clients have time to restart.
                      Defaults to 7, or half of everyDays if that is less. Set it to 0 to end a running overlap now. If unset, a
                      certificate that is rotated on schedule stays valid until it expires, half of everyDays later.
                    format: int32
                    maximum: 364
                    minimum: 0
                    type: integer
                type: object
                x-kubernetes-validations:
                - message: set everyDays to rotate on a schedule, or overlapDays to
                    limit how long previous credentials work
                  rule: has(self.everyDays) || has(self.overlapDays)
                - fieldPath: .overlapDays
                  message: overlapDays must be smaller than everyDays, because at
                    most two passwords can be valid at the same time
                  rule: '!has(self.overlapDays) || !has(self.everyDays) || self.overlapDays
                    < self.everyDays'
              secretName:
                description: Name of the credentials Secret. Defaults to NAME-kafka.
                maxLength: 253
                type: string
                x-kubernetes-validations:
                - message: 'secretName must be a name for a Secret: lower-case letters,
                    digits, ''-'' and ''.'''
                  rule: '!format.dns1123Subdomain().validate(self).hasValue()'
              secretTemplate:
                description: Labels and annotations for the credentials Secret, for
                  example for Reflector or Reloader.
                properties:
                  annotations:
                    additionalProperties:
                      description: AnnotationValue is the value of an annotation.
                      maxLength: 4096
                      type: string
                    description: Annotations to add.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: each key must be a name of at most 63 letters, digits,
                        '-', '_' and '.', with an optional lower-case DNS prefix,
                        such as example.com/team
                      rule: self.all(k, !format.qualifiedName().validate(k).hasValue())
                  labels:
                    additionalProperties:
                      description: LabelValue is the value of a label.
                      maxLength: 63
                      pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                      type: string
                    description: Labels to add.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: each key must be a name of at most 63 letters, digits,
                        '-', '_' and '.', with an optional lower-case DNS prefix,
                        such as example.com/team
                      rule: self.all(k, !format.qualifiedName().validate(k).hasValue())
                type: object
            required:
            - clusterRef
            type: object
            x-kubernetes-validations:
            - fieldPath: .rotation
              message: 'only credentials that Koperator makes are rotated: remove
                rotation.everyDays. A password of your own changes with its Secret'
              rule: '!self.?rotation.?everyDays.hasValue() || !has(self.authentication)
                || self.authentication.type != ''None'' && !has(self.authentication.password)'
            - fieldPath: .rotation
              message: 'with a fixed mechanism, a new password replaces the previous
                one at once: set rotation.overlapDays to 0, or remove authentication.mechanism'
              rule: '!has(self.rotation) || !self.?authentication.?mechanism.hasValue()
                || self.rotation.?overlapDays.orValue(1) == 0'
            - fieldPath: .authentication
              message: 'the principal of a user cannot change: create another KafkaUser,
                and delete this one'
              rule: (has(self.authentication) && has(self.authentication.principal))
                == (has(oldSelf.authentication) && has(oldSelf.authentication.principal))
                && (!(has(self.authentication) && has(self.authentication.principal))
                || self.authentication.principal == oldSelf.authentication.principal)
          status:
            default:
              observedGeneration: -1
            description: 'Observed state of the user. It is safe to delete at any
              time: Koperator rebuilds it.'
            properties:
              binding:
                description: The credentials Secret, as defined by the Service Binding
                  specification.
                properties:
                  name:
                    description: Name of the Secret.
                    maxLength: 253
                    type: string
                required:
                - name
                type: object
              conditions:
                description: The Ready condition is True when the credentials work
                  and all ACLs are in effect.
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
              credentials:
                description: The credentials that still work, the current ones first.
                items:
                  description: Credential describes a certificate or a password that
                    works.
                  properties:
                    previous:
                      description: True if it has been replaced, and is no longer
                        in the Secret.
                      type: boolean
                    type:
                      description: TLS for a certificate, or SCRAM for a password.
                      enum:
                      - TLS
                      - SCRAM
                      type: string
                    username:
                      description: Its name in Kafka.
                      maxLength: 512
                      type: string
                    validUntil:
                      description: When it stops working. Unset for the current password.
                      format: date-time
                      type: string
                  required:
                  - type
                  - username
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-type: atomic
              credentialsIssuedAt:
                description: When the current credentials were issued.
                format: date-time
                type: string
              groups:
                description: The group properties that Koperator has set for this
                  user. It removes those that leave the spec.
                items:
                  description: GroupStatus names the properties that Koperator has
                    set on a group.
                  properties:
                    name:
                      description: Name of the group.
                      maxLength: 255
                      type: string
                    properties:
                      description: Names of the properties.
                      items:
                        maxLength: 255
                        type: string
                      maxItems: 128
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - name
                  - properties
                  type: object
                maxItems: 128
                type: array
                x-kubernetes-list-type: atomic
              images:
                description: The images that the kubectl plugin runs in the user's
                  namespace.
                properties:
                  kafka:
                    description: Has Kafka's own tools.
                    maxLength: 1024
                    type: string
                  relay:
                    description: Passes connections on to the brokers.
                    maxLength: 1024
                    type: string
                type: object
              namespace:
                description: The resource's own namespace. Validation rules cannot
                  read it from the metadata, and need it to recognize defaults.
                maxLength: 63
                type: string
              observedGeneration:
                description: Generation of the spec that this status describes.
                format: int64
                type: integer
              prefixes:
                description: What the KafkaCluster's spec.allowedNamespaces gives
                  to the user's namespace. Unset in the cluster's own.
                properties:
                  except:
                    description: Longer prefixes within those, which belong to other
                      namespaces.
                    items:
                      maxLength: 249
                      type: string
                    maxItems: 8192
                    type: array
                    x-kubernetes-list-type: atomic
                  owns:
                    description: Prefixes of its topics, groups and transactional
                      IDs.
                    items:
                      maxLength: 249
                      type: string
                    maxItems: 8192
                    type: array
                    x-kubernetes-list-type: atomic
                  reads:
                    description: Prefixes of other topics that it may read.
                    items:
                      maxLength: 249
                      type: string
                    maxItems: 8192
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              quotas:
                description: |-
                  The user's quotas, if the KafkaCluster's spec.allowedNamespaces makes them differ from spec.quotas. A storage
                  budget or the disk brake can lower producerByteRate further.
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
              revocationHash:
                description: Identifies the value of the kafka.koperator.dev/revoke
                  annotation that has been carried out, in case the Secret is lost.
                maxLength: 64
                type: string
              saslMechanism:
                description: |-
                  SASL mechanism of the current password: SCRAM-SHA-256 or SCRAM-SHA-512. It alternates with each rotation, so that
                  the previous password keeps working.
                maxLength: 32
                type: string
              username:
                description: Name of the user in Kafka. Its principal is User:USERNAME.
                maxLength: 512
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: metadata.name must have at most 63 characters, because it is part
            of the user's certificate
          rule: self.metadata.name.size() <= 63
        - fieldPath: .spec.clusterRef
          message: 'a user cannot move to another cluster: create another KafkaUser,
            and delete this one when no client uses it any more'
          rule: self.spec.clusterRef == oldSelf.spec.clusterRef || self.spec.clusterRef.name
            == oldSelf.spec.clusterRef.name && oldSelf.?status.?__namespace__.hasValue()
            && [self, oldSelf].all(o, !has(o.spec.clusterRef.__namespace__) || o.spec.clusterRef.__namespace__
            == oldSelf.status.__namespace__) || oldSelf.?status.?conditions.hasValue()
            && oldSelf.status.conditions.exists(c, c.reason == 'ClusterNotFound')
            && !has(oldSelf.status.binding)
    served: true
    storage: true
    subresources:
      status: {}
