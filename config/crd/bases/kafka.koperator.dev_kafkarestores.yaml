---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: kafkarestores.kafka.koperator.dev
spec:
  group: kafka.koperator.dev
  names:
    categories:
    - koperator
    kind: KafkaRestore
    listKind: KafkaRestoreList
    plural: kafkarestores
    shortNames:
    - kopr
    singular: kafkarestore
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.clusterRef.name
      name: Cluster
      type: string
    - jsonPath: .spec.topic
      name: Topic
      priority: 1
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.progress
      name: Progress
      type: string
    - jsonPath: .status.eta
      name: ETA
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: |-
          KafkaRestore restores a backup into an empty cluster, or some topics into a running cluster. It never overwrites
          records.

          A whole cluster's KafkaRestore can stay in Git: it leaves a cluster with records alone, and fills a new one before
          any client is admitted. Deleting an unfinished KafkaRestore abandons it.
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
            description: |-
              What to restore, and where to. Changing it before any record is installed makes a new plan, while clients stay
              denied. Changing it after the restore has ended runs it again.
            properties:
              allowEmpty:
                description: |-
                  Lets the cluster start empty if the destination has no records, as on the first deployment. Remove it afterwards,
                  because a mistyped prefix looks the same.
                type: boolean
              approvedPlan:
                description: Set it to status.plan.id to approve that plan.
                maxLength: 32
                type: string
              clusterRef:
                description: The KafkaCluster to restore into, in the same namespace.
                  Immutable once the restore has reached it.
                properties:
                  name:
                    description: Name of the KafkaCluster.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              excludeTopics:
                description: Topics to restore the cluster without, for example because
                  their copy is damaged.
                items:
                  description: RestoredTopic is the name of one topic in Kafka.
                  maxLength: 249
                  type: string
                  x-kubernetes-validations:
                  - message: name one topic, with only letters, digits, '.', '_' and
                      '-'
                    rule: self.matches('^[a-zA-Z0-9._-]+$')
                maxItems: 1000
                type: array
                x-kubernetes-list-type: set
              from:
                description: Where the backup is.
                properties:
                  backupName:
                    description: A KafkaBackup in the same namespace. Only its destination
                      and podTemplate are used, so it need not be ready.
                    maxLength: 48
                    minLength: 1
                    type: string
                  destination:
                    description: The backup's destination, as in a KafkaBackup.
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
                            description: ID or ARN of the key for aws:kms. Defaults
                              to the key that AWS manages for S3.
                            maxLength: 2048
                            type: string
                          prefix:
                            description: Path in the bucket, such as kafka/orders.
                              Defaults to its root.
                            maxLength: 256
                            type: string
                            x-kubernetes-validations:
                            - message: a path has only letters, digits, '.', '_',
                                '=' and '-' between single slashes, and no part begins
                                with '.'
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
                            description: Directory on the volume. Defaults to its
                              root.
                            maxLength: 256
                            type: string
                            x-kubernetes-validations:
                            - message: a path has only letters, digits, '.', '_',
                                '=' and '-' between single slashes, and no part begins
                                with '.'
                              rule: self.matches('^/?([a-zA-Z0-9_=-][a-zA-Z0-9._=-]*(/|$))*$')
                        required:
                        - claimName
                        type: object
                    type: object
                    x-kubernetes-validations:
                    - message: set either s3 or volume
                      rule: has(self.s3) != has(self.volume)
                type: object
                x-kubernetes-validations:
                - message: set either backupName or destination
                  rule: has(self.backupName) != has(self.destination)
              image:
                description: The broker-manager image for the Pods that read the backup.
                  Defaults to the installed one.
                maxLength: 512
                type: string
              into:
                description: |-
                  Name of the new or empty topic that `topic` is restored into. Defaults to the same name. Under another name, no
                  group is restored.
                maxLength: 249
                type: string
                x-kubernetes-validations:
                - message: name one topic, with only letters, digits, '.', '_' and
                    '-'
                  rule: self.matches('^[a-zA-Z0-9._-]+$')
              maxCheckpointAgeMinutes:
                description: |-
                  Waits for approvedPlan if the checkpoint is older than this, for example because the backup had been failing
                  before the disaster. By default, a restore without a time waits if the checkpoint is older than an hour, or if the
                  backup shows that it had stalled.
                format: int32
                maximum: 527040
                minimum: 1
                type: integer
              once:
                description: |-
                  Makes a whole cluster's restore a one-time request, as a topic's always is. It then admits clients until its plan
                  is approved, fails if the cluster has records, and does not run again if the cluster loses its data.
                type: boolean
              podTemplate:
                description: |-
                  A partial Pod, merged into the restore's Pods as a strategic merge patch. The container is named backup. Defaults
                  to the KafkaBackup's podTemplate.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              requireApproval:
                description: Waits until approvedPlan names the plan in the status.
                type: boolean
              time:
                description: |-
                  Restores the last checkpoint at or before this time, such as 2027-03-01T14:05:00Z. Defaults to the latest, and for a
                  deleted topic to the last one that has it.
                maxLength: 40
                type: string
                x-kubernetes-validations:
                - message: time must be a date and time with its zone, such as 2027-03-01T14:05:00Z
                    or 2027-03-01T15:05:00+01:00
                  rule: self.matches('^2[0-9]{3}-(0[1-9]|1[0-2])-(0[1-9]|[12][0-9]|3[01])T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9]([.][0-9]+)?(Z|[-+][0-9]{2}:[0-9]{2})$')
              topic:
                description: Like topics, for one topic.
                maxLength: 249
                type: string
                x-kubernetes-validations:
                - message: name one topic, with only letters, digits, '.', '_' and
                    '-'
                  rule: self.matches('^[a-zA-Z0-9._-]+$')
              topics:
                description: |-
                  Restores only these topics, by producing their committed records. The records get new offsets, and their groups
                  resume at the same record. The restore waits until those groups have no members.
                items:
                  description: RestoredTopic is the name of one topic in Kafka.
                  maxLength: 249
                  type: string
                  x-kubernetes-validations:
                  - message: name one topic, with only letters, digits, '.', '_' and
                      '-'
                    rule: self.matches('^[a-zA-Z0-9._-]+$')
                maxItems: 100
                minItems: 1
                type: array
                x-kubernetes-list-type: set
            required:
            - clusterRef
            - from
            type: object
            x-kubernetes-validations:
            - fieldPath: .into
              message: into needs topic
              rule: has(self.topic) || !has(self.into)
            - fieldPath: .topic
              message: 'excludeTopics and allowEmpty apply only to a whole cluster:
                remove them, or topic'
              rule: '!has(self.topic) && !has(self.topics) || !has(self.excludeTopics)
                && !self.?allowEmpty.orValue(false)'
            - fieldPath: .topics
              message: set either topic or topics
              rule: '!has(self.topic) || !has(self.topics)'
            - fieldPath: .topic
              message: 'a restore cannot change between one topic and the whole cluster:
                create another KafkaRestore'
              rule: (has(self.topic) || has(self.topics)) == (has(oldSelf.topic) ||
                has(oldSelf.topics))
          status:
            default:
              observedGeneration: -1
            description: The plan and the progress of the restore.
            properties:
              conditions:
                description: |-
                  Ready is Unknown while the restore runs, False while it needs help or cannot read its backup, and True once it has
                  succeeded or was skipped. Prepared says whether it would restore the latest checkpoint after a disaster.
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
              eta:
                description: Estimated time remaining, such as 12m.
                maxLength: 32
                type: string
              observedCluster:
                description: |-
                  Identifies the cluster that the restore has checked for records. A cluster that is created again or starts over
                  gets no ACLs until it is checked too.
                maxLength: 32
                type: string
              observedGeneration:
                description: Generation of the spec that this status describes.
                format: int64
                type: integer
              phase:
                description: Skipped means that there was nothing to do. Failed means
                  that no record was restored. Any other problem is retried.
                enum:
                - Pending
                - Planning
                - AwaitingApproval
                - Restoring
                - Abandoning
                - Succeeded
                - Skipped
                - Failed
                type: string
              plan:
                description: What the restore does.
                properties:
                  checkpoint:
                    description: Time of the checkpoint that is restored.
                    format: date-time
                    type: string
                  description:
                    description: The topics and their size, and what clients must
                      do.
                    maxLength: 32768
                    type: string
                  id:
                    description: The value for spec.approvedPlan.
                    maxLength: 32
                    type: string
                required:
                - checkpoint
                - description
                - id
                type: object
              progress:
                description: Share of the records that are copied, such as 42%.
                maxLength: 8
                type: string
              source:
                description: What a whole cluster's restore has found in its backup
                  while it waits for a disaster. It looks every hour.
                properties:
                  checked:
                    description: When it was read.
                    format: date-time
                    type: string
                  latestCheckpoint:
                    description: Time of its latest checkpoint.
                    format: date-time
                    type: string
                  location:
                    description: The destination that was read, such as s3://kafka-backups/orders.
                    maxLength: 520
                    type: string
                required:
                - checked
                - location
                type: object
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - fieldPath: .spec.clusterRef
          message: 'a restore cannot move to another cluster: create another KafkaRestore'
          rule: self.spec.clusterRef == oldSelf.spec.clusterRef || oldSelf.?status.?conditions.hasValue()
            && oldSelf.status.conditions.exists(c, c.reason == 'ClusterNotFound')
    served: true
    storage: true
    subresources:
      status: {}
