---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: kafkabackups.kafka.koperator.dev
spec:
  group: kafka.koperator.dev
  names:
    categories:
    - koperator
    kind: KafkaBackup
    listKind: KafkaBackupList
    plural: kafkabackups
    shortNames:
    - kopb
    singular: kafkabackup
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.clusterRef.name
      name: Cluster
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - description: Whether every checkpoint has its files
      jsonPath: .status.conditions[?(@.type=="Intact")].status
      name: Intact
      type: string
    - description: Earliest time that can be restored
      jsonPath: .status.recoverableFrom
      name: From
      type: string
    - description: Latest time that can be restored
      jsonPath: .status.recoverableUntil
      name: Until
      type: string
    - description: Age of the latest checkpoint
      jsonPath: .status.recoverableUntil
      name: Lag
      type: date
    - jsonPath: .status.size
      name: Size
      type: string
    - description: Time since every file was read and verified
      jsonPath: .status.lastVerified
      name: Verified
      priority: 1
      type: date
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
          KafkaBackup continuously copies a cluster's topics to S3 or a PVC, with their settings, consumer group offsets, ACLs
          and quotas. A KafkaRestore restores them.

          Create it in the KafkaCluster's namespace. Whoever can create one can read all of the cluster's data. Deleting it
          stops the backup, and keeps what was copied.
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
            description: What to copy, and where to.
            properties:
              clusterRef:
                description: The KafkaCluster to back up, in the same namespace. Immutable
                  once the backup has reached it.
                properties:
                  name:
                    description: Name of the KafkaCluster.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              consumerByteRate:
                description: Bytes per second that the workers may read from each
                  broker, such as 20Mi. By default, there is no limit.
                maxLength: 20
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: consumerByteRate must be a quantity of bytes per second,
                    such as 10Mi
                  rule: 'type(self) == int ? self >= 1024 : !self.matches(''[eE][-+0-9]'')
                    && isQuantity(self) && quantity(self).compareTo(quantity(''1Ki''))
                    >= 0'
              destination:
                description: Where the backup is stored. Each KafkaBackup needs its
                  own prefix or path.
                properties:
                  s3:
                    description: A bucket in Amazon S3 or a compatible service.
                    properties:
                      bucket:
                        description: Name of an existing bucket.
                        maxLength: 63
                        type: string
                        x-kubernetes-validations:
                        - message: 'bucket must be only the bucket''s name, without
                            s3:// or a path: put the path into prefix'
                          rule: self.matches('^[a-z0-9][a-z0-9._-]+[a-z0-9]$')
                      endpoint:
                        description: URL of the service, such as https://s3.example.com.
                          Defaults to Amazon S3.
                        maxLength: 512
                        type: string
                        x-kubernetes-validations:
                        - message: endpoint must be a URL without a path or credentials,
                            such as https://s3.example.com
                          rule: self.matches('^https?://[^/@?# ]+/?$')
                      kmsKeyID:
                        description: ID or ARN of the key for aws:kms. Defaults to
                          the key that AWS manages for S3.
                        maxLength: 2048
                        type: string
                      prefix:
                        description: Path in the bucket, such as kafka/orders. Defaults
                          to its root.
                        maxLength: 256
                        type: string
                        x-kubernetes-validations:
                        - message: a path has only letters, digits, '.', '_', '='
                            and '-' between single slashes, and no part begins with
                            '.'
                          rule: self.matches('^/?([a-zA-Z0-9_=-][a-zA-Z0-9._=-]*(/|$))*$')
                      region:
                        description: Region of the bucket. By default, the service
                          is asked for it.
                        maxLength: 64
                        type: string
                      secretName:
                        description: Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY,
                          and optionally the endpoint's CA in ca.crt.
                        maxLength: 253
                        type: string
                      serverSideEncryption:
                        description: Asks S3 to encrypt each upload, as a bucket's
                          policy may require. Defaults to the bucket's own setting.
                        enum:
                        - AES256
                        - aws:kms
                        type: string
                      serviceAccountName:
                        description: ServiceAccount with a workload identity (IRSA
                          or EKS Pod Identity), instead of keys in a Secret.
                        maxLength: 253
                        type: string
                    required:
                    - bucket
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .kmsKeyID
                      message: 'kmsKeyID needs serverSideEncryption: aws:kms'
                      rule: '!has(self.kmsKeyID) || has(self.serverSideEncryption)
                        && self.serverSideEncryption == ''aws:kms'''
                  volume:
                    description: An existing PVC. It can be lost with the Kubernetes
                      cluster, so prefer S3 in production.
                    properties:
                      claimName:
                        description: Name of the PVC, in the same namespace.
                        maxLength: 253
                        minLength: 1
                        type: string
                      path:
                        description: Directory on the volume. Defaults to its root.
                        maxLength: 256
                        type: string
                        x-kubernetes-validations:
                        - message: a path has only letters, digits, '.', '_', '='
                            and '-' between single slashes, and no part begins with
                            '.'
                          rule: self.matches('^/?([a-zA-Z0-9_=-][a-zA-Z0-9._=-]*(/|$))*$')
                    required:
                    - claimName
                    type: object
                type: object
                x-kubernetes-validations:
                - message: set either s3 or volume
                  rule: has(self.s3) != has(self.volume)
              earlierHistoryRetentionDays:
                description: |-
                  After a restore, deletes each earlier history this many days after its last checkpoint, but not before the current
                  history is retentionDays old and intact. By default, earlier histories are kept.
                format: int32
                maximum: 3660
                minimum: 1
                type: integer
              excludeTopics:
                description: Topics to leave out, such as `*-repartition`.
                items:
                  description: TopicGlob is a topic name in which `*` matches any
                    characters.
                  maxLength: 249
                  type: string
                  x-kubernetes-validations:
                  - message: a topic pattern has only letters, digits, '.', '_', '-'
                      and '*', which matches any characters. It is not a regular expression
                    rule: self.matches('^[a-zA-Z0-9._*-]+$') && !self.matches('(^|[_-])[.][*]')
                maxItems: 100
                type: array
                x-kubernetes-list-type: set
              intervalSeconds:
                description: Seconds between checkpoints, which are the times that
                  can be restored. Defaults to 30.
                format: int32
                maximum: 900
                minimum: 5
                type: integer
              listener:
                description: |-
                  Name of the listener that the workers connect to. Defaults to an internal listener with TLS or SCRAM
                  authentication.
                maxLength: 15
                type: string
              podTemplate:
                description: A partial Pod, merged into each worker as a strategic
                  merge patch. The container is named backup.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              retentionDays:
                description: How many days back a restore can go. The latest checkpoint
                  never expires. Defaults to 7.
                format: int32
                maximum: 366
                minimum: 1
                type: integer
              topics:
                description: |-
                  Topics to copy. A `*` matches any characters. Defaults to all topics, except the internal ones of Kafka and
                  Cruise Control.
                items:
                  description: TopicGlob is a topic name in which `*` matches any
                    characters.
                  maxLength: 249
                  type: string
                  x-kubernetes-validations:
                  - message: a topic pattern has only letters, digits, '.', '_', '-'
                      and '*', which matches any characters. It is not a regular expression
                    rule: self.matches('^[a-zA-Z0-9._*-]+$') && !self.matches('(^|[_-])[.][*]')
                maxItems: 100
                minItems: 1
                type: array
                x-kubernetes-list-type: set
              verification:
                description: |-
                  Adjusts the verification, which is always on. It checks every checksum of new files within minutes, and of all
                  files regularly.
                properties:
                  everyDays:
                    description: |-
                      Days from the start of one verification to the next. The reads are spread over that time. Defaults to half
                      of retentionDays, so that no file expires unread, and to at most 30.
                    format: int32
                    maximum: 366
                    minimum: 1
                    type: integer
                  maxByteRate:
                    description: The most bytes per second to read from the destination.
                      By default, only a copy that is behind slows the reads.
                    maxLength: 20
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: maxByteRate must be a quantity of at least 1Mi per
                        second, such as 20Mi
                      rule: 'type(self) == int ? self >= 1048576 : !self.matches(''[eE][-+0-9]'')
                        && isQuantity(self) && quantity(self).compareTo(quantity(''1Mi''))
                        >= 0'
                type: object
              workers:
                description: Number of Pods that share the partitions. Defaults to
                  1.
                format: int32
                maximum: 32
                minimum: 1
                type: integer
            required:
            - clusterRef
            - destination
            type: object
            x-kubernetes-validations:
            - fieldPath: .workers
              message: 'only one worker can write to a PVC: remove workers, or use
                an S3 destination'
              rule: '!has(self.destination.volume) || self.?workers.orValue(1) ==
                1'
          status:
            default:
              observedGeneration: -1
            description: 'Observed state of the backup. It is safe to delete at any
              time: Koperator rebuilds it.'
            properties:
              conditions:
                description: |-
                  Ready is True while checkpoints are written. Continuous is False if the recoverable window has a gap, and Intact if
                  it has a missing or corrupted file. Intact is Unknown until every file has been read once.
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
              earlierHistories:
                description: |-
                  The backups of the clusters that this one was restored from, in the same destination. They can still be restored,
                  and expire only with spec.earlierHistoryRetentionDays.
                items:
                  description: BackupHistory is the backup of an earlier cluster.
                  properties:
                    expires:
                      description: When it is deleted, if spec.earlierHistoryRetentionDays
                        is set.
                      format: date-time
                      type: string
                    number:
                      description: History 1 is at the root of the destination, and
                        history N in its directory history-N.
                      format: int32
                      type: integer
                    recoverableFrom:
                      description: Time of its oldest checkpoint.
                      format: date-time
                      type: string
                    recoverableUntil:
                      description: Time of its latest checkpoint.
                      format: date-time
                      type: string
                    size:
                      description: Its size, such as 1.5 GiB.
                      maxLength: 20
                      type: string
                    sizeBytes:
                      description: The same size in bytes.
                      format: int64
                      type: integer
                  required:
                  - number
                  - size
                  type: object
                maxItems: 20
                type: array
                x-kubernetes-list-type: atomic
              lastDamage:
                description: When the latest damage in the recoverable window was
                  found.
                format: date-time
                type: string
              lastGap:
                description: When the latest gap in the recoverable window was found.
                format: date-time
                type: string
              lastVerified:
                description: When the verification last finished reading the whole
                  backup.
                format: date-time
                type: string
              observedGeneration:
                description: Generation of the spec that this status describes.
                format: int64
                type: integer
              recoverableFrom:
                description: Time of the oldest checkpoint.
                format: date-time
                type: string
              recoverableUntil:
                description: Time of the latest checkpoint. Later records would be
                  lost in a restore.
                format: date-time
                type: string
              size:
                description: Size of the backup in its destination, such as 1.5 GiB.
                maxLength: 20
                type: string
              sizeBytes:
                description: The same size in bytes.
                format: int64
                type: integer
              topics:
                description: Number of topics in the latest checkpoint.
                format: int32
                type: integer
              unprotectedSince:
                description: |-
                  Time of the restore that filled the cluster. It is set until the first checkpoint, because another disaster would
                  lose the records written since.
                format: date-time
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: metadata.name must have at most 48 characters, because it is part
            of the names of the workers and their KafkaUser
          rule: self.metadata.name.size() <= 48
        - fieldPath: .spec.clusterRef
          message: 'a backup cannot move to another cluster: create another KafkaBackup
            with its own destination'
          rule: self.spec.clusterRef == oldSelf.spec.clusterRef || oldSelf.?status.?conditions.hasValue()
            && oldSelf.status.conditions.exists(c, c.reason == 'ClusterNotFound')
            && !has(oldSelf.status.recoverableUntil)
    served: true
    storage: true
    subresources:
      status: {}
