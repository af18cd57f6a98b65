---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: kafkatopics.kafka.koperator.dev
spec:
  group: kafka.koperator.dev
  names:
    categories:
    - koperator
    kind: KafkaTopic
    listKind: KafkaTopicList
    plural: kafkatopics
    shortNames:
    - kt
    - kopt
    singular: kafkatopic
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.partitions
      name: Partitions
      type: integer
    - description: Replicas of each partition
      jsonPath: .status.replicationFactor
      name: Replicas
      type: integer
    - jsonPath: .spec.clusterRef.name
      name: Cluster
      priority: 1
      type: string
    - description: Name of the topic in Kafka
      jsonPath: .status.topicName
      name: Topic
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
          KafkaTopic is a topic in a Kafka cluster.

          Create it in the application's namespace. Deleting it leaves the topic and its data in Kafka, unless
          deletionPolicy is Delete.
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
            description: Desired state of the topic.
            properties:
              adopt:
                description: |-
                  Applies this spec to an existing topic that differs from it. Otherwise, Koperator leaves such a topic unchanged
                  and reports the differences.
                type: boolean
              clusterRef:
                description: The KafkaCluster that the topic belongs to. Immutable
                  once the topic has reached it.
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
                description: |-
                  Topic properties, such as retention.ms. A property that you remove reverts to the cluster's default, unless that
                  would delete more records. Koperator does not touch properties that it has not set.
                maxProperties: 64
                type: object
                x-kubernetes-preserve-unknown-fields: true
              deletionPolicy:
                description: |-
                  What happens to the topic and its data when the KafkaTopic is deleted. Retain (default) keeps them. Delete
                  deletes them once no client uses the topic, and asks for confirmation if that takes over 80 seconds. They are
                  always kept when the namespace or the KafkaCluster is deleted.
                enum:
                - Retain
                - Delete
                type: string
              name:
                description: Name of the topic in Kafka. Defaults to metadata.name.
                  Immutable.
                maxLength: 249
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: the name of a topic has only letters, digits, '.', '_'
                    and '-'
                  rule: self.matches('^[a-zA-Z0-9._-]*$') && !(self in ['.', '..'])
              partitions:
                description: |-
                  Number of partitions. It can increase but not decrease. For a new topic, it defaults to the cluster's
                  num.partitions. A compacted topic gets more only with the annotation kafka.koperator.dev/confirm-partitions.
                format: int32
                maximum: 9000
                minimum: 1
                type: integer
              paused:
                description: Pauses reconciliation of the topic.
                type: boolean
              replicationFactor:
                description: |-
                  Number of replicas per partition. By default, a new topic gets the cluster's default.replication.factor, and more
                  replicas when that rises. An adopted topic keeps its own.
                format: int32
                maximum: 16
                minimum: 1
                type: integer
            required:
            - clusterRef
            type: object
          status:
            default:
              observedGeneration: -1
            description: 'Observed state of the topic. It is safe to delete at any
              time: Koperator rebuilds it.'
            properties:
              conditions:
                description: The Ready condition is True when the topic matches the
                  spec, and has no unconfirmed loss.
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
              desiredReplicationFactor:
                description: |-
                  Target replication factor while a change is in progress. Koperator adds or removes the replicas, through Cruise
                  Control if it is enabled.
                format: int32
                type: integer
              inheritedReplicationFactor:
                description: Replication factor that the topic takes from the cluster.
                  Absent if the spec has one, or the topic keeps its own.
                format: int32
                type: integer
              lostAt:
                description: |-
                  When Koperator found that the topic had been deleted in Kafka. It is set until you confirm the loss or restore
                  the topic.
                format: date-time
                type: string
              managed:
                description: Whether this KafkaTopic created or adopted the topic.
                type: boolean
              managedConfig:
                description: |-
                  Names of the properties that this KafkaTopic has set. It includes those that have left spec.config, but stay
                  because the cluster's default would delete more.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              namespace:
                description: The resource's own namespace. Validation rules cannot
                  read it from the metadata, and need it to recognize defaults.
                maxLength: 63
                type: string
              observedGeneration:
                description: Generation of the spec that this status describes.
                format: int64
                type: integer
              partitions:
                description: Number of partitions in Kafka.
                format: int32
                type: integer
              replicationFactor:
                description: Replication factor in Kafka, or the lowest one if partitions
                  differ.
                format: int32
                type: integer
              topicID:
                description: Kafka's ID of the managed topic. A topic that is deleted
                  and created again gets a new one.
                maxLength: 22
                type: string
              topicName:
                description: Name of the topic in Kafka.
                maxLength: 253
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'a topic''s name has at most 249 characters: set spec.name, or
            choose a shorter metadata.name'
          rule: has(self.spec.name) || self.metadata.name.size() <= 249
        - fieldPath: .spec.name
          message: 'Kafka cannot rename a topic: create another KafkaTopic'
          rule: '(has(self.spec.name) ? self.spec.name : self.metadata.name) == (has(oldSelf.spec.name)
            ? oldSelf.spec.name : self.metadata.name)'
        - fieldPath: .spec.clusterRef
          message: 'a topic cannot move to another cluster: create another KafkaTopic'
          rule: self.spec.clusterRef == oldSelf.spec.clusterRef || self.spec.clusterRef.name
            == oldSelf.spec.clusterRef.name && oldSelf.?status.?__namespace__.hasValue()
            && [self, oldSelf].all(o, !has(o.spec.clusterRef.__namespace__) || o.spec.clusterRef.__namespace__
            == oldSelf.status.__namespace__) || oldSelf.?status.?conditions.hasValue()
            && oldSelf.status.conditions.exists(c, c.reason == 'ClusterNotFound')
            && !has(oldSelf.status.partitions)
    served: true
    storage: true
    subresources:
      status: {}
