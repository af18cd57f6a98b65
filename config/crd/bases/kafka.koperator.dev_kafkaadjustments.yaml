---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: kafkaadjustments.kafka.koperator.dev
spec:
  group: kafka.koperator.dev
  names:
    categories:
    - koperator
    kind: KafkaAdjustment
    listKind: KafkaAdjustmentList
    plural: kafkaadjustments
    shortNames:
    - ka
    singular: kafkaadjustment
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.clusterRef.name
      name: Cluster
      priority: 1
      type: string
    - jsonPath: .status.change
      name: Change
      type: string
    - jsonPath: .spec.cause.alert
      name: Alert
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - description: What it is waiting for, or its result
      jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      type: string
    - description: What the alert said
      jsonPath: .spec.cause.summary
      name: Summary
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: |-
          KafkaAdjustment is a single change that overlays a KafkaCluster's spec. An alert or a user creates it.

          The spec itself is not modified, so GitOps tools see no drift. If you delete an adjustment, the broker or volume
          that it added is drained and removed. An expanded volume keeps its size, and a stopped node starts again.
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
            description: The change and its cause. Only the approved field can change
              after creation.
            properties:
              addNode:
                description: Adds a broker.
                properties:
                  count:
                    description: Number of brokers to add, with consecutive IDs starting
                      at node. Defaults to 1.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  group:
                    description: Node group that the broker joins. It must be a broker-only
                      group.
                    maxLength: 40
                    type: string
                  node:
                    description: ID of the new broker.
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                required:
                - group
                - node
                type: object
              addVolume:
                description: Adds a volume to one broker, which restarts the broker.
                properties:
                  name:
                    description: Name of the volume.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: the name of a volume must contain only lower-case letters
                        and digits, such as a
                      rule: self.matches('^[a-z0-9]+$')
                  node:
                    description: ID of the node.
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  size:
                    description: Size of the volume, such as 750Gi.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: 'must be a number of bytes with a unit, such as 100Gi,
                        and at least 1Mi: the unit m means thousandths of a byte'
                      optionalOldSelf: true
                      rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) &&
                        (quantity(self).compareTo(quantity(''1Mi'')) >= 0 || oldSelf.hasValue()
                        && self == oldSelf.value())'
                  storageClassName:
                    description: StorageClass of the volume. Defaults to the Kubernetes
                      cluster's default StorageClass.
                    maxLength: 253
                    type: string
                required:
                - name
                - node
                - size
                type: object
              approved:
                description: |-
                  The change takes effect only when this is true. Koperator approves alert-driven changes within the limits in the
                  KafkaCluster's spec.alerts. You can approve any adjustment, regardless of those limits.
                type: boolean
              cause:
                description: The alert that requested the change.
                properties:
                  alert:
                    description: Name of the alert.
                    maxLength: 256
                    type: string
                  command:
                    description: The alert's command annotation.
                    maxLength: 40
                    type: string
                  fingerprint:
                    description: Hash of the alert's labels, as shown by Alertmanager.
                    maxLength: 16
                    type: string
                  labels:
                    additionalProperties:
                      description: AlertLabel is the value of an alert label.
                      maxLength: 256
                      type: string
                    description: The alert's labels.
                    maxProperties: 64
                    type: object
                  startsAt:
                    description: When the alert started firing.
                    format: date-time
                    type: string
                    x-kubernetes-validations:
                    - message: must be a time such as 2027-01-12T09:30:00Z
                      rule: self >= timestamp('1970-01-01T00:00:00Z')
                  summary:
                    description: The alert's summary annotation, or else its description.
                    maxLength: 256
                    type: string
                required:
                - command
                - startsAt
                type: object
              clusterRef:
                description: The target KafkaCluster, in the same namespace.
                properties:
                  name:
                    description: Name of the KafkaCluster.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              growVolume:
                description: Expands a volume of one node. If the spec or another
                  adjustment sets a larger size, that size wins.
                properties:
                  name:
                    description: Name of the volume.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: the name of a volume must contain only lower-case letters
                        and digits, such as a
                      rule: self.matches('^[a-z0-9]+$')
                  node:
                    description: ID of the node.
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  size:
                    description: Size of the volume, such as 750Gi.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: 'must be a number of bytes with a unit, such as 100Gi,
                        and at least 1Mi: the unit m means thousandths of a byte'
                      optionalOldSelf: true
                      rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) &&
                        (quantity(self).compareTo(quantity(''1Mi'')) >= 0 || oldSelf.hasValue()
                        && self == oldSelf.value())'
                required:
                - name
                - node
                - size
                type: object
              rebalance:
                description: 'Rebalances the cluster once. Set it to `rebalance: {}`.'
                type: object
              removeNode:
                description: Drains a broker, then removes it.
                properties:
                  node:
                    description: ID of the broker. It must not also be a controller.
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                required:
                - node
                type: object
              resources:
                description: |-
                  Increases one node's CPU or memory requests without a restart. Limits increase by the same amount. The heap size
                  does not change, so Kafka uses the extra memory as page cache.
                properties:
                  cpu:
                    description: CPU request, such as 4 or 1500m.
                    maxLength: 20
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be a number of cores, such as 4 or 1500m
                      rule: 'type(self) == int ? self > 0 : self.matches(''^[1-9][0-9]*m?$'')'
                  memory:
                    description: Memory request, such as 16Gi.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: 'must be a number of bytes with a unit, such as 100Gi,
                        and at least 1Mi: the unit m means thousandths of a byte'
                      optionalOldSelf: true
                      rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) &&
                        (quantity(self).compareTo(quantity(''1Mi'')) >= 0 || oldSelf.hasValue()
                        && self == oldSelf.value())'
                  node:
                    description: ID of the node.
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                required:
                - node
                type: object
                x-kubernetes-validations:
                - message: resources needs cpu, memory or both
                  rule: has(self.cpu) || has(self.memory)
              run:
                description: Name of an entry in the KafkaCluster's spec.alerts.actions.
                  Its operation or Job runs once.
                maxLength: 40
                minLength: 1
                type: string
              stop:
                description: |-
                  Stops nodes together, and keeps their volumes and replicas. They wait while a partition would fall below
                  min.insync.replicas, or the quorum would lose its majority. To start them, delete the adjustment.
                properties:
                  allowUnprotectedPartitions:
                    description: Accepts that partitions with no more replicas than
                      min.insync.replicas are unavailable until the nodes start again.
                    type: boolean
                  duration:
                    description: Starts the nodes again this long after the adjustment
                      took effect, such as 2h. By default they stay stopped.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: must be a duration of at least 1m, such as 2h
                      rule: self.matches('^([0-9]{1,5}(s|m|h))+$') && duration(self)
                        >= duration('1m')
                  nodes:
                    description: IDs of the nodes. Defaults to the brokers that are
                      in the rack when the adjustment takes effect.
                    items:
                      format: int32
                      maximum: 2147483647
                      minimum: 0
                      type: integer
                    maxItems: 1000
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  rack:
                    description: A rack, as in the KafkaCluster's status.nodes. It
                      selects nothing if nodes is set.
                    maxLength: 253
                    minLength: 1
                    type: string
                type: object
                x-kubernetes-validations:
                - message: stop needs nodes or a rack
                  rule: has(self.nodes) || has(self.rack)
                - message: 'a stop cannot change: create another adjustment'
                  rule: has(self.rack) == has(oldSelf.rack) && (!has(self.rack) ||
                    self.rack == oldSelf.rack) && has(self.duration) == has(oldSelf.duration)
                    && (!has(self.duration) || duration(self.duration) == duration(oldSelf.duration))
                    && self.?allowUnprotectedPartitions.orValue(false) == oldSelf.?allowUnprotectedPartitions.orValue(false)
                    && (!has(oldSelf.nodes) || has(self.nodes) && self.nodes == oldSelf.nodes)
            required:
            - clusterRef
            type: object
            x-kubernetes-validations:
            - message: 'an adjustment is one change: set exactly one of growVolume,
                addVolume, addNode, removeNode, resources, rebalance, run and stop'
              rule: '[has(self.growVolume), has(self.addVolume), has(self.addNode),
                has(self.removeNode), has(self.resources), has(self.rebalance), has(self.run),
                has(self.stop)].exists_one(is, is)'
            - message: 'only approved can change: create another adjustment'
              rule: self.clusterRef == oldSelf.clusterRef && has(self.growVolume)
                == has(oldSelf.growVolume) && (!has(self.growVolume) || self.growVolume
                == oldSelf.growVolume) && has(self.addVolume) == has(oldSelf.addVolume)
                && (!has(self.addVolume) || self.addVolume == oldSelf.addVolume) &&
                has(self.addNode) == has(oldSelf.addNode) && (!has(self.addNode) ||
                self.addNode == oldSelf.addNode) && has(self.removeNode) == has(oldSelf.removeNode)
                && (!has(self.removeNode) || self.removeNode == oldSelf.removeNode)
                && has(self.resources) == has(oldSelf.resources) && (!has(self.resources)
                || self.resources == oldSelf.resources) && has(self.rebalance) ==
                has(oldSelf.rebalance) && (!has(self.rebalance) || self.rebalance
                == oldSelf.rebalance) && has(self.run) == has(oldSelf.run) && (!has(self.run)
                || self.run == oldSelf.run) && has(self.stop) == has(oldSelf.stop)
                && has(self.cause) == has(oldSelf.cause) && (!has(self.cause) || self.cause
                == oldSelf.cause)
            - fieldPath: .approved
              message: 'an approval is final: delete the adjustment to undo it'
              rule: self.?approved.orValue(false) || !oldSelf.?approved.orValue(false)
          status:
            description: Observed state of the adjustment. It is safe to delete at
              any time.
            properties:
              change:
                description: Human-readable description of the change.
                maxLength: 256
                type: string
              conditions:
                description: The Ready condition gives the reason for the phase, and
                  is True once the change is complete.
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
              observedGeneration:
                description: Generation of the spec that this status describes.
                format: int64
                type: integer
              phase:
                description: Proposed, Refused or InEffect, or one of the terminal
                  phases Superseded, Withdrawn, Started and Lifted.
                maxLength: 32
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
