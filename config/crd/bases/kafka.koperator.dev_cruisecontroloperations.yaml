---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: cruisecontroloperations.kafka.koperator.dev
spec:
  group: kafka.koperator.dev
  names:
    categories:
    - koperator
    kind: CruiseControlOperation
    listKind: CruiseControlOperationList
    plural: cruisecontroloperations
    shortNames:
    - cco
    singular: cruisecontroloperation
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.clusterRef.name
      name: Cluster
      type: string
    - jsonPath: .spec.type
      name: Type
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - description: How much of the work is done
      jsonPath: .status.summary.progress
      name: Progress
      type: string
    - description: Data that has moved, of all that must move
      jsonPath: .status.summary.moved
      name: Moved
      type: string
    - description: Remaining time, at the current speed
      jsonPath: .status.summary.eta
      name: ETA
      type: string
    - jsonPath: .status.task.attempt
      name: Attempt
      type: integer
    - jsonPath: .status.engine
      name: Engine
      type: string
    - description: What it is waiting for, or its result
      jsonPath: .status.summary.message
      name: Message
      priority: 1
      type: string
    - description: Id of the task in Cruise Control
      jsonPath: .status.task.userTaskID
      name: Task
      priority: 1
      type: string
    - description: Limit in bytes per second for each broker
      jsonPath: .spec.replicationThrottle
      name: Throttle
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: |-
          CruiseControlOperation is a partition reassignment or leadership change, run by the built-in engine or Cruise
          Control.

          Koperator creates operations when brokers or volumes are added or removed, and you can create your own. To cancel
          one, set spec.cancel or delete it. Koperator never deletes a broker or volume based on an operation's result: it
          asks Kafka whether any replicas remain.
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
              The operation to run. Only replicationThrottle, concurrency, approval, approvedProposal, maxDataToMove, cancel
              and ttlSecondsAfterFinished can change after creation.
            properties:
              approval:
                default: Automatic
                description: |-
                  Automatic (default), or Manual: no data moves until a user reviews status.proposal and copies its hash to
                  approvedProposal.
                enum:
                - Automatic
                - Manual
                type: string
              approvedProposal:
                description: |-
                  Approves the proposal with this hash, from status.proposal.hash. The built-in engine executes that proposal,
                  unless it has become unsafe or grown by more than 10%. Cruise Control recomputes the proposal, and needs a new
                  approval if its data or its movements per broker differ by more than 10%.
                maxLength: 64
                type: string
                x-kubernetes-validations:
                - message: approvedProposal must be the hash from status.proposal.hash
                  rule: self.matches('^[0-9a-f]{64}$')
              brokers:
                description: IDs of the brokers to add, remove or demote.
                items:
                  format: int32
                  maximum: 2147483647
                  minimum: 0
                  type: integer
                maxItems: 1000
                type: array
                x-kubernetes-list-type: set
              cancel:
                default: false
                description: Cancels the operation. Completed reassignments are not
                  rolled back.
                type: boolean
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
              concurrency:
                description: |-
                  Limits on concurrent replica and leader movements. You can change them while data moves. By default, the built-in
                  engine moves 5 large replicas per broker or hundreds of small ones, and Cruise Control follows its own configuration.
                properties:
                  cluster:
                    description: Maximum concurrent replica movements in the cluster.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                  intraBroker:
                    description: Maximum concurrent replica movements between each
                      broker's volumes.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                  leaders:
                    description: Maximum concurrent leader movements in the cluster.
                    format: int32
                    maximum: 100000
                    minimum: 1
                    type: integer
                  leadersPerBroker:
                    description: Maximum concurrent leader movements to or from each
                      broker.
                    format: int32
                    maximum: 100000
                    minimum: 1
                    type: integer
                  perBroker:
                    description: Maximum concurrent replica movements to or from each
                      broker.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                type: object
              destinationBrokers:
                description: |-
                  IDs of the brokers that may receive replicas, for RemoveBrokers and Rebalance. Defaults to all live brokers that
                  are not being removed.
                items:
                  format: int32
                  maximum: 2147483647
                  minimum: 0
                  type: integer
                maxItems: 1000
                type: array
                x-kubernetes-list-type: set
              dryRun:
                default: false
                description: Computes a proposal without moving data.
                type: boolean
              excludedTopics:
                description: |-
                  Regular expression for topics whose replicas must not move unless they are offline. It must match the whole topic
                  name. Cruise Control uses Java syntax, and the built-in engine uses RE2.
                maxLength: 1024
                type: string
                x-kubernetes-validations:
                - message: excludedTopics must be a regular expression of ASCII characters
                    without spaces, like the names of topics
                  rule: self.matches('^[!-~]+$')
                - message: 'excludedTopics is a regular expression, not a list or
                    a glob: write orders|payments for several topics, and orders-.*
                    for a prefix'
                  optionalOldSelf: true
                  rule: '!self.matches(''^[-a-zA-Z0-9._*]*(,[-a-zA-Z0-9._*,]*|-[*])$'')
                    || oldSelf.hasValue() && self == oldSelf.value()'
              goals:
                description: |-
                  Cruise Control goals for this operation, in priority order. Defaults to the KafkaCluster's goals. The built-in
                  engine refuses operations with goals.
                items:
                  description: Goal is the name of a Cruise Control goal, such as
                    DiskCapacityGoal.
                  maxLength: 64
                  type: string
                  x-kubernetes-validations:
                  - message: a goal must be the name of its class without the package,
                      such as RackAwareGoal
                    rule: self.matches('^[A-Z][A-Za-z]*Goal$')
                maxItems: 32
                type: array
                x-kubernetes-list-type: set
              maxDataToMove:
                description: Proposals that move more data than this, such as 500Gi,
                  always require approval.
                maxLength: 20
                type: string
                x-kubernetes-validations:
                - message: maxDataToMove must be a quantity, such as 500Gi
                  rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) && quantity(self).compareTo(quantity(''0''))
                    >= 0'
              replicationThrottle:
                description: |-
                  Bandwidth per broker for copying replicas between brokers or volumes, in bytes per second, such as 50Mi.
                  Koperator adds the moving partitions' own traffic, so that the copies catch up. You can change it while data
                  moves. Defaults to 50Mi for the built-in engine's automatic operations, and otherwise to no limit. That engine
                  slows down further while other replicas fall behind.
                maxLength: 20
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: replicationThrottle must be a quantity of bytes per second,
                    such as 50Mi
                  rule: 'type(self) == int ? self >= 1024 : !self.matches(''[eE][-+0-9]'')
                    && isQuantity(self) && quantity(self).compareTo(quantity(''1Ki''))
                    >= 0'
              topics:
                description: Topics and their new replication factor, for ChangeReplicationFactor.
                properties:
                  names:
                    description: |-
                      Topic names. The * wildcard matches any characters, as in orders-*. Internal topics such as __consumer_offsets
                      match only names that start with __.
                    items:
                      maxLength: 249
                      minLength: 1
                      type: string
                    maxItems: 1000
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - message: the name of a topic contains only letters, digits,
                        '.', '_' and '-', and * for any characters
                      rule: self.all(n, n.matches('^[A-Za-z0-9._*-]+$'))
                  replicationFactor:
                    description: Number of replicas per partition.
                    format: int32
                    maximum: 16
                    minimum: 1
                    type: integer
                required:
                - names
                - replicationFactor
                type: object
              ttlSecondsAfterFinished:
                description: Deletes the operation this many seconds after it finishes,
                  unless it failed. If unset, the operation is kept.
                format: int32
                maximum: 31536000
                minimum: 0
                type: integer
              type:
                description: |-
                  Type of operation. AddBrokers moves replicas from all other brokers to the given ones. RemoveBrokers moves all
                  replicas off the given brokers, and DemoteBrokers only leadership. Rebalance balances replicas and leadership
                  across all brokers. RebalanceDisks balances replicas across each broker's volumes. RemoveDisks moves all replicas
                  off the given volumes, to other volumes of the same broker. FixOfflineReplicas recreates offline replicas on
                  other brokers. ChangeReplicationFactor changes the replication factor of topics.
                enum:
                - AddBrokers
                - RemoveBrokers
                - DemoteBrokers
                - Rebalance
                - RebalanceDisks
                - RemoveDisks
                - FixOfflineReplicas
                - ChangeReplicationFactor
                type: string
              volumes:
                description: Volumes to drain, for RemoveDisks.
                items:
                  description: BrokerVolumes identifies volumes of one broker.
                  properties:
                    broker:
                      description: ID of the broker.
                      format: int32
                      maximum: 2147483647
                      minimum: 0
                      type: integer
                    names:
                      description: Names of the volumes.
                      items:
                        maxLength: 20
                        type: string
                      maxItems: 32
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                  required:
                  - broker
                  - names
                  type: object
                maxItems: 1000
                type: array
                x-kubernetes-list-map-keys:
                - broker
                x-kubernetes-list-type: map
            required:
            - clusterRef
            - type
            type: object
            x-kubernetes-validations:
            - fieldPath: .brokers
              message: AddBrokers, RemoveBrokers and DemoteBrokers need at least one
                id in brokers; other types have no brokers
              rule: (self.type in ['AddBrokers', 'RemoveBrokers', 'DemoteBrokers'])
                == (self.?brokers.orValue([]).size() > 0)
            - fieldPath: .volumes
              message: RemoveDisks needs at least one entry in volumes; other types
                have no volumes
              rule: (self.type == 'RemoveDisks') == (self.?volumes.orValue([]).size()
                > 0)
            - fieldPath: .topics
              message: ChangeReplicationFactor needs topics; other types have no topics
              rule: (self.type == 'ChangeReplicationFactor') == has(self.topics)
            - fieldPath: .goals
              message: 'DemoteBrokers, RebalanceDisks and RemoveDisks have goals of
                their own: remove goals'
              rule: '!has(self.goals) || !(self.type in [''DemoteBrokers'', ''RebalanceDisks'',
                ''RemoveDisks''])'
            - fieldPath: .excludedTopics
              message: 'DemoteBrokers and RemoveDisks affect all topics: remove excludedTopics'
              rule: '!has(self.excludedTopics) || !(self.type in [''DemoteBrokers'',
                ''RemoveDisks''])'
            - fieldPath: .destinationBrokers
              message: 'only RemoveBrokers and Rebalance take destinationBrokers:
                remove them'
              rule: '!has(self.destinationBrokers) || self.type in [''RemoveBrokers'',
                ''Rebalance'']'
            - fieldPath: .destinationBrokers
              message: 'a broker that is removed cannot receive replicas: leave it
                out of destinationBrokers'
              rule: '!has(self.destinationBrokers) || !has(self.brokers) || size(self.brokers
                + self.destinationBrokers) == size(self.brokers) + size(self.destinationBrokers)'
            - fieldPath: .concurrency
              message: 'Cruise Control chooses the concurrency of RemoveDisks itself:
                remove concurrency'
              rule: self.type != 'RemoveDisks' || !has(self.concurrency)
            - fieldPath: .replicationThrottle
              message: 'DemoteBrokers copies no data: remove replicationThrottle'
              rule: '!has(self.replicationThrottle) || self.type != ''DemoteBrokers'''
            - message: 'only replicationThrottle, concurrency, approval, approvedProposal,
                maxDataToMove, cancel and ttlSecondsAfterFinished can change: cancel
                this operation and create another one'
              rule: self.clusterRef == oldSelf.clusterRef && self.type == oldSelf.type
                && self.dryRun == oldSelf.dryRun && has(self.brokers) == has(oldSelf.brokers)
                && (!has(self.brokers) || self.brokers == oldSelf.brokers) && has(self.volumes)
                == has(oldSelf.volumes) && (!has(self.volumes) || self.volumes ==
                oldSelf.volumes) && has(self.topics) == has(oldSelf.topics) && (!has(self.topics)
                || self.topics == oldSelf.topics) && has(self.goals) == has(oldSelf.goals)
                && (!has(self.goals) || self.goals == oldSelf.goals) && has(self.excludedTopics)
                == has(oldSelf.excludedTopics) && (!has(self.excludedTopics) || self.excludedTopics
                == oldSelf.excludedTopics) && has(self.destinationBrokers) == has(oldSelf.destinationBrokers)
                && (!has(self.destinationBrokers) || self.destinationBrokers == oldSelf.destinationBrokers)
          status:
            description: The progress of the operation.
            properties:
              changedAt:
                description: When the cluster last changed. Cruise Control must observe
                  the change before it computes a proposal.
                format: date-time
                type: string
              completionTime:
                description: When the operation finished.
                format: date-time
                type: string
              conditions:
                description: Detailed state of the operation. Complete or Failed becomes
                  True when it finishes.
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
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              engine:
                description: 'The engine that runs the operation: BuiltIn or CruiseControl.
                  It does not change during an attempt.'
                maxLength: 32
                type: string
              history:
                description: The most recent attempts.
                items:
                  description: OperationAttempt is a finished attempt.
                  properties:
                    attempt:
                      description: Attempt number, starting at 1.
                      format: int32
                      type: integer
                    end:
                      description: When the attempt ended.
                      format: date-time
                      type: string
                    errorClass:
                      description: Category of the failure.
                      maxLength: 64
                      type: string
                    message:
                      description: Error message from Cruise Control.
                      maxLength: 1024
                      type: string
                    outcome:
                      description: |-
                        Result: Completed, NothingToDo, Incomplete, Stopped, Failed, TaskLost or
                        Restarted.
                      maxLength: 32
                      type: string
                    start:
                      description: When the attempt started.
                      format: date-time
                      type: string
                    userTaskID:
                      description: ID of the Cruise Control task.
                      maxLength: 64
                      type: string
                  required:
                  - attempt
                  type: object
                maxItems: 5
                type: array
                x-kubernetes-list-type: atomic
              leftovers:
                description: What the operation still has to clean up in Kafka and
                  Cruise Control.
                properties:
                  message:
                    description: What cannot be cleaned up, and why.
                    maxLength: 1024
                    type: string
                  reassignments:
                    description: Number of partitions that Kafka is still reassigning.
                    format: int32
                    type: integer
                  recentlyRemoved:
                    description: Whether Cruise Control still treats the brokers as
                      removed.
                    type: boolean
                  throttles:
                    description: Number of throttle properties still set in Kafka.
                    format: int32
                    type: integer
                type: object
              observedGeneration:
                description: Generation of the spec that this status describes.
                format: int64
                type: integer
              phase:
                description: |-
                  Pending, Queued, WaitingForMonitor, Settling, Proposing, AwaitingApproval,
                  Submitting, Executing, Stopping, Recovering, Cleaning, Verifying,
                  BackingOff, Succeeded, ProposalOnly, Cancelled or Failed.
                maxLength: 32
                type: string
              progress:
                description: How much data has moved.
                properties:
                  dataMoved:
                    description: Data moved, in bytes.
                    format: int64
                    type: integer
                  dataTotal:
                    description: Total data to move, in bytes. It follows the partitions'
                      current sizes.
                    format: int64
                    type: integer
                  etaSeconds:
                    description: Estimated seconds remaining at the current rate.
                      Absent if unknown.
                    format: int64
                    type: integer
                  lastAdvance:
                    description: When the operation last made progress.
                    format: date-time
                    type: string
                  leadersFinished:
                    description: Number of leaders moved.
                    format: int32
                    type: integer
                  leadersTotal:
                    description: Total number of leaders to move.
                    format: int32
                    type: integer
                  partitionsFinished:
                    description: Number of partitions moved.
                    format: int32
                    type: integer
                  partitionsInProgress:
                    description: Number of partitions currently moving.
                    format: int32
                    type: integer
                  partitionsTotal:
                    description: Total number of partitions to move.
                    format: int32
                    type: integer
                  percent:
                    description: Percentage complete across all phases. It reaches
                      100 when Kafka confirms the result.
                    format: int32
                    type: integer
                  phase:
                    description: |-
                      What the engine is doing: Planning, InterBroker, IntraBroker or
                      Leadership.
                    maxLength: 32
                    type: string
                  rate:
                    description: Rate at which the new replicas catch up, in bytes
                      per second.
                    format: int64
                    type: integer
                required:
                - percent
                type: object
              proposal:
                description: The movements that the engine proposes.
                properties:
                  balancednessAfter:
                    description: Expected balancedness score after the operation,
                      from 0 to 100.
                    maxLength: 16
                    type: string
                  balancednessBefore:
                    description: Balancedness score before the operation, from 0 to
                      100.
                    maxLength: 16
                    type: string
                  brokers:
                    description: Each broker's load before and after the operation.
                      Only the built-in engine reports it.
                    items:
                      description: BrokerLoadChange is the effect of a proposal on
                        one broker.
                      properties:
                        after:
                          description: Expected load after the operation.
                          properties:
                            bytes:
                              description: Size of its replicas, in bytes.
                              format: int64
                              type: integer
                            bytesInPerSecond:
                              description: Bytes per second that it receives from
                                producers and from other leaders.
                              format: int64
                              type: integer
                            bytesOutPerSecond:
                              description: Bytes per second that it sends to consumer
                                groups and followers.
                              format: int64
                              type: integer
                            leaders:
                              description: Number of partitions that it leads.
                              format: int32
                              type: integer
                            replicas:
                              description: Number of replicas.
                              format: int32
                              type: integer
                          required:
                          - bytes
                          - leaders
                          - replicas
                          type: object
                        before:
                          description: Load when the proposal was computed.
                          properties:
                            bytes:
                              description: Size of its replicas, in bytes.
                              format: int64
                              type: integer
                            bytesInPerSecond:
                              description: Bytes per second that it receives from
                                producers and from other leaders.
                              format: int64
                              type: integer
                            bytesOutPerSecond:
                              description: Bytes per second that it sends to consumer
                                groups and followers.
                              format: int64
                              type: integer
                            leaders:
                              description: Number of partitions that it leads.
                              format: int32
                              type: integer
                            replicas:
                              description: Number of replicas.
                              format: int32
                              type: integer
                          required:
                          - bytes
                          - leaders
                          - replicas
                          type: object
                        id:
                          description: Broker ID.
                          format: int32
                          type: integer
                      required:
                      - after
                      - before
                      - id
                      type: object
                    maxItems: 1000
                    type: array
                    x-kubernetes-list-type: atomic
                  computedAt:
                    description: When the proposal was computed.
                    format: date-time
                    type: string
                  dataToMove:
                    description: Data to move between brokers, in bytes.
                    format: int64
                    type: integer
                  hash:
                    description: Hash of the proposal. Copy it to spec.approvedProposal
                      to approve it.
                    maxLength: 64
                    type: string
                  intraBrokerDataToMove:
                    description: Data to move between volumes of the same broker,
                      in bytes.
                    format: int64
                    type: integer
                  intraBrokerReplicaMovements:
                    description: Number of replicas to move between volumes of the
                      same broker.
                    format: int32
                    type: integer
                  leaderMovements:
                    description: Number of partitions whose leader changes. Cruise
                      Control counts only those whose replicas stay on their brokers.
                    format: int32
                    type: integer
                  provisionRecommendation:
                    description: Number of brokers that Cruise Control recommends,
                      and why.
                    maxLength: 1024
                    type: string
                  provisionStatus:
                    description: Whether Cruise Control considers the cluster right-sized,
                      under-provisioned or over-provisioned.
                    maxLength: 64
                    type: string
                  replicaMovements:
                    description: Number of partitions with replicas to move between
                      brokers.
                    format: int32
                    type: integer
                  report:
                    description: Name of the ConfigMap that lists every movement.
                    maxLength: 253
                    type: string
                  violatedGoals:
                    description: Goals that the proposal does not meet.
                    items:
                      maxLength: 128
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                required:
                - computedAt
                - hash
                type: object
              restarts:
                description: Number of retries after Cruise Control restarts.
                format: int32
                type: integer
              retries:
                description: Number of retries after failures.
                format: int32
                type: integer
              retryAt:
                description: When the next attempt starts.
                format: date-time
                type: string
              startTime:
                description: When the operation started.
                format: date-time
                type: string
              summary:
                description: One-line summary for `kubectl get`.
                properties:
                  eta:
                    description: Estimated time remaining, such as 12m.
                    maxLength: 32
                    type: string
                  message:
                    description: What the operation is waiting for, or its result.
                    maxLength: 1024
                    type: string
                  moved:
                    description: Data moved out of the total, such as 5.0/17.8 GiB.
                    maxLength: 64
                    type: string
                  progress:
                    description: Percentage complete, such as 42%.
                    maxLength: 16
                    type: string
                type: object
              task:
                description: The current or most recent attempt.
                properties:
                  attempt:
                    description: Attempt number, starting at 1.
                    format: int32
                    type: integer
                  completedSeenAt:
                    description: When Cruise Control first reported the task as complete.
                      Koperator waits for a second report.
                    format: date-time
                    type: string
                  correlationID:
                    description: The reason string that Koperator sends with the request
                      and later uses to find the task.
                    maxLength: 64
                    type: string
                  errorClass:
                    description: Category of the failure.
                    maxLength: 64
                    type: string
                  errorMessage:
                    description: Error message from Cruise Control.
                    maxLength: 4096
                    type: string
                  executedProposal:
                    description: Hash of the proposal that Cruise Control is executing.
                    maxLength: 64
                    type: string
                  executingSince:
                    description: When data started moving.
                    format: date-time
                    type: string
                  includeRecentlyRemoved:
                    description: Whether recently removed brokers may receive replicas,
                      because Cruise Control found no proposal without them.
                    type: boolean
                  instance:
                    description: The Cruise Control process that received the request,
                      as in the KafkaCluster's status.cruiseControl.instance.
                    maxLength: 253
                    type: string
                  intentAt:
                    description: When Koperator decided to send the request.
                    format: date-time
                    type: string
                  outcome:
                    description: |-
                      Result of the attempt: Completed, NothingToDo, Incomplete, Stopped, Failed, TaskLost or Restarted. Empty until
                      the attempt ends.
                    maxLength: 32
                    type: string
                  proposal:
                    description: Proposal number within the attempt, starting at 1.
                    format: int32
                    type: integer
                  proposalTaskID:
                    description: ID of the Cruise Control task that is computing the
                      proposal, if any.
                    maxLength: 64
                    type: string
                  proposingSince:
                    description: When Cruise Control started computing the proposal.
                    format: date-time
                    type: string
                  stopAskedAt:
                    description: When Koperator last asked Cruise Control to stop.
                    format: date-time
                    type: string
                  stopReason:
                    description: Why the attempt was stopped, such as Cancelled, Interrupted
                      or Deadline.
                    maxLength: 32
                    type: string
                  submittedAt:
                    description: When Koperator sent the request.
                    format: date-time
                    type: string
                  userTaskID:
                    description: ID of the Cruise Control task that moves the data.
                    maxLength: 64
                    type: string
                required:
                - attempt
                type: object
              throttle:
                description: The replication throttle currently set in Kafka.
                properties:
                  rate:
                    description: Limit per broker, in bytes per second, not counting
                      the moving partitions' own traffic.
                    format: int64
                    type: integer
                  topics:
                    description: Number of throttled topics.
                    format: int32
                    type: integer
                required:
                - rate
                type: object
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: metadata.name must not be broker-manager, because status.disruption.holder
            of the KafkaCluster could mean either
          rule: self.metadata.name != 'broker-manager'
    served: true
    storage: true
    subresources:
      status: {}
