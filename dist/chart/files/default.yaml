# Generated from config/default. DO NOT EDIT.
apiVersion: v1
kind: Namespace
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
  name: koperator-system
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/part-of: koperator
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/part-of: koperator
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/part-of: koperator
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/part-of: koperator
  name: kafkaclusters.kafka.koperator.dev
spec:
  group: kafka.koperator.dev
  names:
    categories:
    - koperator
    kind: KafkaCluster
    listKind: KafkaClusterList
    plural: kafkaclusters
    shortNames:
    - kc
    - kopc
    singular: kafkacluster
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - description: Ready and wanted brokers
      jsonPath: .status.summary.brokers
      name: Brokers
      type: string
    - description: Ready and wanted controllers
      jsonPath: .status.summary.controllers
      name: Controllers
      priority: 1
      type: string
    - jsonPath: .status.summary.version
      name: Version
      type: string
    - jsonPath: .status.clusterID
      name: Cluster ID
      priority: 1
      type: string
    - description: Nodes that need a restart, and why
      jsonPath: .status.summary.rollout
      name: Rollout
      priority: 1
      type: string
    - description: Bootstrap address for clients outside the Kubernetes cluster
      jsonPath: .status.externalListeners[0].bootstrap
      name: Bootstrap
      priority: 1
      type: string
    - description: The most urgent problem
      jsonPath: .status.summary.message
      name: Message
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: |-
          KafkaCluster is an Apache Kafka cluster in KRaft mode.

          There is no StatefulSet: each broker and controller has its own Pod, PersistentVolumeClaims (PVCs) and ConfigMap.
          Brokers can therefore have different settings and volumes, and you can remove any of them.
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
            description: Desired state of the cluster. Koperator never modifies it.
            properties:
              adoption:
                description: |-
                  Starts the cluster on the volumes of an existing one, which spec.nodes[].volumes[].existing names.
                  `kubectl koperator adopt` writes both.
                properties:
                  aclsEnforced:
                    description: |-
                      Whether the cluster ran with an authorizer. If false, Koperator creates allow-all ACLs before it enables one: see
                      authorization.removeTransitionRules.
                    type: boolean
                  clusterID:
                    description: cluster.id in the volumes' meta.properties. Required
                      unless Koperator has created the PVCs.
                    maxLength: 64
                    type: string
                    x-kubernetes-validations:
                    - message: 'clusterID must be the value of cluster.id in meta.properties:
                        letters, digits, ''-'' and ''_'''
                      rule: self.matches('^[-_A-Za-z0-9]+$')
                  controllerPort:
                    description: |-
                      Previous port of a dynamic quorum's CONTROLLER listener. Its voters keep their stored addresses, each node's alias
                      and this port, until the adoption is finalized. Leave it out if those are Koperator's addresses already.
                    format: int32
                    maximum: 65535
                    minimum: 1024
                    type: integer
                  finalized:
                    description: |-
                      Gives up the option to return to the previous operator. Koperator then makes the quorum dynamic, and raises
                      metadata.version and the other feature levels. Irreversible.
                    type: boolean
                  quorum:
                    description: |-
                      Static if the cluster's kraft.version is 0, and Dynamic if it is 1. The controllers of a static quorum cannot change
                      until the adoption is finalized.
                    enum:
                    - Static
                    - Dynamic
                    type: string
                required:
                - aclsEnforced
                - quorum
                type: object
                x-kubernetes-validations:
                - fieldPath: .finalized
                  message: a finalized adoption cannot be reopened, because Kafka's
                    metadata may have been upgraded
                  rule: '!oldSelf.?finalized.orValue(false) || self.?finalized.orValue(false)'
                - fieldPath: .controllerPort
                  message: 'a static quorum does not store its addresses: remove controllerPort'
                  rule: '!has(self.controllerPort) || self.quorum == ''Dynamic'''
                - message: 'clusterID, quorum and aclsEnforced describe the previous
                    cluster and cannot change: to correct them before Kafka has started,
                    delete the KafkaCluster under volumeDeletionPolicy Retain and
                    create it again'
                  rule: self.quorum == oldSelf.quorum && (self.aclsEnforced || !oldSelf.aclsEnforced)
                    && (!has(self.clusterID) || !has(oldSelf.clusterID) || self.clusterID
                    == oldSelf.clusterID)
              alerts:
                description: |-
                  Alert-driven autoscaling: what Prometheus alerts may change, and within which limits. Each change is a
                  KafkaAdjustment. If unset, alerts change nothing.
                properties:
                  actions:
                    description: Custom commands for alerts.
                    items:
                      description: AlertAction is a custom command for alerts.
                      properties:
                        adjustment:
                          description: |-
                            A KafkaAdjustment change, such as `resources: {cpu: 8}`. If it names no node, it targets the broker in the
                            alert's brokerId label.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        job:
                          description: |-
                            A Job spec. Its containers receive the alert's labels as environment variables, such as ALERT_BROKERID. Jobs run
                            only in namespaces where you bind the koperator-cruisecontrol-manager-jobs ClusterRole.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        name:
                          description: Name that alerts use in their command annotation.
                          maxLength: 40
                          type: string
                          x-kubernetes-validations:
                          - message: the name of an action must be a word such as
                              demoteBroker, and not that of a built-in command
                            rule: self.matches('^[a-z][a-zA-Z0-9]*$') && !(self in
                              ['upScale', 'downScale', 'resizePvc', 'addPvc', 'resources',
                              'rebalance'])
                        operation:
                          description: |-
                            A CruiseControlOperation spec, without clusterRef. If its type requires brokers and none are listed, it targets
                            the broker in the alert's brokerId label.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: an action needs exactly one of operation, adjustment
                          and job
                        rule: '[has(self.operation), has(self.adjustment), has(self.job)].exists_one(is,
                          is)'
                    maxItems: 32
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  addPvc:
                    description: Lets alerts add volumes to brokers.
                    properties:
                      maxSize:
                        description: Maximum volume size, such as 2Ti.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: 'must be a number of bytes with a unit, such as
                            100Gi, and at least 1Mi: the unit m means thousandths
                            of a byte'
                          optionalOldSelf: true
                          rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                            && (quantity(self).compareTo(quantity(''1Mi'')) >= 0 ||
                            oldSelf.hasValue() && self == oldSelf.value())'
                      maxVolumes:
                        description: Maximum number of volumes per broker.
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                    required:
                    - maxSize
                    - maxVolumes
                    type: object
                  cooldown:
                    description: Minimum time between changes to the same target,
                      such as one volume or the broker count. Defaults to 30m.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: must be a duration of at most 24h, such as 30m
                      rule: self.matches('^([0-9]{1,5}(s|m|h))+$') && duration(self)
                        <= duration('24h')
                  downScale:
                    description: Lets alerts remove brokers.
                    properties:
                      minBrokers:
                        description: Minimum number of brokers in the cluster.
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                    required:
                    - minBrokers
                    type: object
                  maxChangesPerDay:
                    description: Maximum number of adjustments that take effect in
                      any 24 hours. Defaults to 10.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  mode:
                    description: |-
                      Automatic (default) approves every KafkaAdjustment within the limits. Manual requires your approval for each one.
                      DryRun only shows what Automatic would approve.
                    enum:
                    - Automatic
                    - Manual
                    - DryRun
                    type: string
                  rebalance:
                    description: 'Lets alerts start a rebalance. Enable it with `rebalance:
                      {}`.'
                    type: object
                  resizePvc:
                    description: Lets alerts expand volumes.
                    properties:
                      maxSize:
                        description: Maximum volume size, such as 2Ti.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: 'must be a number of bytes with a unit, such as
                            100Gi, and at least 1Mi: the unit m means thousandths
                            of a byte'
                          optionalOldSelf: true
                          rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                            && (quantity(self).compareTo(quantity(''1Mi'')) >= 0 ||
                            oldSelf.hasValue() && self == oldSelf.value())'
                    required:
                    - maxSize
                    type: object
                  resources:
                    description: Lets alerts increase a node's CPU or memory.
                    properties:
                      maxCPU:
                        description: Maximum CPU request of a node, such as 8.
                        maxLength: 20
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: must be a number of cores, such as 4 or 1500m
                          rule: 'type(self) == int ? self > 0 : self.matches(''^[1-9][0-9]*m?$'')'
                      maxMemory:
                        description: Maximum memory request of a node, such as 32Gi.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: 'must be a number of bytes with a unit, such as
                            100Gi, and at least 1Mi: the unit m means thousandths
                            of a byte'
                          optionalOldSelf: true
                          rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                            && (quantity(self).compareTo(quantity(''1Mi'')) >= 0 ||
                            oldSelf.hasValue() && self == oldSelf.value())'
                    type: object
                  stabilizationWindow:
                    description: |-
                      How long all nodes must have been running before alerts may scale or rebalance, because a broker outage makes the
                      other brokers look overloaded for a while. Volume expansion does not wait. Defaults to 10m.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: must be a duration of at most 24h, such as 30m
                      rule: self.matches('^([0-9]{1,5}(s|m|h))+$') && duration(self)
                        <= duration('24h')
                  stopBroker:
                    description: 'Lets alerts stop slow brokers. Enable it with `stopBroker:
                      {}`.'
                    properties:
                      duration:
                        description: Starts the broker again after this time, such
                          as 1h. By default it stays stopped until a user starts it.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: must be a duration of at least 1m, such as 2h
                          rule: self.matches('^([0-9]{1,5}(s|m|h))+$') && duration(self)
                            >= duration('1m')
                      maxBrokers:
                        description: Maximum number of stopped brokers, including
                          those that users have stopped. Defaults to 1.
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                    type: object
                  upScale:
                    description: Lets alerts add brokers.
                    properties:
                      group:
                        description: |-
                          Node group that new brokers join. Defaults to the group in the alert's brokerConfigGroup annotation, or else the
                          first broker-only group.
                        maxLength: 40
                        type: string
                      maxBrokers:
                        description: Maximum number of brokers in the cluster.
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      perRack:
                        description: |-
                          Adds one broker for each rack that the group spans, up to maxBrokers. A single broker relieves only its own rack
                          if every rack holds a replica of each partition. Has no effect without spec.rackAwareness.
                        type: boolean
                    required:
                    - maxBrokers
                    type: object
                type: object
              allowedNamespaces:
                description: |-
                  Multi-tenancy: other namespaces that may create KafkaTopics and KafkaUsers for this cluster, and the name
                  prefixes that they own. The KafkaCluster's own namespace is unrestricted.
                items:
                  description: AllowedNamespaces lets other namespaces use a KafkaCluster.
                  properties:
                    defaultQuotas:
                      description: Quotas for the KafkaUsers and KafkaConnectorSets
                        in these namespaces that do not set their own.
                      properties:
                        consumerByteRate:
                          description: Bytes per second that each user can read, such
                            as 10Mi.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: consumerByteRate must be a quantity of at least
                              1Ki bytes per second, such as 10Mi
                            rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                              && quantity(self).compareTo(quantity(''1Ki'')) >= 0'
                        controllerMutationRate:
                          description: Partitions per second that each user can create
                            or delete, across the cluster.
                          format: int32
                          maximum: 100000
                          minimum: 1
                          type: integer
                        producerByteRate:
                          description: Bytes per second that each user can write,
                            such as 10Mi.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: producerByteRate must be a quantity of at least
                              1Ki bytes per second, such as 10Mi
                            rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                              && quantity(self).compareTo(quantity(''1Ki'')) >= 0'
                        requestPercentage:
                          description: Percentage of broker thread time that each
                            user can consume, where 100 is one thread.
                          format: int32
                          maximum: 100000
                          minimum: 1
                          type: integer
                      type: object
                    maxPartitions:
                      description: |-
                        Maximum total number of partitions for each namespace: those of its KafkaTopics, and of the topics that clients
                        create under its prefixes. Existing topics are not affected. Unlimited by default.
                      format: int32
                      maximum: 1000000
                      minimum: 1
                      type: integer
                    maxQuotas:
                      description: Highest quotas that they can have. A user that
                        asks for more, or has no quota, gets these.
                      properties:
                        consumerByteRate:
                          description: Bytes per second that each user can read, such
                            as 10Mi.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: consumerByteRate must be a quantity of at least
                              1Ki bytes per second, such as 10Mi
                            rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                              && quantity(self).compareTo(quantity(''1Ki'')) >= 0'
                        controllerMutationRate:
                          description: Partitions per second that each user can create
                            or delete, across the cluster.
                          format: int32
                          maximum: 100000
                          minimum: 1
                          type: integer
                        producerByteRate:
                          description: Bytes per second that each user can write,
                            such as 10Mi.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: producerByteRate must be a quantity of at least
                              1Ki bytes per second, such as 10Mi
                            rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                              && quantity(self).compareTo(quantity(''1Ki'')) >= 0'
                        requestPercentage:
                          description: Percentage of broker thread time that each
                            user can consume, where 100 is one thread.
                          format: int32
                          maximum: 100000
                          minimum: 1
                          type: integer
                      type: object
                    maxStorage:
                      description: |-
                        Storage budget for all replicas of the topics under the prefixes in owns, such as 500Gi. Above it, new topics and
                        partitions are refused, and the users that write to these topics are throttled. Nothing is deleted.
                      maxLength: 20
                      type: string
                      x-kubernetes-validations:
                      - message: maxStorage must be a quantity of bytes between 1Mi
                          and 1Pi, such as 500Gi
                        rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                          && quantity(self).compareTo(quantity(''1Mi'')) >= 0 && quantity(self).compareTo(quantity(''1Pi''))
                          <= 0'
                    maxUsers:
                      description: |-
                        Maximum number of KafkaUsers in each namespace. Quotas apply per user, so more users mean more traffic. Each
                        KafkaConnectorSet has one. Existing users are not affected. Unlimited by default.
                      format: int32
                      maximum: 100000
                      minimum: 1
                      type: integer
                    owns:
                      description: |-
                        Prefixes of the topics, consumer groups and transactional IDs that these namespaces own. Their KafkaTopics can
                        manage these topics, and their KafkaUsers can have any permission on these resources.
                      items:
                        description: NamePrefix is a name prefix. It must end with
                          a separator, because payments would also match payments-archive.
                        maxLength: 249
                        pattern: ^[a-zA-Z0-9._-]*$
                        type: string
                        x-kubernetes-validations:
                        - message: a prefix must end with '.', '-' or '_', such as
                            payments., so that it is not the beginning of another
                            team's names by accident
                          rule: self.endsWith('.') || self.endsWith('-') || self.endsWith('_')
                      maxItems: 16
                      type: array
                      x-kubernetes-list-type: set
                    reads:
                      description: Prefixes of the topics that KafkaUsers in these
                        namespaces may read.
                      items:
                        description: NamePrefix is a name prefix. It must end with
                          a separator, because payments would also match payments-archive.
                        maxLength: 249
                        pattern: ^[a-zA-Z0-9._-]*$
                        type: string
                        x-kubernetes-validations:
                        - message: a prefix must end with '.', '-' or '_', such as
                            payments., so that it is not the beginning of another
                            team's names by accident
                          rule: self.endsWith('.') || self.endsWith('-') || self.endsWith('_')
                      maxItems: 16
                      type: array
                      x-kubernetes-list-type: set
                    selector:
                      description: |-
                        Selects namespaces by label. To select one by name, use the kubernetes.io/metadata.name label. An empty selector
                        matches all namespaces.
                      properties:
                        matchLabels:
                          additionalProperties:
                            description: LabelValue is the value of a label.
                            maxLength: 63
                            pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                            type: string
                          description: A namespace must have all of these labels.
                          maxProperties: 16
                          type: object
                      type: object
                  required:
                  - selector
                  type: object
                  x-kubernetes-validations:
                  - message: 'these namespaces could do nothing: add a prefix to owns,
                      such as payments., or to reads'
                    rule: has(self.owns) || has(self.reads)
                  - fieldPath: .maxStorage
                    message: 'maxStorage limits the topics under the prefixes in owns:
                      set it on the entry that owns them'
                    rule: '!has(self.maxStorage) || has(self.owns)'
                maxItems: 512
                type: array
                x-kubernetes-list-type: atomic
              authorization:
                description: Client permissions. Kafka denies anything that no ACL
                  allows.
                properties:
                  allowAll:
                    description: |-
                      Allows every client every operation, including administration, through allow-all ACLs. Unsetting it deletes those
                      ACLs. Neither change restarts anything. It takes precedence over removeTransitionRules.
                    type: boolean
                  authorizer:
                    description: A custom authorizer, such as OPA's or Keycloak's,
                      instead of Kafka's StandardAuthorizer. It must honor super.users.
                    properties:
                      className:
                        description: Class of the authorizer, from the Kafka image
                          or spec.plugins.
                        maxLength: 300
                        type: string
                        x-kubernetes-validations:
                        - message: must be the fully qualified name of a Java class,
                            such as com.example.Plugin
                          rule: self.matches('^[A-Za-z0-9_$]+([.][A-Za-z0-9_$]+)*$')
                            && !self.endsWith('.class') && !self.endsWith('.jar')
                      supportsACLs:
                        description: |-
                          Set it if the authorizer also stores and enforces Kafka's ACLs. Otherwise, the permissions of KafkaUsers have no
                          effect, and their status says so.
                        type: boolean
                    required:
                    - className
                    type: object
                  principalBuilderClass:
                    description: Class that derives principals on client listeners
                      (principal.builder.class), from the Kafka image or spec.plugins.
                    maxLength: 300
                    type: string
                    x-kubernetes-validations:
                    - message: must be the fully qualified name of a Java class, such
                        as com.example.Plugin
                      rule: self.matches('^[A-Za-z0-9_$]+([.][A-Za-z0-9_$]+)*$') &&
                        !self.endsWith('.class') && !self.endsWith('.jar')
                  removeTransitionRules:
                    description: |-
                      Deletes the allow-all ACLs that Koperator creates when it enables authorization on a cluster that ran without it.
                      Give every client its own ACLs first.
                    type: boolean
                  superUsers:
                    description: |-
                      Principals that bypass all ACLs, such as User:payments.admin. Koperator adds itself and the Kafka nodes. Changing
                      the list triggers a rolling restart.
                    items:
                      maxLength: 300
                      type: string
                      x-kubernetes-validations:
                      - message: a principal is User:NAME, such as User:payments.admin,
                          without ';'
                        rule: self.matches('^User:[^ ;][^;]*$')
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                type: object
                x-kubernetes-validations:
                - fieldPath: .allowAll
                  message: 'allowAll works through ACLs, which this authorizer ignores:
                    remove allowAll or authorizer'
                  rule: '!self.?allowAll.orValue(false) || !has(self.authorizer) ||
                    self.authorizer.?supportsACLs.orValue(false)'
              bootstrapAliases:
                description: Names of further bootstrap Services, such as the one
                  that clients used before an adoption.
                items:
                  maxLength: 63
                  pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                  type: string
                maxItems: 8
                type: array
                x-kubernetes-list-type: set
              brokerGroups:
                description: Replaced by nodeGroups. Convert the manifest with kubectl
                  koperator migrate.
                items:
                  properties:
                    config:
                      default: {}
                      description: Unused.
                      properties:
                        firstFormat:
                          default: true
                          description: Keeps an old broker-manager from reading this
                            resource.
                          type: boolean
                      type: object
                  type: object
                maxItems: 0
                type: array
              certificateAuthority:
                description: |-
                  A custom certificate authority (CA). By default, Koperator creates a CA for each cluster and rotates it before it
                  expires.
                properties:
                  issuerRef:
                    description: |-
                      The cert-manager issuer that signs the cluster's CA. It must be allowed to sign CA certificates. cert-manager
                      also renews the CA.
                    properties:
                      group:
                        default: cert-manager.io
                        description: API group of an external issuer.
                        maxLength: 253
                        minLength: 1
                        type: string
                      kind:
                        default: Issuer
                        description: Issuer (in the cluster's namespace), ClusterIssuer,
                          or the kind of an external issuer.
                        maxLength: 63
                        minLength: 1
                        type: string
                      name:
                        description: Name of the issuer.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  secretName:
                    description: |-
                      Name of a Secret with the CA's certificate (tls.crt) and private key (tls.key). If you replace the CA in the
                      Secret, Koperator rotates all certificates in stages and accepts clients of both CAs for a year.
                    maxLength: 253
                    minLength: 1
                    type: string
                type: object
                x-kubernetes-validations:
                - message: certificateAuthority needs either secretName, for a CA
                    in a Secret, or issuerRef, for one that cert-manager issues
                  rule: has(self.secretName) != has(self.issuerRef)
              clusterDomain:
                description: |-
                  DNS domain of the Kubernetes cluster, such as cluster.local. If set, nodes use and advertise fully qualified host
                  names. By default, host names end with .svc and rely on the DNS search path. Immutable.
                maxLength: 63
                type: string
                x-kubernetes-validations:
                - message: clusterDomain must be a lower-case DNS domain, such as
                    cluster.local, without svc and without a dot at either end
                  rule: self == '' || !format.dns1123Subdomain().validate(self).hasValue()
                    && !self.startsWith('svc.')
              commonMetadata:
                description: Labels and annotations for every object that Koperator
                  creates for this cluster. Changing them restarts nothing.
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
              config:
                description: |-
                  Kafka properties, as in server.properties. Numbers and booleans need no quotes. Per property, the node overrides
                  its group, and the group overrides the cluster. The SpecAccepted condition reports unknown properties and invalid
                  values.

                  Koperator applies dynamic configuration without a restart. Other changes trigger a rolling restart according to
                  spec.rollout, and status.nodes[].restartReason shows each pending restart.
                maxProperties: 256
                type: object
                x-kubernetes-preserve-unknown-fields: true
              consumerLag:
                description: |-
                  By default, Koperator measures each group's lag, and warns before unread records expire. `consumerLag: {}` adds the
                  series for each partition, in place of Kafka Exporter. Changes need no restart.
                properties:
                  enabled:
                    description: Set to false to measure no lag at all. Defaults to
                      true.
                    type: boolean
                  groupExcludeRegex:
                    description: Regular expression for the consumer groups to leave
                      out.
                    maxLength: 1024
                    type: string
                  groupRegex:
                    description: Regular expression (RE2) for the consumer groups
                      to export. It can match any part of a name. Defaults to all
                      groups.
                    maxLength: 1024
                    type: string
                  labels:
                    additionalProperties:
                      description: LabelValue is the value of a label.
                      maxLength: 63
                      pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                      type: string
                    description: Labels to add to Kafka Exporter's series, such as
                      those that your dashboards select by.
                    maxProperties: 8
                    type: object
                    x-kubernetes-validations:
                    - message: a label name must start with a letter, and contain
                        only letters, digits and '_'
                      rule: self.all(k, k.matches('^[a-zA-Z][a-zA-Z0-9_]{0,62}$'))
                    - message: 'Koperator sets the labels namespace, kafka_cr, consumergroup,
                        topic, partition, id and address: choose another name'
                      rule: '!self.exists(k, k in [''namespace'', ''kafka_cr'', ''consumergroup'',
                        ''topic'', ''partition'', ''id'', ''address''])'
                  maxSeries:
                    description: |-
                      Limits the number of series: seven for each partition, and two more for each group that reads its topic. The
                      groups with the largest lag come first. Defaults to 50000.
                    format: int32
                    maximum: 500000
                    minimum: 100
                    type: integer
                  topicExcludeRegex:
                    description: Regular expression for the topics to leave out.
                    maxLength: 1024
                    type: string
                  topicRegex:
                    description: Regular expression for the topics to export. It can
                      match any part of a name. Defaults to all topics.
                    maxLength: 1024
                    type: string
                type: object
              cruiseControl:
                description: |-
                  Uses Cruise Control as the rebalancing engine instead of the built-in one. Cruise Control also balances CPU and
                  network load.
                properties:
                  automation:
                    default: {}
                    description: |-
                      Which partition reassignments Koperator starts automatically, when, and with what throttle and concurrency. These
                      are the same settings as spec.rebalancing: use only one of the two.
                    properties:
                      addBrokers:
                        default: true
                        description: Rebalances onto new brokers. Defaults to true.
                        type: boolean
                      approval:
                        default: Automatic
                        description: 'Automatic (default), or Manual: no data moves
                          until a user approves the operation''s proposal.'
                        enum:
                        - Automatic
                        - Manual
                        type: string
                      concurrency:
                        description: |-
                          Limits on concurrent replica and leader movements. You can change them while data moves. By default, the built-in
                          engine moves 5 large replicas per broker or hundreds of small ones, and Cruise Control follows its own configuration.
                        properties:
                          cluster:
                            description: Maximum concurrent replica movements in the
                              cluster.
                            format: int32
                            maximum: 10000
                            minimum: 1
                            type: integer
                          intraBroker:
                            description: Maximum concurrent replica movements between
                              each broker's volumes.
                            format: int32
                            maximum: 10000
                            minimum: 1
                            type: integer
                          leaders:
                            description: Maximum concurrent leader movements in the
                              cluster.
                            format: int32
                            maximum: 100000
                            minimum: 1
                            type: integer
                          leadersPerBroker:
                            description: Maximum concurrent leader movements to or
                              from each broker.
                            format: int32
                            maximum: 100000
                            minimum: 1
                            type: integer
                          perBroker:
                            description: Maximum concurrent replica movements to or
                              from each broker.
                            format: int32
                            maximum: 10000
                            minimum: 1
                            type: integer
                        type: object
                      enabled:
                        description: Set to false to turn off all of the following.
                          Koperator still changes replication factors. Defaults to
                          true.
                        type: boolean
                      fixOfflineReplicas:
                        description: Recreates offline replicas, such as those on
                          a failed volume, on other brokers.
                        properties:
                          after:
                            description: |-
                              How long a replica must be offline before it is replaced, such as 1h. Until then, a broker that is down blocks
                              new operations. Defaults to 5m for a failed volume and 30m for a broker that is down.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: after must be a duration, such as 30m or 1h
                              rule: self.matches('^([0-9]+(s|m|h))+$')
                          enabled:
                            default: true
                            description: |-
                              Whether offline replicas are replaced automatically. If false, a broker that is down blocks operations until it
                              returns or you create a FixOfflineReplicas operation. Defaults to true.
                            type: boolean
                        type: object
                      maxDataToMove:
                        description: Proposals that move more data than this, such
                          as 500Gi, always require approval.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: maxDataToMove must be a quantity, such as 500Gi
                          rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                            && quantity(self).compareTo(quantity(''0'')) >= 0'
                      rebalance:
                        description: Rebalances the cluster on a schedule, or when
                          its goals are violated.
                        properties:
                          onGoalViolation:
                            description: |-
                              Rebalances the cluster when a goal is violated, unless a broker is down or other work is in progress. Enable it
                              with `onGoalViolation: {}`. For the built-in engine, a violation is a rack or capacity violation, or an imbalance
                              above 30%. A goal that a rebalance fails to meet triggers no further rebalance until it has been met. Adding or
                              removing this field restarts Cruise Control.
                            properties:
                              additionalGoals:
                                description: |-
                                  More goals of the built-in engine that start a rebalance: TopicDistribution and TrafficDistribution. Every
                                  rebalance pursues both, and the Balanced condition reports them, even if they are not listed.
                                items:
                                  enum:
                                  - TopicDistribution
                                  - TrafficDistribution
                                  maxLength: 32
                                  type: string
                                maxItems: 2
                                type: array
                                x-kubernetes-list-type: set
                              cooldown:
                                description: Minimum time between the last rebalance
                                  and the next, such as 12h. Defaults to 24h.
                                maxLength: 20
                                type: string
                                x-kubernetes-validations:
                                - message: cooldown must be a duration, such as 12h
                                    or 90m
                                  rule: self.matches('^([0-9]+(s|m|h))+$')
                              windows:
                                description: |-
                                  Maintenance windows in which the rebalance may start. Defaults to any time. A running reassignment continues
                                  after the window closes. A rebalance that misses its window, or needs a retry after it, is withdrawn and
                                  recreated in the next window. If a user approved it, it waits for the next window instead.
                                items:
                                  description: Window is a recurring maintenance window,
                                    such as every Saturday night.
                                  properties:
                                    duration:
                                      description: Length of the window, such as 4h.
                                      maxLength: 20
                                      type: string
                                      x-kubernetes-validations:
                                      - message: duration must be a duration, such
                                          as 4h or 90m
                                        rule: self.matches('^([0-9]+(s|m|h))+$')
                                    schedule:
                                      description: 'Cron schedule for the start of
                                        the window: `0 2 * * 6` means Saturdays at
                                        02:00.'
                                      maxLength: 128
                                      minLength: 1
                                      type: string
                                    timeZone:
                                      default: UTC
                                      description: Time zone of the schedule, such
                                        as Europe/Budapest. Defaults to UTC.
                                      maxLength: 64
                                      type: string
                                      x-kubernetes-validations:
                                      - message: timeZone must be a name from the
                                          time zone database, such as Europe/Budapest
                                        rule: self.matches('^[A-Za-z0-9+_/-]+$')
                                  required:
                                  - duration
                                  - schedule
                                  type: object
                                maxItems: 16
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          schedule:
                            description: |-
                              Cron schedule for rebalances: `0 3 * * 6` means Saturdays at 03:00. A run is skipped if the previous one is still
                              in progress.
                            maxLength: 128
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - message: schedule must have five fields, such as '0
                                3 * * 6', or be one of @hourly, @daily, @weekly, @monthly
                                and @yearly
                              rule: self.matches('^(@(yearly|annually|monthly|weekly|daily|midnight|hourly)|[-0-9*/,]+(
                                +[-0-9*/,?]+){2} +[-0-9A-Za-z*/,]+ +[-0-9A-Za-z*/,?]+)$')
                          timeZone:
                            default: UTC
                            description: Time zone of the schedule, such as Europe/Budapest.
                              Defaults to UTC.
                            maxLength: 64
                            type: string
                            x-kubernetes-validations:
                            - message: timeZone must be a name from the time zone
                                database, such as Europe/Budapest
                              rule: self.matches('^[A-Za-z0-9+_/-]+$')
                        type: object
                        x-kubernetes-validations:
                        - message: rebalance needs a schedule, such as '0 3 * * 6',
                            or onGoalViolation, which can be {}
                          rule: has(self.schedule) || has(self.onGoalViolation)
                      rebalanceDisks:
                        default: true
                        description: Rebalances a broker's data across its volumes
                          when a volume is added. Defaults to true.
                        type: boolean
                      removeBrokers:
                        default: true
                        description: Drains brokers that are removed from the spec.
                          Defaults to true.
                        type: boolean
                      removeDisks:
                        default: true
                        description: Drains volumes that are removed from the spec.
                          Defaults to true.
                        type: boolean
                      replicationThrottle:
                        description: |-
                          Bandwidth per broker for copying replicas between brokers or volumes, in bytes per second, such as 50Mi.
                          Koperator adds the moving partitions' own traffic, so that the copies catch up. You can change it while data
                          moves. Defaults to 50Mi for the built-in engine's automatic operations, and otherwise to no limit. That engine
                          slows down further while other replicas fall behind.
                        maxLength: 20
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: replicationThrottle must be a quantity of bytes
                            per second, such as 50Mi
                          rule: 'type(self) == int ? self >= 1024 : !self.matches(''[eE][-+0-9]'')
                            && isQuantity(self) && quantity(self).compareTo(quantity(''1Ki''))
                            >= 0'
                    type: object
                  command:
                    description: |-
                      Command that starts Cruise Control. Koperator appends the path to cruisecontrol.properties. Defaults to
                      /opt/cruise-control/kafka-cruise-control-start.sh.
                    items:
                      maxLength: 512
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  config:
                    description: |-
                      Cruise Control properties, as in cruisecontrol.properties. A change restarts Cruise Control once it is not moving
                      data. Properties that Koperator manages are not allowed.
                    maxProperties: 256
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  external:
                    description: Connects to an existing Cruise Control instead of
                      deploying one.
                    properties:
                      secretRef:
                        description: Secret with the keys username and password, plus
                          ca.crt if the server's certificate is not from a public
                          CA.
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
                        x-kubernetes-validations:
                        - fieldPath: .name
                          message: secretRef needs the name of a Secret in the namespace
                            of the cluster
                          rule: self.?name.orValue('') != ''
                      url:
                        description: URL of the REST API, such as https://cruise-control.example.com:9090/kafkacruisecontrol.
                        maxLength: 512
                        type: string
                        x-kubernetes-validations:
                        - message: url must be an HTTP address, such as https://cruise-control.example.com:9090/kafkacruisecontrol
                          rule: isURL(self) && url(self).getScheme() in ['http', 'https']
                            && url(self).getHost() != '' && url(self).getQuery().size()
                            == 0
                    required:
                    - url
                    type: object
                  goals:
                    description: |-
                      Cruise Control goals, in priority order. The default goals spread replicas across racks and keep brokers and
                      volumes within capacity (both hard goals), and balance disk usage, replicas and leaders. Network goals require
                      networkCapacity.
                    items:
                      description: Goal is the name of a Cruise Control goal, such
                        as DiskCapacityGoal.
                      maxLength: 64
                      type: string
                      x-kubernetes-validations:
                      - message: a goal must be the name of its class without the
                          package, such as RackAwareGoal
                        rule: self.matches('^[A-Z][A-Za-z]*Goal$')
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: set
                  hardGoals:
                    description: |-
                      Goals that every operation must include. Listing a goal does not make it hard: Cruise Control treats only rack
                      and capacity goals as hard.
                    items:
                      description: Goal is the name of a Cruise Control goal, such
                        as DiskCapacityGoal.
                      maxLength: 64
                      type: string
                      x-kubernetes-validations:
                      - message: a goal must be the name of its class without the
                          package, such as RackAwareGoal
                        rule: self.matches('^[A-Z][A-Za-z]*Goal$')
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: set
                  image:
                    description: |-
                      Container image with Cruise Control in /opt/cruise-control. There is no official image: build one with
                      Koperator's Dockerfile, or use Strimzi's.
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
                  metricsReporter:
                    default: {}
                    description: How the brokers' load is reported to Cruise Control.
                    properties:
                      enabled:
                        default: true
                        description: |-
                          Whether the load is reported. If false, supply it yourself, with your own sampler or your own producer for the
                          topic __CruiseControlMetrics. Defaults to true.
                        type: boolean
                      image:
                        description: Image that contains the plugin. Defaults to the
                          Cruise Control image.
                        maxLength: 512
                        type: string
                      jar:
                        description: Path to the jar in the image. It can contain
                          the * wildcard. Defaults to where the Cruise Control build
                          puts it.
                        maxLength: 512
                        type: string
                        x-kubernetes-validations:
                        - message: jar must be the absolute path of a .jar file; it
                            can contain '*'
                          rule: self.matches('^/[-A-Za-z0-9._/*]+[.]jar$')
                      type:
                        description: |-
                          Plugin: each broker runs Cruise Control's metrics reporter, so adding or removing it restarts the brokers.
                          BuiltIn: Koperator measures and reports the load, and CPU goals require spec.metrics. Defaults to BuiltIn from
                          Kafka 4.4 on, unless image or jar is set or the brokers already run the plugin there, and to Plugin otherwise.
                        enum:
                        - Plugin
                        - BuiltIn
                        type: string
                    type: object
                  networkCapacity:
                    description: Network bandwidth of each broker. If unset, Cruise
                      Control ignores network load.
                    properties:
                      inbound:
                        description: Bytes per second that a broker can receive, such
                          as 125Mi.
                        maxLength: 20
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: inbound must be a quantity of bytes per second,
                            such as 125Mi
                          rule: 'type(self) == int ? self >= 1024 : !self.matches(''[eE][-+0-9]'')
                            && isQuantity(self) && quantity(self).compareTo(quantity(''1Ki''))
                            >= 0'
                      outbound:
                        description: Bytes per second that a broker can send, such
                          as 125Mi.
                        maxLength: 20
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: outbound must be a quantity of bytes per second,
                            such as 125Mi
                          rule: 'type(self) == int ? self >= 1024 : !self.matches(''[eE][-+0-9]'')
                            && isQuantity(self) && quantity(self).compareTo(quantity(''1Ki''))
                            >= 0'
                    required:
                    - inbound
                    - outbound
                    type: object
                  podTemplate:
                    description: |-
                      Strategic merge patch for the Cruise Control Pod: metadata.labels, metadata.annotations and spec. The main
                      container is named cruise-control.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  resources:
                    description: CPU and memory for Cruise Control. The heap is 75%
                      of the memory limit.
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
                      Cruise Control version in the image. With the Kafka version, it decides the default of metricsReporter.type.
                      Defaults to 2.5.146.
                    maxLength: 32
                    type: string
                    x-kubernetes-validations:
                    - message: version must be a version of Cruise Control, such as
                        2.5.146
                      rule: self.matches('^(0|[1-9][0-9]{0,3})([.](0|[1-9][0-9]{0,3})){2}$')
                type: object
                x-kubernetes-validations:
                - message: cruiseControl needs either an image of Cruise Control,
                    or external with the address of a running one
                  rule: has(self.image) || has(self.external)
                - message: 'image is for a Cruise Control that Koperator runs, external
                    for one that already runs: remove one of them'
                  rule: '!(has(self.image) && has(self.external))'
                - message: 'Koperator does not configure an external Cruise Control:
                    remove imagePullPolicy, config, goals, hardGoals, networkCapacity,
                    resources and podTemplate'
                  rule: '!has(self.external) || !(has(self.imagePullPolicy) || has(self.config)
                    || has(self.goals) || has(self.hardGoals) || has(self.networkCapacity)
                    || has(self.resources) || has(self.podTemplate))'
                - fieldPath: .metricsReporter
                  message: 'with external, the metrics reporter needs an image to
                    be copied from: set metricsReporter.image, or set metricsReporter.type
                    to BuiltIn, or metricsReporter.enabled to false'
                  rule: '!has(self.external) || !self.metricsReporter.enabled || has(self.metricsReporter.image)
                    || self.metricsReporter.?type.orValue(''Plugin'') == ''BuiltIn'''
                - fieldPath: .hardGoals
                  message: every entry of hardGoals must also be in goals
                  rule: '!has(self.hardGoals) || (has(self.goals) && self.hardGoals.all(g,
                    g in self.goals))'
                - fieldPath: .goals
                  message: 'goals about the network need networkCapacity: set it,
                    or remove the goals with Network or Nw in their names'
                  rule: has(self.networkCapacity) || !has(self.goals) || !self.goals.exists(g,
                    g.contains('Network') || g == 'PotentialNwOutGoal')
              diskBrake:
                description: |-
                  By default, Koperator throttles producers while a broker's volume is nearly full, and stops the heaviest before the
                  volume fills. These settings change that.
                properties:
                  enabled:
                    description: Set to false to let producers fill a volume, which
                      stops its broker. Defaults to true.
                    type: boolean
                  minProducerByteRate:
                    default: 512Ki
                    description: |-
                      Minimum rate that the brake allows, in bytes per second per user and broker. Defaults to 512Ki, at which a Java
                      producer with default settings still flushes its buffer in time. A lower rate buys more time, but producers may
                      time out.
                    maxLength: 20
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: minProducerByteRate must be a quantity of bytes per
                        second between 16Ki and 1Gi, such as 512Ki
                      rule: 'type(self) == int ? self >= 16384 && self <= 1073741824
                        : !self.matches(''[eE][-+0-9]'') && isQuantity(self) && quantity(self).compareTo(quantity(''16Ki''))
                        >= 0 && quantity(self).compareTo(quantity(''1Gi'')) <= 0'
                  usedPercent:
                    default: 85
                    description: |-
                      Volume usage, in percent, at which throttling starts. It stops when all broker volumes are more than two points
                      below this value. Defaults to 85.
                    format: int32
                    maximum: 99
                    minimum: 10
                    type: integer
                type: object
              disruptionBudgets:
                description: The cluster's PodDisruptionBudgets, which make drains
                  wait until an eviction is safe.
                properties:
                  enabled:
                    description: |-
                      Set to false if the platform forbids PodDisruptionBudgets. Nothing then keeps a drain from evicting several
                      brokers at once. Defaults to true.
                    type: boolean
                type: object
              envoy:
                description: The Envoy proxies for external clients. They run only
                  if a listener sets external.
                properties:
                  autoscaled:
                    description: |-
                      Set to true if an autoscaler, such as a HorizontalPodAutoscaler, manages the number of proxies. `replicas` is
                      then only the initial count.
                    type: boolean
                  deploymentTemplate:
                    description: 'Strategic merge patch for the proxy Deployments:
                      metadata.labels, metadata.annotations and spec.'
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  drain:
                    description: How a proxy drains its connections before it stops.
                    properties:
                      deregistrationSeconds:
                        description: Seconds to wait for the load balancer to stop
                          sending new connections. Defaults to 10.
                        format: int32
                        maximum: 900
                        minimum: 0
                        type: integer
                      timeoutSeconds:
                        description: Seconds over which connections are closed. Defaults
                          to 30.
                        format: int32
                        maximum: 900
                        minimum: 0
                        type: integer
                    type: object
                  groups:
                    description: |-
                      Proxy groups, each with its own Deployment and load balancers. For example, one group per zone keeps client
                      traffic within the zone. By default, one group serves all brokers.

                      In PortPerBroker mode, only the first group's brokers advertise the listener's domain. The other brokers
                      advertise their own group's load balancer.
                    items:
                      description: |-
                        EnvoyGroup is a group of proxies that serves a subset of the brokers. The first group provides the bootstrap
                        address.
                      properties:
                        brokers:
                          description: IDs of individual brokers that this group serves,
                            regardless of their node group.
                          items:
                            format: int32
                            minimum: 0
                            type: integer
                          maxItems: 1000
                          type: array
                          x-kubernetes-list-type: set
                        name:
                          description: Name of the group, such as zone-a.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: name must contain only lower-case letters, digits
                              and '-', such as zone-a
                            rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                        nodeGroups:
                          description: Node groups whose brokers this group serves.
                            The first group also serves all unassigned brokers.
                          items:
                            maxLength: 40
                            type: string
                          maxItems: 32
                          type: array
                          x-kubernetes-list-type: set
                        nodeSelector:
                          additionalProperties:
                            type: string
                          description: Labels that select the worker nodes for this
                            group's proxies.
                          maxProperties: 16
                          type: object
                          x-kubernetes-validations:
                          - message: the key of a label can have 317 characters at
                              most, and its value 63
                            rule: self.all(k, k.size() <= 317 && self[k].size() <=
                              63)
                        replicas:
                          description: Number of proxies in this group. Defaults to
                            spec.envoy.replicas.
                          format: int32
                          maximum: 100
                          minimum: 1
                          type: integer
                        serviceAnnotations:
                          additionalProperties:
                            type: string
                          description: Annotations for this group's Services. They
                            are merged with the listener's annotations and take precedence.
                          maxProperties: 64
                          type: object
                          x-kubernetes-validations:
                          - message: the key of an annotation can have 317 characters
                              at most, and its value 4096
                            rule: self.all(k, k.size() <= 317 && self[k].size() <=
                              4096)
                      required:
                      - name
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  image:
                    description: |-
                      Envoy image, with the same layout as the official envoyproxy/envoy image. Defaults to the version that this
                      Koperator release was tested with.
                    maxLength: 512
                    type: string
                  imagePullPolicy:
                    description: Image pull policy. Defaults to Always for the latest
                      tag, and to IfNotPresent otherwise.
                    enum:
                    - Always
                    - IfNotPresent
                    - Never
                    type: string
                  maxConnections:
                    description: Maximum number of open connections per proxy, across
                      all listeners. Defaults to 50000.
                    format: int64
                    maximum: 10000000
                    minimum: 100
                    type: integer
                  podTemplate:
                    description: |-
                      Strategic merge patch for the proxy Pods: metadata.labels, metadata.annotations and spec. The main container is
                      named envoy.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  replicas:
                    description: Number of proxies, per group if groups are defined.
                      Defaults to 2.
                    format: int32
                    maximum: 100
                    minimum: 1
                    type: integer
                  resources:
                    description: |-
                      CPU and memory for the Envoy container. Envoy runs one worker thread per CPU in the limit (--concurrency).
                      Without a limit, it runs one per requested CPU, and at least two.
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
                type: object
              failover:
                description: |-
                  On Kafka 4.3 and 4.4, a crashed broker's leaders move at once by default. `failover: {}` also moves those of a silent broker,
                  as in a power cut, and lets the proxies close their connections to it. With that, producers with acks=1 can lose records
                  in a network outage of a few seconds, which Kafka alone survives. Changing it restarts nothing.
                properties:
                  enabled:
                    description: Set to false to leave all dead brokers to Kafka,
                      also those that have crashed. Defaults to true.
                    type: boolean
                type: object
              image:
                description: Kafka image, with the same layout as the official image.
                  Defaults to docker.io/apache/kafka:VERSION.
                maxLength: 512
                type: string
              imagePullPolicy:
                description: Image pull policy. Defaults to Always for the latest
                  tag, and to IfNotPresent otherwise.
                enum:
                - Always
                - IfNotPresent
                - Never
                type: string
              imagePullSecrets:
                description: Secrets with image registry credentials, in the cluster's
                  namespace.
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
                description: JVM settings for Kafka.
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
              listeners:
                description: Client listeners. Koperator adds two internal listeners
                  for traffic between nodes, on ports 9090 and 9091.
                items:
                  description: |-
                    Listener is a client listener on every broker. By default, it uses mutual TLS with certificates from the
                    cluster's CA.
                  properties:
                    advertisedDomain:
                      description: |-
                        Domain of a headless Service that Koperator creates, such as kafka-headless.NAMESPACE.svc.cluster.local. If set, each
                        broker advertises its alias on this listener, or else POD.DOMAIN. It lets an adopted cluster keep its certificate.
                      maxLength: 200
                      pattern: ^[a-z]([-a-z0-9]{0,61}[a-z0-9])?[.][-a-z0-9]+[.]svc([.][-a-z0-9]+)*$
                      type: string
                    allowedPeers:
                      description: Clients that the cluster's NetworkPolicy admits
                        to this listener. By default, it admits all.
                      items:
                        description: 'Peer selects clients, like a peer of a NetworkPolicy:
                          either Pods, or an IP block.'
                        properties:
                          ipBlock:
                            description: IP addresses.
                            properties:
                              cidr:
                                description: The range, such as 10.0.0.0/8.
                                maxLength: 49
                                type: string
                                x-kubernetes-validations:
                                - message: cidr must be an IP range without host bits,
                                    such as 10.0.0.0/8, or 10.1.2.3/32 for one address
                                  rule: isCIDR(self) && cidr(self) == cidr(self).masked()
                              except:
                                description: Ranges within cidr to exclude.
                                items:
                                  maxLength: 49
                                  type: string
                                maxItems: 8
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - cidr
                            type: object
                            x-kubernetes-validations:
                            - message: each entry of except must be a smaller IP range
                                within cidr
                              rule: '!has(self.except) || !isCIDR(self.cidr) || self.except.all(e,
                                isCIDR(e) && cidr(e) == cidr(e).masked() && cidr(e).prefixLength()
                                > cidr(self.cidr).prefixLength() && cidr(self.cidr).containsIP(cidr(e).ip()))'
                          namespaceSelector:
                            description: Namespaces of the Pods. Defaults to the cluster's
                              namespace. An empty selector matches all namespaces.
                            properties:
                              matchExpressions:
                                description: Requirements that must all be met.
                                items:
                                  description: PeerRequirement is a condition on one
                                    label.
                                  properties:
                                    key:
                                      description: Key of the label.
                                      maxLength: 253
                                      pattern: ^([a-z0-9]+((-+|[.])[a-z0-9]+)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$
                                      type: string
                                    operator:
                                      description: How the label relates to the values.
                                      enum:
                                      - In
                                      - NotIn
                                      - Exists
                                      - DoesNotExist
                                      type: string
                                    values:
                                      description: Values for In and NotIn.
                                      items:
                                        maxLength: 63
                                        pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                                        type: string
                                      maxItems: 64
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  required:
                                  - key
                                  - operator
                                  type: object
                                  x-kubernetes-validations:
                                  - message: In and NotIn need values, and Exists
                                      and DoesNotExist take none
                                    rule: (self.operator in ['In', 'NotIn']) == (has(self.values)
                                      && self.values.size() > 0)
                                maxItems: 8
                                minItems: 1
                                type: array
                                x-kubernetes-list-type: atomic
                              matchLabels:
                                additionalProperties:
                                  description: LabelValue is the value of a label.
                                  maxLength: 63
                                  pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                                  type: string
                                description: Labels that must all match.
                                maxProperties: 16
                                type: object
                                x-kubernetes-validations:
                                - message: 'matchLabels must be valid Kubernetes labels,
                                    without wildcards or lists: for several values,
                                    use matchExpressions'
                                  rule: self.all(k, !format.qualifiedName().validate(k).hasValue()
                                    && !format.labelValue().validate(self[k]).hasValue())
                            type: object
                          podSelector:
                            description: Pods in those namespaces. Defaults to all.
                            properties:
                              matchExpressions:
                                description: Requirements that must all be met.
                                items:
                                  description: PeerRequirement is a condition on one
                                    label.
                                  properties:
                                    key:
                                      description: Key of the label.
                                      maxLength: 253
                                      pattern: ^([a-z0-9]+((-+|[.])[a-z0-9]+)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$
                                      type: string
                                    operator:
                                      description: How the label relates to the values.
                                      enum:
                                      - In
                                      - NotIn
                                      - Exists
                                      - DoesNotExist
                                      type: string
                                    values:
                                      description: Values for In and NotIn.
                                      items:
                                        maxLength: 63
                                        pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                                        type: string
                                      maxItems: 64
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  required:
                                  - key
                                  - operator
                                  type: object
                                  x-kubernetes-validations:
                                  - message: In and NotIn need values, and Exists
                                      and DoesNotExist take none
                                    rule: (self.operator in ['In', 'NotIn']) == (has(self.values)
                                      && self.values.size() > 0)
                                maxItems: 8
                                minItems: 1
                                type: array
                                x-kubernetes-list-type: atomic
                              matchLabels:
                                additionalProperties:
                                  description: LabelValue is the value of a label.
                                  maxLength: 63
                                  pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                                  type: string
                                description: Labels that must all match.
                                maxProperties: 16
                                type: object
                                x-kubernetes-validations:
                                - message: 'matchLabels must be valid Kubernetes labels,
                                    without wildcards or lists: for several values,
                                    use matchExpressions'
                                  rule: self.all(k, !format.qualifiedName().validate(k).hasValue()
                                    && !format.labelValue().validate(self[k]).hasValue())
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: 'a peer needs either selectors (namespaceSelector,
                            podSelector) or an ipBlock: to admit both, list two peers'
                          rule: has(self.ipBlock) != (has(self.namespaceSelector)
                            || has(self.podSelector))
                        - message: 'this peer admits every Pod in every namespace:
                            add matchLabels or matchExpressions to a selector, or
                            remove allowedPeers'
                          rule: '!has(self.namespaceSelector) || self.namespaceSelector.?matchLabels.orValue({}).size()
                            > 0 || has(self.namespaceSelector.matchExpressions) ||
                            self.?podSelector.?matchLabels.orValue({}).size() > 0
                            || self.?podSelector.?matchExpressions.hasValue()'
                      maxItems: 32
                      type: array
                      x-kubernetes-list-type: atomic
                    authentication:
                      description: |-
                        How clients authenticate. Defaults to a client certificate from the cluster's CA, or to no authentication if TLS
                        is disabled.
                      properties:
                        custom:
                          description: The custom SASL mechanism, and how brokers
                            verify its credentials.
                          properties:
                            callbackHandlerClass:
                              description: Class that verifies credentials (sasl.server.callback.handler.class).
                                It must be in the Kafka image or in spec.plugins.
                              maxLength: 300
                              type: string
                              x-kubernetes-validations:
                              - message: callbackHandlerClass must be the full name
                                  of a Java class, such as com.example.LDAPLogin
                                rule: self.matches('^[A-Za-z0-9_.$]+$')
                            jaasConfig:
                              description: Secret with the brokers' login module and
                                its options (sasl.jaas.config). Brokers read it at
                                startup.
                              properties:
                                key:
                                  description: Key of the configuration in the Secret.
                                    Defaults to sasl.jaas.config.
                                  maxLength: 253
                                  type: string
                                  x-kubernetes-validations:
                                  - message: 'key must be a key of a Secret: letters,
                                      digits, ''-'', ''_'' and ''.'''
                                    rule: self.matches('^[-._a-zA-Z0-9]+$')
                                secretName:
                                  description: Name of the Secret, in the cluster's
                                    namespace.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                              required:
                              - secretName
                              type: object
                            saslMechanism:
                              description: SASL mechanism, such as PLAIN or GSSAPI.
                              maxLength: 20
                              type: string
                              x-kubernetes-validations:
                              - message: saslMechanism has only capital letters, digits,
                                  '-' and '_' (RFC 4422)
                                rule: self.matches('^[A-Z0-9_-]+$')
                              - message: 'passwords with SCRAM need no configuration:
                                  choose the type SCRAM'
                                rule: '!self.startsWith(''SCRAM-'')'
                          required:
                          - saslMechanism
                          type: object
                          x-kubernetes-validations:
                          - message: 'custom needs callbackHandlerClass or jaasConfig:
                              without them, Kafka knows nobody who could log in'
                            rule: has(self.callbackHandlerClass) || has(self.jaasConfig)
                          - message: 'OAUTHBEARER needs callbackHandlerClass: without
                              it, Kafka accepts tokens that nobody has signed. For
                              signed ones, choose the type OAuth'
                            rule: self.saslMechanism != 'OAUTHBEARER' || has(self.callbackHandlerClass)
                          - message: GSSAPI needs jaasConfig, with the Kerberos login
                              of the brokers
                            rule: self.saslMechanism != 'GSSAPI' || has(self.jaasConfig)
                          - message: 'saslMechanism cannot change with a jaasConfig,
                              because a broker that still has the old mechanism would
                              not start with the new login module: add a listener
                              with the new mechanism and its own jaasConfig, move
                              the clients to it, then remove this one'
                            rule: self.saslMechanism == oldSelf.saslMechanism || !has(self.jaasConfig)
                              || !has(oldSelf.jaasConfig)
                        oauth:
                          description: Which OAuth 2.0 / OIDC tokens the listener
                            accepts.
                          properties:
                            audience:
                              description: Required token audience (aud), so that
                                tokens for other services are rejected.
                              maxLength: 500
                              minLength: 1
                              type: string
                            caSecretName:
                              description: Name of a Secret whose ca.crt has the CAs
                                to trust for jwksURL, instead of the public ones.
                              maxLength: 253
                              type: string
                            issuer:
                              description: Required token issuer (iss).
                              maxLength: 500
                              minLength: 1
                              type: string
                            jwksURL:
                              description: |-
                                URL of the token signing keys (JWKS). Koperator fetches them every 30 seconds, and keeps a copy so that brokers
                                can start while the issuer is down.
                              maxLength: 500
                              type: string
                              x-kubernetes-validations:
                              - message: jwksURL must begin with https://, because
                                  whoever can change the keys can be anybody
                                rule: isURL(self) && url(self).getScheme() == 'https'
                            userClaim:
                              description: JWT claim with the client's name, which
                                becomes the principal User:NAME. Defaults to sub.
                              maxLength: 100
                              type: string
                              x-kubernetes-validations:
                              - message: userClaim must be the name of a claim, such
                                  as client_id
                                rule: self.matches('^[A-Za-z0-9_.:/-]+$')
                          required:
                          - audience
                          - issuer
                          - jwksURL
                          type: object
                        plain:
                          description: Offers SASL/PLAIN in addition to SCRAM, for
                            the users in a Secret. Requires type SCRAM.
                          properties:
                            allowWithoutTLS:
                              description: Allows PLAIN while TLS is disabled. Anyone
                                on the network can then read the passwords.
                              type: boolean
                            secretName:
                              description: |-
                                Name of a Secret in the cluster's namespace. Each key is a username, and its value is the password. Changing the
                                users triggers a rolling restart of the brokers, which waits for no policy or pause if it ends a password. All
                                passwords end an hour after the Secret is deleted.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - secretName
                          type: object
                        type:
                          description: |-
                            TLS: a client certificate from the cluster's CA. SCRAM: a username and password. OAuth: an OAuth 2.0 / OIDC token
                            (OAUTHBEARER). Custom: another SASL mechanism, such as GSSAPI. None: no authentication, so every client
                            is User:ANONYMOUS.
                          enum:
                          - TLS
                          - SCRAM
                          - OAuth
                          - Custom
                          - None
                          type: string
                      required:
                      - type
                      type: object
                      x-kubernetes-validations:
                      - fieldPath: .oauth
                        message: type OAuth needs oauth, with the issuer of the tokens;
                          other types do not take it
                        rule: has(self.oauth) == (self.type == 'OAuth')
                      - fieldPath: .custom
                        message: type Custom needs custom, with the mechanism; other
                          types do not take it
                        rule: has(self.custom) == (self.type == 'Custom')
                      - fieldPath: .plain
                        message: 'plain adds PLAIN to a SCRAM listener: set type to
                          SCRAM, or remove plain'
                        rule: '!has(self.plain) || self.type == ''SCRAM'''
                    direct:
                      description: |-
                        Exposes the listener through Services that you manage, with an address for each broker and no proxy. It lets an
                        adopted cluster keep its load balancers or node ports. For a new listener, prefer external.
                      properties:
                        allowWithoutTLS:
                          description: Allows external access while TLS is disabled.
                            Anyone on the network can then read and modify the traffic.
                          type: boolean
                        bootstrap:
                          description: 'The clients'' bootstrap.servers: one or more
                            HOST:PORT, separated by commas. KafkaUser Secrets contain
                            it.'
                          maxLength: 1024
                          type: string
                          x-kubernetes-validations:
                          - message: bootstrap must be HOST:PORT, or several of them
                              separated by commas without spaces, such as kafka.example.com:9094
                            rule: self.matches('^(([-a-zA-Z0-9.]+|[[][0-9a-fA-F:]+[]]):[0-9]{1,5}(,|$))+$')
                              && !self.endsWith(',')
                        brokers:
                          description: The address of each broker. A new broker starts
                            only when it has an entry. A changed address restarts
                            its broker.
                          items:
                            description: DirectAddress is the address that routes
                              to one broker.
                            properties:
                              host:
                                description: |-
                                  Host name or IP address to advertise. For a node port, leave it out: the broker then advertises the primary IP
                                  address of the worker node that it runs on.
                                maxLength: 253
                                type: string
                                x-kubernetes-validations:
                                - message: host must be an IP address, or a DNS name
                                    in lower case and without a port, such as broker-1.example.com
                                  rule: isIP(self) || self.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?([.][a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)*$')
                                    && !self.matches('(^|[.])[0-9]+$')
                              id:
                                description: ID of the broker.
                                format: int32
                                minimum: 0
                                type: integer
                              port:
                                description: 'Port to advertise: the load balancer''s
                                  port, or the node port.'
                                format: int32
                                maximum: 65535
                                minimum: 1
                                type: integer
                            required:
                            - id
                            - port
                            type: object
                          maxItems: 128
                          minItems: 1
                          type: array
                          x-kubernetes-list-map-keys:
                          - id
                          x-kubernetes-list-type: map
                      required:
                      - bootstrap
                      - brokers
                      type: object
                    external:
                      description: |-
                        Exposes the listener outside the Kubernetes cluster, through one load balancer for all brokers. Without it or
                        direct, only in-cluster clients can connect.
                      properties:
                        accessLog:
                          description: Whether the proxies log a line of JSON for
                            each connection when it closes, with the reason if they
                            refused it.
                          type: boolean
                        allowWithoutTLS:
                          description: |-
                            Allows external access while TLS is disabled. Anyone on the network can then read and modify the traffic.
                            PortPerBroker mode only.
                          type: boolean
                        allowedSources:
                          description: |-
                            CIDR ranges that clients may connect from, such as 203.0.113.0/24. Defaults to all addresses.

                            The proxies need the client's IP address. Without proxyProtocol, the Service therefore uses externalTrafficPolicy
                            Local, and a load balancer gets this list as its source ranges. If the load balancer is known to hide client
                            addresses, the listener admits no client.
                          items:
                            maxLength: 49
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: set
                          x-kubernetes-validations:
                          - message: each entry of allowedSources must be an IP range,
                              such as 10.0.0.0/8
                            rule: self.all(c, isCIDR(c))
                        bootstrapHost:
                          description: First part of the bootstrap host name. Defaults
                            to bootstrap, as in bootstrap.orders.example.com. SNI
                            mode only.
                          maxLength: 50
                          type: string
                          x-kubernetes-validations:
                          - message: bootstrapHost must contain only lower-case letters,
                              digits and '-', such as bootstrap
                            rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                        brokerHost:
                          description: |-
                            First part of each broker's host name, where {id} is the broker ID. Defaults to broker-{id}, as in
                            broker-101.orders.example.com. SNI mode only.
                          maxLength: 50
                          type: string
                          x-kubernetes-validations:
                          - message: brokerHost must contain {id} once, and otherwise
                              only lower-case letters, digits and '-', such as broker-{id}
                            rule: self.matches('^([a-z0-9][-a-z0-9]*)?[{]id[}]([-a-z0-9]*[a-z0-9])?$')
                        brokerPorts:
                          description: |-
                            Port range for new brokers. Required in PortPerBroker mode, and only there. A broker keeps its port even if the
                            range changes.
                          properties:
                            count:
                              default: 64
                              description: Number of ports, which limits the number
                                of brokers. Only ports assigned to a broker are opened.
                                Defaults to 64.
                              format: int32
                              maximum: 2048
                              minimum: 1
                              type: integer
                            first:
                              description: First port of the range.
                              format: int32
                              maximum: 65535
                              minimum: 1024
                              type: integer
                          required:
                          - first
                          type: object
                          x-kubernetes-validations:
                          - fieldPath: .count
                            message: 'the range of brokerPorts goes beyond port 65535:
                              use a smaller first or count'
                            rule: self.first + self.count <= 65536
                          - message: 'the range of brokerPorts contains port 19001,
                              which the proxies use for probes and metrics: choose
                              another range'
                            rule: self.first + self.count <= 19001 || self.first >
                              19001
                        brokers:
                          description: Per-broker overrides of the advertised address.
                          items:
                            description: ExternalBrokerOverride overrides one broker's
                              advertised address.
                            properties:
                              host:
                                description: Host name to advertise. In PortPerBroker
                                  mode, it can also be an IP address.
                                maxLength: 253
                                type: string
                                x-kubernetes-validations:
                                - message: host must be an IP address, or a DNS name
                                    with at least one dot, in lower case and without
                                    '_', such as broker-101.orders.example.com
                                  rule: isIP(self) || (self.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?([.][a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)+$')
                                    && !self.matches('[.][0-9]+$'))
                              id:
                                description: ID of the broker.
                                format: int32
                                minimum: 0
                                type: integer
                              port:
                                description: Port to advertise, if it differs from
                                  the load balancer's port.
                                format: int32
                                maximum: 65535
                                minimum: 1
                                type: integer
                            required:
                            - id
                            type: object
                          maxItems: 128
                          type: array
                          x-kubernetes-list-map-keys:
                          - id
                          x-kubernetes-list-type: map
                        domain:
                          description: |-
                            In SNI mode, the DNS domain of the broker host names. For orders.example.com, the record *.orders.example.com
                            must resolve to the load balancer.

                            In PortPerBroker mode, the host name that brokers advertise. Defaults to the load balancer's address, or to
                            worker node addresses with a NodePort Service.
                          maxLength: 190
                          type: string
                          x-kubernetes-validations:
                          - message: domain must be a DNS name with at least one dot,
                              in lower case and without '_', such as orders.example.com
                            rule: self.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?([.][a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)+$')
                              && !self.matches('[.][0-9]+$')
                        gateway:
                          description: |-
                            An existing Gateway to use instead of Koperator's proxies and their Service. Koperator creates a route per
                            broker: a TLSRoute in SNI mode, or a TCPRoute in PortPerBroker mode.

                            The Gateway needs a listener on external.port. In SNI mode, use protocol TLS with tls.mode Passthrough. In
                            PortPerBroker mode, use protocol TCP and add a listener for each port in brokerPorts.
                          properties:
                            name:
                              description: Name of the Gateway.
                              maxLength: 253
                              minLength: 1
                              type: string
                            namespace:
                              description: Namespace of the Gateway. Defaults to the
                                KafkaCluster's namespace.
                              maxLength: 63
                              type: string
                          required:
                          - name
                          type: object
                        keepalive:
                          description: TCP keepalive settings, which detect dead clients
                            and brokers.
                          properties:
                            intervalSeconds:
                              description: Seconds between probes (TCP_KEEPINTVL).
                                Defaults to 10.
                              format: int32
                              maximum: 3600
                              minimum: 1
                              type: integer
                            probes:
                              description: Number of unanswered probes before the
                                connection is closed (TCP_KEEPCNT). Defaults to 4.
                              format: int32
                              maximum: 100
                              minimum: 1
                              type: integer
                            timeSeconds:
                              description: Idle seconds before the first probe (TCP_KEEPIDLE).
                                Defaults to 20.
                              format: int32
                              maximum: 7200
                              minimum: 1
                              type: integer
                            userTimeoutSeconds:
                              description: |-
                                Seconds that sent data can remain unacknowledged before the connection is closed (TCP_USER_TIMEOUT). This also
                                disconnects clients that are alive but stop reading. Defaults to 30.
                              format: int32
                              maximum: 3600
                              type: integer
                          type: object
                          x-kubernetes-validations:
                          - fieldPath: .userTimeoutSeconds
                            message: 'userTimeoutSeconds must be at least 30: a broker
                              that throttles a client does not read from it for a
                              while, and the connection would be lost'
                            rule: '!has(self.userTimeoutSeconds) || self.userTimeoutSeconds
                              >= 30'
                        limits:
                          description: |-
                            Connection limits per proxy. When they change, the proxies gradually close the listener's connections, and
                            clients reconnect.
                          properties:
                            maxConnectionRate:
                              description: Maximum number of new connections per second,
                                across all ports.
                              format: int32
                              maximum: 1000000
                              minimum: 1
                              type: integer
                            maxConnections:
                              description: Maximum number of open connections. In
                                PortPerBroker mode, it applies per port.
                              format: int64
                              maximum: 10000000
                              minimum: 1
                              type: integer
                          type: object
                        mode:
                          default: SNI
                          description: |-
                            How the proxies route a connection to its broker. Immutable: add another listener instead.

                            SNI (default): one port for all brokers, and one host name per broker. It requires a wildcard DNS record, and
                            scales to any number of brokers.

                            PortPerBroker: one port per broker. It requires no DNS, and supports clients that send no host name in the TLS
                            handshake (SNI).
                          enum:
                          - SNI
                          - PortPerBroker
                          type: string
                        nodeAddressType:
                          description: |-
                            Which worker node addresses are advertised with a NodePort Service and no domain. Defaults to ExternalIP if the
                            worker nodes have one, and to InternalIP otherwise.
                          enum:
                          - ExternalIP
                          - InternalIP
                          type: string
                        port:
                          description: Load balancer port for bootstrap.servers. In
                            SNI mode, all brokers use it too. Defaults to the listener's
                            port.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        proxyProtocol:
                          description: |-
                            Set to true if the load balancer sends the client's address with the PROXY protocol, version 1 or 2. The proxies
                            then reject connections that do not use it.
                          type: boolean
                        service:
                          default: {}
                          description: The Kubernetes Service in front of the proxies.
                          properties:
                            annotations:
                              additionalProperties:
                                type: string
                              description: |-
                                Annotations for the Service, such as cloud load balancer settings. Koperator adds the ExternalDNS host name
                                annotation unless you set it here.
                              maxProperties: 64
                              type: object
                              x-kubernetes-validations:
                              - message: the key of an annotation can have 317 characters
                                  at most, and its value 4096
                                rule: self.all(k, k.size() <= 317 && self[k].size()
                                  <= 4096)
                            externalTrafficPolicy:
                              description: |-
                                With Cluster, every worker node accepts connections, but the proxies do not see client IP addresses. With Local,
                                only worker nodes that run a proxy accept connections, and the proxies see client IP addresses if the load
                                balancer preserves them.

                                Without proxyProtocol, it defaults to Local for a new load balancer, and for any with allowedSources. Other
                                existing load balancers keep their policy. Otherwise, it defaults to Cluster.
                              enum:
                              - Cluster
                              - Local
                              type: string
                            loadBalancerClass:
                              description: Load balancer class, if the Kubernetes
                                cluster has several. Immutable.
                              maxLength: 317
                              type: string
                            loadBalancerSourceRanges:
                              description: |-
                                CIDR ranges that the load balancer accepts connections from, such as 203.0.113.0/24. Not every cloud provider
                                supports this. Defaults to allowedSources, unless proxyProtocol is set or an annotation restricts the sources.
                              items:
                                maxLength: 49
                                type: string
                              maxItems: 64
                              type: array
                              x-kubernetes-list-type: set
                              x-kubernetes-validations:
                              - message: each entry of loadBalancerSourceRanges must
                                  be an IP range, such as 10.0.0.0/8
                                rule: self.all(c, isCIDR(c))
                            type:
                              default: LoadBalancer
                              description: |-
                                LoadBalancer (default) provisions a cloud load balancer. NodePort opens a port on every worker node. ClusterIP
                                exposes nothing: use it behind your own load balancer.
                              enum:
                              - LoadBalancer
                              - NodePort
                              - ClusterIP
                              type: string
                          type: object
                          x-kubernetes-validations:
                          - message: 'loadBalancerClass and loadBalancerSourceRanges
                              work only with type LoadBalancer: remove them, or use
                              allowedSources'
                            rule: self.type == 'LoadBalancer' || (!has(self.loadBalancerClass)
                              && !has(self.loadBalancerSourceRanges))
                          - fieldPath: .externalTrafficPolicy
                            message: 'externalTrafficPolicy works only with the types
                              LoadBalancer and NodePort: remove it'
                            rule: self.type != 'ClusterIP' || !has(self.externalTrafficPolicy)
                          - fieldPath: .type
                            message: 'this type would close the addresses that clients
                              use: add a listener with the new type (and another domain,
                              if any), move the clients to it, then remove this one'
                            rule: '!has(self.type) || self.type in [''LoadBalancer'',
                              oldSelf.type] || oldSelf.type == ''ClusterIP'''
                          - fieldPath: .loadBalancerClass
                            message: 'loadBalancerClass cannot change: add a listener
                              with the new class (and another domain, if any), move
                              the clients to it, then remove this one'
                            rule: self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer'
                              || (has(self.loadBalancerClass) == has(oldSelf.loadBalancerClass)
                              && (!has(self.loadBalancerClass) || self.loadBalancerClass
                              == oldSelf.loadBalancerClass))
                        serviceTemplate:
                          description: |-
                            Strategic merge patch for the Service: metadata.labels, metadata.annotations and spec. On ports, only nodePort
                            and appProtocol can be set.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-validations:
                      - fieldPath: .domain
                        message: 'a listener behind a gateway needs a domain: the
                          host name under which clients reach the gateway'
                        rule: '!has(self.gateway) || has(self.domain)'
                      - fieldPath: .gateway
                        message: 'a listener cannot change between a gateway and Koperator''s
                          own proxies, because clients could use only one of the two:
                          add a listener with another domain, move the clients to
                          it, then remove this one'
                        rule: has(self.gateway) == has(oldSelf.gateway)
                      - fieldPath: .gateway
                        message: 'allowedSources, limits, proxyProtocol, keepalive,
                          accessLog and serviceTemplate are settings of Koperator''s
                          own proxies: remove them, and configure the gateway instead'
                        rule: '!has(self.gateway) || !(has(self.allowedSources) ||
                          has(self.limits) || has(self.proxyProtocol) || has(self.keepalive)
                          || has(self.accessLog) || has(self.serviceTemplate))'
                      - fieldPath: .domain
                        message: mode SNI needs a domain, such as orders.example.com,
                          because each broker gets a host name in it. If you have
                          no DNS, use mode PortPerBroker
                        rule: self.mode != 'SNI' || has(self.domain)
                      - fieldPath: .mode
                        message: 'mode cannot change, because clients could use only
                          one of the two: add a listener with the new mode, move the
                          clients to it, then remove this one'
                        rule: self.mode == oldSelf.mode
                      - fieldPath: .bootstrapHost
                        message: 'bootstrapHost can only change together with domain,
                          because the certificates of running brokers are for the
                          old name: add a listener with the new name and another domain,
                          move the clients to it, then remove this one'
                        rule: '!has(self.domain) || !has(oldSelf.domain) || self.domain
                          != oldSelf.domain || (has(self.bootstrapHost) ? self.bootstrapHost
                          : ''bootstrap'') == (has(oldSelf.bootstrapHost) ? oldSelf.bootstrapHost
                          : ''bootstrap'')'
                      - fieldPath: .brokerHost
                        message: 'brokerHost works only with mode SNI: in mode PortPerBroker
                          all brokers have the same host name, domain'
                        rule: self.mode == 'SNI' || !has(self.brokerHost)
                      - fieldPath: .bootstrapHost
                        message: 'bootstrapHost works only with mode SNI: in mode
                          PortPerBroker all brokers have the same host name, domain'
                        rule: self.mode == 'SNI' || !has(self.bootstrapHost)
                      - fieldPath: .brokerPorts
                        message: 'mode PortPerBroker needs brokerPorts, such as {first:
                          9200}; mode SNI does not take them, because all brokers
                          share one port'
                        rule: (self.mode == 'PortPerBroker') == has(self.brokerPorts)
                      - fieldPath: .domain
                        message: externalTrafficPolicy Local needs a domain with type
                          NodePort, because only Kubernetes Nodes with a proxy accept
                          connections, and proxies can move to other Nodes
                        rule: self.service.type != 'NodePort' || !has(self.service.externalTrafficPolicy)
                          || self.service.externalTrafficPolicy != 'Local' || has(self.domain)
                      - fieldPath: .service.type
                        message: 'domain would lead clients to a load balancer, which
                          does not have the node ports that they use: add a listener
                          with the new type (and another domain, if any), move the
                          clients to it, then remove this one'
                        rule: '!has(oldSelf.domain) || oldSelf.service.type != ''NodePort''
                          || self.service.type == ''NodePort'''
                      - fieldPath: .service.externalTrafficPolicy
                        message: 'Local would close the Kubernetes Nodes that brokers
                          still advertise: first change the type or set the domain,
                          and set Local when all brokers have restarted'
                        rule: has(oldSelf.domain) || oldSelf.service.type != 'NodePort'
                          || !has(self.service.externalTrafficPolicy) || self.service.externalTrafficPolicy
                          != 'Local'
                      - fieldPath: .allowedSources
                        message: 'allowedSources cannot be enforced with externalTrafficPolicy
                          Cluster, which hides client addresses: remove externalTrafficPolicy,
                          or move the list to service.loadBalancerSourceRanges'
                        optionalOldSelf: true
                        rule: '!(has(self.allowedSources) && size(self.allowedSources)
                          > 0 && !self.?proxyProtocol.orValue(false) && self.service.type
                          == ''LoadBalancer'' && self.service.?externalTrafficPolicy.orValue(''Local'')
                          == ''Cluster'') || oldSelf.hasValue() && has(oldSelf.value().allowedSources)
                          && size(oldSelf.value().allowedSources) > 0 && !oldSelf.value().?proxyProtocol.orValue(false)
                          && oldSelf.value().service.type == ''LoadBalancer'' && oldSelf.value().service.?externalTrafficPolicy.orValue(''Local'')
                          == ''Cluster'''
                      - fieldPath: .allowedSources
                        message: 'allowedSources cannot be enforced on node ports
                          that hide client addresses: use the Service type LoadBalancer,
                          or set service.externalTrafficPolicy Local and a domain
                          that resolves to the worker nodes with a proxy'
                        optionalOldSelf: true
                        rule: '!(has(self.allowedSources) && size(self.allowedSources)
                          > 0 && !self.?proxyProtocol.orValue(false) && self.service.type
                          == ''NodePort'' && self.service.?externalTrafficPolicy.orValue(''Cluster'')
                          != ''Local'') || oldSelf.hasValue() && has(oldSelf.value().allowedSources)
                          && size(oldSelf.value().allowedSources) > 0 && !oldSelf.value().?proxyProtocol.orValue(false)
                          && oldSelf.value().service.type == ''NodePort'' && oldSelf.value().service.?externalTrafficPolicy.orValue(''Cluster'')
                          != ''Local'''
                      - fieldPath: .allowedSources
                        message: 'allowedSources would close the worker nodes that
                          brokers still advertise: first change the type, and add
                          the list when all brokers have restarted'
                        rule: has(oldSelf.domain) || oldSelf.service.type != 'NodePort'
                          || self.service.type == 'NodePort' || !(has(self.allowedSources)
                          && size(self.allowedSources) > 0 && !self.?proxyProtocol.orValue(false))
                          || has(oldSelf.allowedSources) && size(oldSelf.allowedSources)
                          > 0 && !oldSelf.?proxyProtocol.orValue(false)
                      - fieldPath: .nodeAddressType
                        message: 'nodeAddressType works only where clients get addresses
                          of Kubernetes Nodes: with mode PortPerBroker, a Service
                          of type NodePort, and no domain'
                        rule: '!has(self.nodeAddressType) || (self.mode == ''PortPerBroker''
                          && self.service.type == ''NodePort'' && !has(self.domain))'
                      - fieldPath: .port
                        message: 'port must be outside the range of brokerPorts: change
                          one of them'
                        rule: '!has(self.port) || !has(self.brokerPorts) || self.port
                          < self.brokerPorts.first || self.port >= self.brokerPorts.first
                          + self.brokerPorts.count'
                      - fieldPath: .brokers
                        message: in mode SNI the host of a broker must be in the domain,
                          because the proxies accept no other host names
                        rule: self.mode != 'SNI' || !has(self.brokers) || !has(self.domain)
                          || self.brokers.all(b, !has(b.host) || b.host.endsWith('.'
                          + self.domain))
                      - fieldPath: .brokers
                        message: 'a broker cannot have the bootstrap host name, which
                          leads to any broker: give it another host'
                        rule: 'self.mode != ''SNI'' || !has(self.brokers) || !has(self.domain)
                          || self.brokers.all(b, !has(b.host) || b.host != (has(self.bootstrapHost)
                          ? self.bootstrapHost : ''bootstrap'') + ''.'' + self.domain)'
                      - fieldPath: .bootstrapHost
                        message: 'bootstrapHost must not look like the host name of
                          a broker: choose another one, such as bootstrap'
                        rule: '!has(self.bootstrapHost) || !self.bootstrapHost.matches(''^''
                          + (has(self.brokerHost) ? self.brokerHost : ''broker-{id}'').replace(''{id}'',
                          ''[0-9]+'') + ''$'')'
                    name:
                      description: Name of the listener, in lowercase. Kafka shows
                        it in uppercase.
                      maxLength: 15
                      type: string
                      x-kubernetes-validations:
                      - message: name must start with a letter, contain only lower-case
                          letters, digits and '-', and not end with '-'
                        rule: self.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
                      - message: 'Koperator uses the listener names controller and
                          replication for the traffic between nodes: choose another
                          name'
                        rule: '!(self in [''controller'', ''replication''])'
                    port:
                      description: Port of the listener on every broker.
                      format: int32
                      maximum: 65535
                      minimum: 1024
                      type: integer
                      x-kubernetes-validations:
                      - message: 'Koperator uses the ports 9090 and 9091 for the traffic
                          between nodes: choose another port'
                        rule: '!(self in [9090, 9091])'
                    tls:
                      description: TLS settings. By default, the listener uses certificates
                        from the cluster's CA.
                      properties:
                        certificate:
                          description: A custom certificate that the listener presents
                            instead of one from the cluster's CA.
                          properties:
                            secretName:
                              description: |-
                                Name of a kubernetes.io/tls Secret in the cluster's namespace, such as one from cert-manager. The certificate
                                must cover the listener's bootstrap address and all its broker host names. Brokers reload it without a restart
                                when the Secret changes.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - secretName
                          type: object
                        clientCAs:
                          description: CAs whose client certificates the listener
                            accepts in addition to those of the cluster's CA.
                          properties:
                            key:
                              description: Key of the certificates in the Secret.
                                Defaults to ca.crt.
                              maxLength: 253
                              pattern: ^[-._a-zA-Z0-9]+$
                              type: string
                            secretName:
                              description: |-
                                Name of the Secret, in the cluster's namespace. Brokers reload it without a restart, and stop trusting its CAs an
                                hour after it is deleted.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - secretName
                          type: object
                        enabled:
                          description: Set to false to disable TLS. Anyone on the
                            network can then read the traffic.
                          type: boolean
                      type: object
                      x-kubernetes-validations:
                      - fieldPath: .certificate
                        message: 'a listener without encryption has no certificate:
                          remove certificate, or enabled'
                        rule: '!has(self.certificate) || !has(self.enabled) || self.enabled'
                  required:
                  - name
                  - port
                  type: object
                  x-kubernetes-validations:
                  - fieldPath: .port
                    message: 'the Envoy proxies use port 19001 for probes and metrics:
                      choose another port for a listener with external'
                    rule: '!has(self.external) || self.port != 19001'
                  - fieldPath: .tls.enabled
                    message: 'a listener with external needs TLS, or anyone on the
                      network can read the traffic: remove tls.enabled. To accept
                      that risk, set external.allowWithoutTLS and use mode PortPerBroker,
                      because mode SNI routes by the TLS handshake'
                    rule: '!has(self.external) || !has(self.tls) || !has(self.tls.enabled)
                      || self.tls.enabled || self.external.mode == ''PortPerBroker''
                      && self.external.?allowWithoutTLS.orValue(false)'
                  - fieldPath: .authentication.plain
                    message: 'PLAIN needs TLS, or anyone on the network can read the
                      passwords: remove tls.enabled. To accept that risk, set plain.allowWithoutTLS'
                    rule: '!has(self.authentication) || !has(self.authentication.plain)
                      || self.?tls.?enabled.orValue(true) || self.authentication.plain.?allowWithoutTLS.orValue(false)'
                  - fieldPath: .authentication.type
                    message: 'type TLS needs encryption, because clients show their
                      certificate in the TLS handshake: remove tls.enabled, or choose
                      another type'
                    rule: '!has(self.authentication) || self.authentication.type !=
                      ''TLS'' || !has(self.tls) || !has(self.tls.enabled) || self.tls.enabled'
                  - fieldPath: .authentication.type
                    message: 'types OAuth and Custom need encryption, because whoever
                      reads a token or a password can use it: remove tls.enabled,
                      or choose another type'
                    rule: '!has(self.authentication) || !(self.authentication.type
                      in [''OAuth'', ''Custom'']) || !has(self.tls) || !has(self.tls.enabled)
                      || self.tls.enabled'
                  - fieldPath: .external
                    message: 'a listener without TLS cannot get external access with
                      TLS, because clients outside would reach it before the brokers
                      have restarted with TLS: add a listener, move the clients to
                      it, then remove this one'
                    rule: '!has(self.external) || !has(oldSelf.tls) || !has(oldSelf.tls.enabled)
                      || oldSelf.tls.enabled || !self.?tls.?enabled.orValue(true)'
                  - fieldPath: .advertisedDomain
                    message: 'advertisedDomain is for clients inside Kubernetes: use
                      external.domain'
                    rule: '!has(self.external) || !has(self.advertisedDomain)'
                  - fieldPath: .direct
                    message: 'a broker advertises one address per listener: use only
                      one of direct, external and advertisedDomain'
                    rule: '!has(self.direct) || !has(self.external) && !has(self.advertisedDomain)'
                  - fieldPath: .tls.enabled
                    message: 'a listener with direct needs TLS, or anyone on the network
                      can read the traffic: remove tls.enabled. To accept that risk,
                      set direct.allowWithoutTLS'
                    rule: '!has(self.direct) || self.?tls.?enabled.orValue(true) ||
                      self.direct.?allowWithoutTLS.orValue(false)'
                  - message: 'a listener cannot change between direct and external,
                      because its clients would lose their addresses: add another
                      listener, move the clients to it, then remove this one'
                    rule: '!(has(self.direct) && has(oldSelf.external)) && !(has(self.external)
                      && has(oldSelf.direct))'
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              logging:
                description: Kafka's log levels and format. Changes take effect within
                  two minutes, without a restart.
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
              metadataVersion:
                description: |-
                  Kafka release whose feature levels, such as metadata.version, the cluster uses, in quotes, such as "4.2". By default, it follows spec.version after
                  metadataVersionDelay. Raising it is irreversible, so pin it until you are sure that you will not downgrade.
                maxLength: 8
                type: string
                x-kubernetes-validations:
                - message: 'metadataVersion must be a release of Apache Kafka 4, such
                    as ''4.2'': write two numbers in quotes, without -IV'
                  rule: self.matches('^4[.](0|[1-9][0-9]{0,2})$')
              metadataVersionDelay:
                description: |-
                  How long all nodes must have run a new Kafka release before metadata.version follows, such as 168h. Until then, you
                  can change version back. It has no effect while metadataVersion is set. Defaults to 168h, and 0s turns the delay off.
                maxLength: 20
                type: string
                x-kubernetes-validations:
                - message: metadataVersionDelay must be a duration in hours, minutes
                    or seconds, such as 168h for a week
                  rule: self.matches('^([0-9]{1,5}(s|m|h))+$')
              metrics:
                description: |-
                  Exposes Prometheus metrics for Kafka and Cruise Control on port 9404, protected by TLS and a password. Adding or
                  removing this field triggers a rolling restart.
                properties:
                  image:
                    description: |-
                      Image with a shell and the agent's jar, version 1.0.1 or later. Defaults to the image installed with Koperator. A
                      new default restarts no Kafka node: each node picks it up when its Pod is next recreated.
                    maxLength: 512
                    minLength: 1
                    type: string
                  interval:
                    description: Time between scrapes in the PodMonitor, such as 1m.
                      Defaults to that of your Prometheus.
                    maxLength: 8
                    type: string
                    x-kubernetes-validations:
                    - message: must be whole minutes or seconds from 1s to 2m, such
                        as 45s or 1m30s
                      rule: self.matches('^([0-9]+m|[0-9]+s|[0-9]+m[0-9]+s)$') &&
                        duration(self) >= duration('1s') && duration(self) <= duration('2m')
                  jar:
                    description: Path to the jar in the image. It can contain the
                      * wildcard. Defaults to /opt/jmx-exporter/*.jar.
                    maxLength: 512
                    type: string
                    x-kubernetes-validations:
                    - message: jar must be the absolute path of a .jar file; it can
                        contain '*'
                      rule: self.matches('^/[-A-Za-z0-9._/*]+[.]jar$')
                  maxUserSeries:
                    description: |-
                      Limits the series of users, on all brokers together. Users are chosen in the order of the list, and then by age,
                      up to 2,000 of them. Defaults to 50000.
                    format: int32
                    maximum: 1000000
                    minimum: 100
                    type: integer
                  metricRelabelings:
                    description: Prometheus relabeling steps for the scraped series,
                      for example to drop some.
                    items:
                      description: Relabeling is a step of Prometheus' relabel_config,
                        in the format of a PodMonitor.
                      properties:
                        action:
                          description: What the step does. Defaults to replace.
                          enum:
                          - replace
                          - keep
                          - drop
                          - labelmap
                          - labeldrop
                          - labelkeep
                          - lowercase
                          - uppercase
                          - keepequal
                          - dropequal
                          type: string
                        regex:
                          description: Regular expression that must match the whole
                            value. Defaults to (.*).
                          maxLength: 4096
                          type: string
                        replacement:
                          description: The result, in which $1 is the first group
                            of regex. Defaults to $1.
                          maxLength: 1024
                          type: string
                        separator:
                          description: Joins the values of sourceLabels. Defaults
                            to a semicolon.
                          maxLength: 16
                          type: string
                        sourceLabels:
                          description: Labels whose values are joined and matched
                            against regex.
                          items:
                            maxLength: 256
                            type: string
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                        targetLabel:
                          description: Label that receives the result.
                          maxLength: 256
                          type: string
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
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
                  relabelings:
                    description: Prometheus relabeling steps for the PodMonitor's
                      targets, applied after Koperator's own.
                    items:
                      description: Relabeling is a step of Prometheus' relabel_config,
                        in the format of a PodMonitor.
                      properties:
                        action:
                          description: What the step does. Defaults to replace.
                          enum:
                          - replace
                          - keep
                          - drop
                          - labelmap
                          - labeldrop
                          - labelkeep
                          - lowercase
                          - uppercase
                          - keepequal
                          - dropequal
                          type: string
                        regex:
                          description: Regular expression that must match the whole
                            value. Defaults to (.*).
                          maxLength: 4096
                          type: string
                        replacement:
                          description: The result, in which $1 is the first group
                            of regex. Defaults to $1.
                          maxLength: 1024
                          type: string
                        separator:
                          description: Joins the values of sourceLabels. Defaults
                            to a semicolon.
                          maxLength: 16
                          type: string
                        sourceLabels:
                          description: Labels whose values are joined and matched
                            against regex.
                          items:
                            maxLength: 256
                            type: string
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                        targetLabel:
                          description: Label that receives the result.
                          maxLength: 256
                          type: string
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  rules:
                    description: Your own rules for Kafka's JMX exporter. They add
                      to Koperator's series. Changes need no restart.
                    properties:
                      configMapName:
                        description: Name of the ConfigMap, in the cluster's namespace.
                          If it is missing or invalid, the last valid rules stay in
                          use.
                        maxLength: 253
                        minLength: 1
                        type: string
                      key:
                        description: Key of the configuration. Defaults to the ConfigMap's
                          only key.
                        maxLength: 253
                        type: string
                    required:
                    - configMapName
                    type: object
                  scrapeTimeout:
                    description: |-
                      Time that a scrape may take, such as 45s. It needs an interval that is at least as long. Defaults to that of your
                      Prometheus, usually 10s.
                    maxLength: 8
                    type: string
                    x-kubernetes-validations:
                    - message: must be whole minutes or seconds from 1s to 2m, such
                        as 45s or 1m30s
                      rule: self.matches('^([0-9]+m|[0-9]+s|[0-9]+m[0-9]+s)$') &&
                        duration(self) >= duration('1s') && duration(self) <= duration('2m')
                  topics:
                    description: |-
                      Topics to export per-topic traffic metrics for, at three series per topic and broker. Names can contain the *
                      wildcard. Defaults to none. Changes need no restart.
                    items:
                      maxLength: 249
                      pattern: ^[-A-Za-z0-9._*]+$
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  users:
                    description: |-
                      Users to export byte rates and throttle times for, at four series per user and broker. `kubectl koperator top`
                      shows them too. The * wildcard matches the names of KafkaUsers, such as payments.* for a namespace. Defaults to
                      none. Changes need no restart.
                    items:
                      maxLength: 512
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
                x-kubernetes-validations:
                - fieldPath: .interval
                  message: set interval to at least scrapeTimeout, or the Prometheus
                    operator may reject the PodMonitor
                  rule: '!has(self.scrapeTimeout) || has(self.interval) && duration(self.scrapeTimeout)
                    <= duration(self.interval)'
              networkPolicies:
                description: The cluster's NetworkPolicies.
                properties:
                  egress:
                    description: |-
                      Restricts Kafka, the proxies and Cruise Control to connecting to each other, Koperator and DNS. Set it if the
                      namespace denies egress by default, because Kafka needs these connections. Add your own NetworkPolicy for plugins
                      and sidecars that connect elsewhere.
                    type: boolean
                  enabled:
                    description: Set to false if the platform manages all NetworkPolicies.
                      Koperator then deletes its own. Defaults to true.
                    type: boolean
                type: object
              nodeGroups:
                description: 'Groups of Kafka nodes: brokers, controllers, or combined
                  nodes.'
                items:
                  description: |-
                    NodeGroup is a group of Kafka nodes with the same roles, volumes and
                    settings.
                  properties:
                    config:
                      description: |-
                        Kafka properties, as in server.properties. Numbers and booleans need no quotes. Per property, the node overrides
                        its group, and the group overrides the cluster. The SpecAccepted condition reports unknown properties and invalid
                        values.

                        Koperator applies dynamic configuration without a restart. Other changes trigger a rolling restart according to
                        spec.rollout, and status.nodes[].restartReason shows each pending restart.
                      maxProperties: 256
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    ids:
                      description: |-
                        IDs of the group's nodes (node.id), unique within the cluster.

                        Add an ID to add a node, or remove one to decommission it. Koperator first drains the broker, and deletes its Pod
                        and volumes only when Kafka reports no replicas on them. Restore the ID to cancel the removal.
                      items:
                        format: int32
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      maxItems: 1000
                      type: array
                      x-kubernetes-list-type: set
                    jvm:
                      description: JVM settings for Kafka.
                      properties:
                        heap:
                          description: |-
                            Heap size (-Xms and -Xmx), such as 4Gi. Defaults to half the memory request, up to 6Gi, or to 1Gi without a
                            request. Kafka uses the remaining memory as page cache.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: heap must be a quantity of at least 32Mi, such
                              as 4Gi
                            rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                              && quantity(self).compareTo(quantity(''32Mi'')) >= 0'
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
                    metadataVolume:
                      description: |-
                        Name of the volume for the metadata log, which both brokers and controllers keep. Required only if the group has
                        several volumes. The metadata log cannot move to another volume later.
                      maxLength: 20
                      type: string
                    name:
                      description: Name of the group.
                      maxLength: 40
                      type: string
                      x-kubernetes-validations:
                      - message: name must start with a letter, contain only lower-case
                          letters, digits and '-', and not end with '-'
                        rule: self.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
                    podTemplate:
                      description: |-
                        Strategic merge patch for the Pod: metadata.labels, metadata.annotations and spec. The main container is named
                        kafka.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    resources:
                      description: |-
                        CPU and memory for the Kafka container. They replace the inherited resources as a whole, so repeat any values
                        that you want to keep. New amounts are applied in place, unless they change the heap (see jvm.heap) or the QoS
                        class. Adding or removing a request or limit requires a restart.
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
                    roles:
                      description: |-
                        Roles of the group's nodes: controller, broker, or both (combined nodes, for small clusters). A node's roles
                        cannot change.
                      items:
                        description: Role is a KRaft role, as in process.roles (KIP-500).
                        enum:
                        - controller
                        - broker
                        type: string
                      maxItems: 2
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                    volumes:
                      description: Volumes for each node in the group. List several
                        for JBOD.
                      items:
                        description: Volume is a PersistentVolumeClaim (PVC) that
                          holds one Kafka log directory. It is mounted at /var/lib/kafka/NAME.
                        properties:
                          existing:
                            description: |-
                              An existing PVC with the node's data, instead of a new one. Only for spec.nodes, and requires spec.adoption. Koperator
                              never formats it.
                            properties:
                              claimName:
                                description: Name of the PVC, in the cluster's namespace.
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                type: string
                              directory:
                                description: |-
                                  Log directory, relative to the root of the volume, such as kafka-log0. Defaults to the only top-level directory with
                                  a meta.properties.
                                maxLength: 200
                                pattern: ^[A-Za-z0-9_][-A-Za-z0-9_.]*(/[A-Za-z0-9_][-A-Za-z0-9_.]*)*$
                                type: string
                            required:
                            - claimName
                            type: object
                          metadata:
                            description: Labels and annotations for the PVC, in addition
                              to spec.commonMetadata.
                            properties:
                              annotations:
                                additionalProperties:
                                  description: AnnotationValue is the value of an
                                    annotation.
                                  maxLength: 4096
                                  type: string
                                description: Annotations to add.
                                maxProperties: 32
                                type: object
                                x-kubernetes-validations:
                                - message: each key must be a name of at most 63 letters,
                                    digits, '-', '_' and '.', with an optional lower-case
                                    DNS prefix, such as example.com/team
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
                                - message: each key must be a name of at most 63 letters,
                                    digits, '-', '_' and '.', with an optional lower-case
                                    DNS prefix, such as example.com/team
                                  rule: self.all(k, !format.qualifiedName().validate(k).hasValue())
                            type: object
                          name:
                            description: Name of the volume. For example, volume b
                              of node 102 in the orders cluster is the PVC orders-102-b.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: the name of a volume must contain only lower-case
                                letters and digits, such as a
                              rule: self.matches('^[a-z0-9]+$')
                          size:
                            description: |-
                              Size of the volume, such as 100Gi. It can grow if the StorageClass allows expansion. It never shrinks: if you
                              override a group's volume with a smaller size, the existing volume keeps its size.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: 'size must be a quantity greater than zero
                                with a unit, such as 100Gi, and at least 1Mi: a plain
                                number means bytes, and m thousandths of a byte'
                              optionalOldSelf: true
                              rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                                && (quantity(self).compareTo(quantity(''1Mi'')) >=
                                0 || oldSelf.hasValue() && self == oldSelf.value())'
                          storageClassName:
                            description: |-
                              StorageClass of the volume. Defaults to the Kubernetes cluster's default StorageClass. It can only be
                              corrected until the PVC is bound.
                            maxLength: 253
                            type: string
                          volumeAttributesClassName:
                            description: |-
                              VolumeAttributesClass of the volume, which sets IOPS or throughput. Changing it restarts nothing. Requires
                              Kubernetes 1.34 and a CSI driver that supports it.
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                      maxItems: 32
                      minItems: 1
                      type: array
                      x-kubernetes-list-map-keys:
                      - name
                      x-kubernetes-list-type: map
                      x-kubernetes-validations:
                      - message: every volume of a group needs a size, such as 100Gi
                        rule: self.all(v, has(v.size))
                      - message: 'an existing PVC belongs to one node: move existing
                          to spec.nodes[].volumes'
                        rule: self.all(v, !has(v.existing))
                  required:
                  - name
                  - roles
                  - volumes
                  type: object
                  x-kubernetes-validations:
                  - fieldPath: .volumes
                    message: 'a group with the role controller alone stores only the
                      metadata log: give it exactly one volume'
                    rule: '''broker'' in self.roles || self.volumes.size() == 1'
                  - fieldPath: .metadataVolume
                    message: a group with several volumes needs metadataVolume, the
                      name of the volume that holds the metadata log
                    rule: 'has(self.metadataVolume) ? self.volumes.exists(v, v.name
                      == self.metadataVolume) : self.volumes.size() == 1'
                maxItems: 32
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              nodeServices:
                description: By default, each node has a ClusterIP Service, and its
                  host name resolves to that address for life.
                properties:
                  enabled:
                    description: |-
                      Set to false if clients can reach Pod IPs but no ClusterIP. Host names then resolve to Pod IPs, so clients can wait a minute
                      after a restart. Existing Services stay until you delete them. Changing it restarts nothing. Defaults to true.
                    type: boolean
                type: object
              nodes:
                description: Per-node overrides of the group's settings.
                items:
                  description: Node holds one node's overrides of its group's settings.
                  properties:
                    alias:
                      description: |-
                        A second host name for the node, such as the one it had before an adoption: HOST.SERVICE.NAMESPACE.svc or
                        SERVICE.NAMESPACE.svc, with or without the cluster domain. Koperator creates that Service.
                      maxLength: 253
                      pattern: ^([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?[.])?[a-z]([-a-z0-9]{0,61}[a-z0-9])?[.][-a-z0-9]+[.]svc([.][-a-z0-9]+)*$
                      type: string
                    config:
                      description: |-
                        Kafka properties, as in server.properties. Numbers and booleans need no quotes. Per property, the node overrides
                        its group, and the group overrides the cluster. The SpecAccepted condition reports unknown properties and invalid
                        values.

                        Koperator applies dynamic configuration without a restart. Other changes trigger a rolling restart according to
                        spec.rollout, and status.nodes[].restartReason shows each pending restart.
                      maxProperties: 256
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    id:
                      description: |-
                        ID of the node. If no group lists it, the entry has no effect and the SpecAccepted condition says so. A node that
                        is being removed still uses its entry if it restarts.
                      format: int32
                      maximum: 2147483647
                      minimum: 0
                      type: integer
                    jvm:
                      description: JVM settings for Kafka.
                      properties:
                        heap:
                          description: |-
                            Heap size (-Xms and -Xmx), such as 4Gi. Defaults to half the memory request, up to 6Gi, or to 1Gi without a
                            request. Kafka uses the remaining memory as page cache.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: heap must be a quantity of at least 32Mi, such
                              as 4Gi
                            rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                              && quantity(self).compareTo(quantity(''32Mi'')) >= 0'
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
                    paused:
                      description: Pauses changes to this node. It is still recovered
                        if it fails.
                      type: boolean
                    podTemplate:
                      description: |-
                        Strategic merge patch for the Pod: metadata.labels, metadata.annotations and spec. The main container is named
                        kafka.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    resources:
                      description: |-
                        CPU and memory for the Kafka container. They replace the inherited resources as a whole, so repeat any values
                        that you want to keep. New amounts are applied in place, unless they change the heap (see jvm.heap) or the QoS
                        class. Adding or removing a request or limit requires a restart.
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
                    stopped:
                      description: |-
                        Stops this node, and keeps its volumes and replicas. It waits while a partition would fall below min.insync.replicas,
                        or the quorum would lose its majority.
                      type: boolean
                    volumes:
                      description: Volumes for this node only. A new name adds a volume,
                        and the name of a group volume overrides that volume.
                      items:
                        description: Volume is a PersistentVolumeClaim (PVC) that
                          holds one Kafka log directory. It is mounted at /var/lib/kafka/NAME.
                        properties:
                          existing:
                            description: |-
                              An existing PVC with the node's data, instead of a new one. Only for spec.nodes, and requires spec.adoption. Koperator
                              never formats it.
                            properties:
                              claimName:
                                description: Name of the PVC, in the cluster's namespace.
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                type: string
                              directory:
                                description: |-
                                  Log directory, relative to the root of the volume, such as kafka-log0. Defaults to the only top-level directory with
                                  a meta.properties.
                                maxLength: 200
                                pattern: ^[A-Za-z0-9_][-A-Za-z0-9_.]*(/[A-Za-z0-9_][-A-Za-z0-9_.]*)*$
                                type: string
                            required:
                            - claimName
                            type: object
                          metadata:
                            description: Labels and annotations for the PVC, in addition
                              to spec.commonMetadata.
                            properties:
                              annotations:
                                additionalProperties:
                                  description: AnnotationValue is the value of an
                                    annotation.
                                  maxLength: 4096
                                  type: string
                                description: Annotations to add.
                                maxProperties: 32
                                type: object
                                x-kubernetes-validations:
                                - message: each key must be a name of at most 63 letters,
                                    digits, '-', '_' and '.', with an optional lower-case
                                    DNS prefix, such as example.com/team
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
                                - message: each key must be a name of at most 63 letters,
                                    digits, '-', '_' and '.', with an optional lower-case
                                    DNS prefix, such as example.com/team
                                  rule: self.all(k, !format.qualifiedName().validate(k).hasValue())
                            type: object
                          name:
                            description: Name of the volume. For example, volume b
                              of node 102 in the orders cluster is the PVC orders-102-b.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: the name of a volume must contain only lower-case
                                letters and digits, such as a
                              rule: self.matches('^[a-z0-9]+$')
                          size:
                            description: |-
                              Size of the volume, such as 100Gi. It can grow if the StorageClass allows expansion. It never shrinks: if you
                              override a group's volume with a smaller size, the existing volume keeps its size.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: 'size must be a quantity greater than zero
                                with a unit, such as 100Gi, and at least 1Mi: a plain
                                number means bytes, and m thousandths of a byte'
                              optionalOldSelf: true
                              rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                                && (quantity(self).compareTo(quantity(''1Mi'')) >=
                                0 || oldSelf.hasValue() && self == oldSelf.value())'
                          storageClassName:
                            description: |-
                              StorageClass of the volume. Defaults to the Kubernetes cluster's default StorageClass. It can only be
                              corrected until the PVC is bound.
                            maxLength: 253
                            type: string
                          volumeAttributesClassName:
                            description: |-
                              VolumeAttributesClass of the volume, which sets IOPS or throughput. Changing it restarts nothing. Requires
                              Kubernetes 1.34 and a CSI driver that supports it.
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                      maxItems: 32
                      type: array
                      x-kubernetes-list-map-keys:
                      - name
                      x-kubernetes-list-type: map
                  required:
                  - id
                  type: object
                maxItems: 1000
                type: array
                x-kubernetes-list-map-keys:
                - id
                x-kubernetes-list-type: map
              paused:
                description: |-
                  Pauses changes to all nodes. Failed nodes are still recovered, and a certificate that is about to expire or a
                  revoked PLAIN password still triggers a restart.
                type: boolean
              plugins:
                description: Jars to add to Kafka's class path, such as an authorizer
                  or a login module. Changing them triggers a rolling restart.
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
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              podTemplate:
                description: |-
                  Strategic merge patch for the Pod: metadata.labels, metadata.annotations and spec. The main container is named
                  kafka.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              rackAwareness:
                description: |-
                  Racks make Kafka spread a partition's replicas. By default, a broker's rack is its zone, if all worker nodes that it
                  can run on have one. Changing the label, or turning racks off, triggers a rolling restart.
                properties:
                  enabled:
                    description: Set to false to give brokers no rack. Defaults to
                      true.
                    type: boolean
                  followerFetching:
                    description: |-
                      Lets a consumer that sets client.rack read from a replica in its own rack (KIP-392), which saves cross-zone traffic.
                      Backup and Connect workers do so. Defaults to true.
                    type: boolean
                  nodeLabel:
                    default: topology.kubernetes.io/zone
                    description: Worker node label whose value becomes the broker's
                      rack (broker.rack). Defaults to topology.kubernetes.io/zone.
                    maxLength: 317
                    type: string
                    x-kubernetes-validations:
                    - message: nodeLabel must be the key of a label of Kubernetes
                        Nodes, such as topology.kubernetes.io/zone
                      rule: self.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$')
                type: object
              rebalancing:
                description: |-
                  By default, Koperator reassigns partitions when brokers or volumes are added or removed, and recreates the replicas
                  of a broker that has failed. These settings change that.
                properties:
                  addBrokers:
                    default: true
                    description: Rebalances onto new brokers. Defaults to true.
                    type: boolean
                  approval:
                    default: Automatic
                    description: 'Automatic (default), or Manual: no data moves until
                      a user approves the operation''s proposal.'
                    enum:
                    - Automatic
                    - Manual
                    type: string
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
                        description: Maximum concurrent replica movements between
                          each broker's volumes.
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
                        description: Maximum concurrent leader movements to or from
                          each broker.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      perBroker:
                        description: Maximum concurrent replica movements to or from
                          each broker.
                        format: int32
                        maximum: 10000
                        minimum: 1
                        type: integer
                    type: object
                  enabled:
                    description: Set to false to turn off all of the following. Koperator
                      still changes replication factors. Defaults to true.
                    type: boolean
                  fixOfflineReplicas:
                    description: Recreates offline replicas, such as those on a failed
                      volume, on other brokers.
                    properties:
                      after:
                        description: |-
                          How long a replica must be offline before it is replaced, such as 1h. Until then, a broker that is down blocks
                          new operations. Defaults to 5m for a failed volume and 30m for a broker that is down.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: after must be a duration, such as 30m or 1h
                          rule: self.matches('^([0-9]+(s|m|h))+$')
                      enabled:
                        default: true
                        description: |-
                          Whether offline replicas are replaced automatically. If false, a broker that is down blocks operations until it
                          returns or you create a FixOfflineReplicas operation. Defaults to true.
                        type: boolean
                    type: object
                  maxDataToMove:
                    description: Proposals that move more data than this, such as
                      500Gi, always require approval.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: maxDataToMove must be a quantity, such as 500Gi
                      rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) &&
                        quantity(self).compareTo(quantity(''0'')) >= 0'
                  rebalance:
                    description: Rebalances the cluster on a schedule, or when its
                      goals are violated.
                    properties:
                      onGoalViolation:
                        description: |-
                          Rebalances the cluster when a goal is violated, unless a broker is down or other work is in progress. Enable it
                          with `onGoalViolation: {}`. For the built-in engine, a violation is a rack or capacity violation, or an imbalance
                          above 30%. A goal that a rebalance fails to meet triggers no further rebalance until it has been met. Adding or
                          removing this field restarts Cruise Control.
                        properties:
                          additionalGoals:
                            description: |-
                              More goals of the built-in engine that start a rebalance: TopicDistribution and TrafficDistribution. Every
                              rebalance pursues both, and the Balanced condition reports them, even if they are not listed.
                            items:
                              enum:
                              - TopicDistribution
                              - TrafficDistribution
                              maxLength: 32
                              type: string
                            maxItems: 2
                            type: array
                            x-kubernetes-list-type: set
                          cooldown:
                            description: Minimum time between the last rebalance and
                              the next, such as 12h. Defaults to 24h.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: cooldown must be a duration, such as 12h or
                                90m
                              rule: self.matches('^([0-9]+(s|m|h))+$')
                          windows:
                            description: |-
                              Maintenance windows in which the rebalance may start. Defaults to any time. A running reassignment continues
                              after the window closes. A rebalance that misses its window, or needs a retry after it, is withdrawn and
                              recreated in the next window. If a user approved it, it waits for the next window instead.
                            items:
                              description: Window is a recurring maintenance window,
                                such as every Saturday night.
                              properties:
                                duration:
                                  description: Length of the window, such as 4h.
                                  maxLength: 20
                                  type: string
                                  x-kubernetes-validations:
                                  - message: duration must be a duration, such as
                                      4h or 90m
                                    rule: self.matches('^([0-9]+(s|m|h))+$')
                                schedule:
                                  description: 'Cron schedule for the start of the
                                    window: `0 2 * * 6` means Saturdays at 02:00.'
                                  maxLength: 128
                                  minLength: 1
                                  type: string
                                timeZone:
                                  default: UTC
                                  description: Time zone of the schedule, such as
                                    Europe/Budapest. Defaults to UTC.
                                  maxLength: 64
                                  type: string
                                  x-kubernetes-validations:
                                  - message: timeZone must be a name from the time
                                      zone database, such as Europe/Budapest
                                    rule: self.matches('^[A-Za-z0-9+_/-]+$')
                              required:
                              - duration
                              - schedule
                              type: object
                            maxItems: 16
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                      schedule:
                        description: |-
                          Cron schedule for rebalances: `0 3 * * 6` means Saturdays at 03:00. A run is skipped if the previous one is still
                          in progress.
                        maxLength: 128
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: schedule must have five fields, such as '0 3 *
                            * 6', or be one of @hourly, @daily, @weekly, @monthly
                            and @yearly
                          rule: self.matches('^(@(yearly|annually|monthly|weekly|daily|midnight|hourly)|[-0-9*/,]+(
                            +[-0-9*/,?]+){2} +[-0-9A-Za-z*/,]+ +[-0-9A-Za-z*/,?]+)$')
                      timeZone:
                        default: UTC
                        description: Time zone of the schedule, such as Europe/Budapest.
                          Defaults to UTC.
                        maxLength: 64
                        type: string
                        x-kubernetes-validations:
                        - message: timeZone must be a name from the time zone database,
                            such as Europe/Budapest
                          rule: self.matches('^[A-Za-z0-9+_/-]+$')
                    type: object
                    x-kubernetes-validations:
                    - message: rebalance needs a schedule, such as '0 3 * * 6', or
                        onGoalViolation, which can be {}
                      rule: has(self.schedule) || has(self.onGoalViolation)
                  rebalanceDisks:
                    default: true
                    description: Rebalances a broker's data across its volumes when
                      a volume is added. Defaults to true.
                    type: boolean
                  removeBrokers:
                    default: true
                    description: Drains brokers that are removed from the spec. Defaults
                      to true.
                    type: boolean
                  removeDisks:
                    default: true
                    description: Drains volumes that are removed from the spec. Defaults
                      to true.
                    type: boolean
                  replicationThrottle:
                    description: |-
                      Bandwidth per broker for copying replicas between brokers or volumes, in bytes per second, such as 50Mi.
                      Koperator adds the moving partitions' own traffic, so that the copies catch up. You can change it while data
                      moves. Defaults to 50Mi for the built-in engine's automatic operations, and otherwise to no limit. That engine
                      slows down further while other replicas fall behind.
                    maxLength: 20
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: replicationThrottle must be a quantity of bytes per
                        second, such as 50Mi
                      rule: 'type(self) == int ? self >= 1024 : !self.matches(''[eE][-+0-9]'')
                        && isQuantity(self) && quantity(self).compareTo(quantity(''1Ki''))
                        >= 0'
                type: object
              resources:
                description: |-
                  CPU and memory for the Kafka container. They replace the inherited resources as a whole, so repeat any values
                  that you want to keep. New amounts are applied in place, unless they change the heap (see jvm.heap) or the QoS
                  class. Adding or removing a request or limit requires a restart.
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
              rollout:
                description: When and how rolling restarts happen.
                properties:
                  maxUnavailable:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      Maximum number of brokers that restart in parallel, as a number or a percentage of all brokers, such as 25%.
                      Defaults to 10%, and is always at least one. A batch comes from one rack, and must leave every partition with
                      min.insync.replicas. The first broker with a new configuration restarts alone, as a canary.
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: maxUnavailable must be a number of brokers, such as
                        3, or a part of them, such as 25%
                      rule: 'type(self) == int ? self >= 1 : self.matches(''^([1-9][0-9]?|100)%$'')'
                  policy:
                    default: Automatic
                    description: |-
                      Automatic (default) restarts nodes as soon as it is safe. Window restarts them only during the maintenance
                      windows. Manual restarts only nodes whose Pods have the kafka.koperator.dev/restart annotation, which requests a
                      restart under any policy.
                    enum:
                    - Automatic
                    - Manual
                    - Window
                    type: string
                  unprotectedPartitions:
                    default: Allow
                    description: |-
                      How to handle partitions whose replication factor does not exceed min.insync.replicas, which are not writable
                      while one of their brokers restarts. Allow (default) restarts the broker anyway. Block waits until they have more
                      replicas.
                    enum:
                    - Allow
                    - Block
                    type: string
                  windows:
                    description: |-
                      Maintenance windows for the Window policy. A node's restart that is in progress finishes even if the window
                      closes.
                    items:
                      description: Window is a recurring maintenance window, such
                        as every Saturday night.
                      properties:
                        duration:
                          description: Length of the window, such as 4h.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: duration must be a duration, such as 4h or 90m
                            rule: self.matches('^([0-9]+(s|m|h))+$')
                        schedule:
                          description: 'Cron schedule for the start of the window:
                            `0 2 * * 6` means Saturdays at 02:00.'
                          maxLength: 128
                          minLength: 1
                          type: string
                        timeZone:
                          default: UTC
                          description: Time zone of the schedule, such as Europe/Budapest.
                            Defaults to UTC.
                          maxLength: 64
                          type: string
                          x-kubernetes-validations:
                          - message: timeZone must be a name from the time zone database,
                              such as Europe/Budapest
                            rule: self.matches('^[A-Za-z0-9+_/-]+$')
                      required:
                      - duration
                      - schedule
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
                x-kubernetes-validations:
                - fieldPath: .windows
                  message: 'the policy Window needs windows, such as {schedule: ''0
                    2 * * 6'', duration: 4h}'
                  rule: self.policy != 'Window' || (has(self.windows) && self.windows.size()
                    > 0)
              spreading:
                description: |-
                  How new nodes are spread over worker nodes and zones. With Required (default), a new node waits up to five minutes for
                  a place that keeps the spread even. With Preferred, the scheduler can choose another at once.
                enum:
                - Required
                - Preferred
                type: string
              stopped:
                description: Stops all nodes, brokers first, and keeps their volumes.
                  Set it back to false to start the cluster with its data.
                type: boolean
              tieredStorage:
                description: Lets topics offload old segments to remote storage, with
                  remote.storage.enable. Changing it triggers a rolling restart.
                properties:
                  className:
                    description: Class that implements RemoteStorageManager.
                    maxLength: 300
                    type: string
                    x-kubernetes-validations:
                    - message: must be the fully qualified name of a Java class, such
                        as com.example.Plugin
                      rule: self.matches('^[A-Za-z0-9_$]+([.][A-Za-z0-9_$]+)*$') &&
                        !self.endsWith('.class') && !self.endsWith('.jar')
                  config:
                    description: The plugin's properties, without the prefix rsm.config.
                      Put credentials in secretConfig.
                    maxProperties: 128
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  egressPorts:
                    description: TCP ports of the remote storage, which brokers may
                      connect to if networkPolicies.egress is set. Defaults to 443.
                    items:
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: set
                  plugin:
                    description: |-
                      Entry of spec.plugins with the RemoteStorageManager. It gets its own class loader. Leave it out if the class is in
                      the Kafka image.
                    maxLength: 40
                    type: string
                  secretConfig:
                    additionalProperties:
                      description: SecretKey is a key of a Secret.
                      maxLength: 253
                      pattern: ^[-._a-zA-Z0-9]+$
                      type: string
                    description: Maps properties of the plugin to keys of the Secret.
                      Brokers read the values at startup, through a config provider.
                    maxProperties: 16
                    type: object
                  secretName:
                    description: Name of a Secret with the plugin's credentials, in
                      the cluster's namespace.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - className
                type: object
                x-kubernetes-validations:
                - message: 'secretName and secretConfig go together: name the Secret,
                    and map each secret property to one of its keys'
                  rule: has(self.secretName) == has(self.secretConfig)
              version:
                description: |-
                  Apache Kafka version, such as 4.4.0. Changing it triggers a rolling restart, during which a topic stays writable
                  if its replication factor exceeds min.insync.replicas.
                maxLength: 16
                type: string
                x-kubernetes-validations:
                - message: 'version must be a version of Apache Kafka 4, such as 4.3.1:
                    write three numbers, without v or a suffix'
                  rule: self.matches('^4([.](0|[1-9][0-9]{0,2})){2}$')
              volumeDeletionPolicy:
                default: Retain
                description: |-
                  What happens to the PVCs when the KafkaCluster is deleted. Retain (default) keeps them and the cluster's CA, so a
                  new KafkaCluster with the same name starts with the existing data. Delete deletes them.
                enum:
                - Retain
                - Delete
                type: string
            required:
            - nodeGroups
            - version
            type: object
            x-kubernetes-validations:
            - fieldPath: .nodeGroups
              message: 'the cluster needs at least one controller, and should have
                three: give ids to a group with the role controller'
              rule: self.nodeGroups.exists(g, 'controller' in g.roles && g.?ids.orValue([]).size()
                > 0)
            - fieldPath: .rebalancing
              message: 'rebalancing and cruiseControl.automation are the same settings:
                move them all to rebalancing'
              rule: '!has(self.rebalancing) || !has(self.cruiseControl) || [self.rebalancing].all(a,
                a.?enabled.orValue(true) && a.addBrokers && a.removeBrokers && a.rebalanceDisks
                && a.removeDisks && a.approval == ''Automatic'' && !(has(a.fixOfflineReplicas)
                || has(a.rebalance) || has(a.replicationThrottle) || has(a.concurrency)
                || has(a.maxDataToMove))) || [self.cruiseControl.automation].all(a,
                a.?enabled.orValue(true) && a.addBrokers && a.removeBrokers && a.rebalanceDisks
                && a.removeDisks && a.approval == ''Automatic'' && !(has(a.fixOfflineReplicas)
                || has(a.rebalance) || has(a.replicationThrottle) || has(a.concurrency)
                || has(a.maxDataToMove)))'
            - fieldPath: .nodeGroups
              message: 'the cluster needs at least one broker: give ids to a group
                with the role broker'
              rule: self.nodeGroups.exists(g, 'broker' in g.roles && g.?ids.orValue([]).size()
                > 0)
            - fieldPath: .nodeGroups
              message: a cluster can have 1000 nodes at most
              rule: self.nodeGroups.map(g, g.?ids.orValue([]).size()).sum() <= 1000
            - fieldPath: .nodeGroups
              message: 'two groups have the same id, but a node belongs to one group:
                remove the id from one of them'
              rule: self.nodeGroups.all(g, !has(g.ids) || self.nodeGroups.all(o, o.name
                == g.name || !has(o.ids) || size(g.ids) + size(o.ids) in [size(g.ids
                + o.ids), size(o.ids + g.ids)]))
            - fieldPath: .nodeGroups
              message: 'the roles of a node cannot change: add a new id in a group
                with the other roles, then remove the old id'
              rule: oldSelf.nodeGroups.all(o, !has(o.ids) || self.nodeGroups.all(g,
                g.roles == o.roles || !has(g.ids) || size(g.ids + o.ids) == size(g.ids)
                + size(o.ids)))
            - fieldPath: .nodeGroups
              message: 'the metadata log of a node cannot move to another volume:
                keep the volume, and name it in metadataVolume if the group has several.
                To replace it, add new ids in another group, then remove the old ones'
              rule: 'oldSelf.nodeGroups.all(o, !has(o.ids) || self.nodeGroups.all(g,
                (has(g.metadataVolume) ? g.metadataVolume : g.volumes[0].name) ==
                (has(o.metadataVolume) ? o.metadataVolume : o.volumes[0].name) ||
                !has(g.ids) || size(g.ids + o.ids) == size(g.ids) + size(o.ids)))'
            - fieldPath: .nodes
              message: a volume that a node has and its group has not needs a size,
                such as 100Gi
              rule: '!has(self.nodes) || self.nodes.all(n, !has(n.volumes) || [n.volumes.filter(v,
                !has(v.size))].all(unsized, size(unsized) == 0 || self.nodeGroups.exists(g,
                size(g.volumes + dyn(unsized)) == size(g.volumes))))'
            - fieldPath: .nodes
              message: 'a node with the role controller alone stores only the metadata
                log: remove its other volumes'
              rule: '!has(self.nodes) || self.nodeGroups.all(g, ''broker'' in g.roles
                || !has(g.ids) || self.nodes.all(n, !has(n.volumes) || n.volumes.size()
                == 0 || (n.volumes.size() == 1 && n.volumes[0].name == g.volumes[0].name)
                || size(g.ids + [n.id]) > size(g.ids)))'
            - fieldPath: .listeners
              message: 'metrics use port 9404 and the port name metrics: choose others
                for the listener'
              rule: '!has(self.metrics) || !has(self.listeners) || self.listeners.all(l,
                l.port != 9404 && l.name != ''metrics'')'
            - fieldPath: .listeners
              message: 'two listeners have the same port: change one of them'
              rule: '!has(self.listeners) || self.listeners.all(l, self.listeners.exists_one(o,
                o.port == l.port))'
            - fieldPath: .listeners
              message: 'the range of brokerPorts contains the port of a listener with
                external, and the proxies need both: move the range, or change the
                port'
              rule: '!has(self.listeners) || self.listeners.filter(l, has(l.external)
                && has(l.external.brokerPorts)).all(l, self.listeners.all(o, !has(o.external)
                || o.port < l.external.brokerPorts.first || o.port >= l.external.brokerPorts.first
                + l.external.brokerPorts.count))'
            - fieldPath: .listeners
              message: 'two listeners have overlapping ranges of brokerPorts: move
                one of them'
              rule: '!has(self.listeners) || self.listeners.filter(l, has(l.external)
                && has(l.external.brokerPorts)).all(l, self.listeners.all(o, o.name
                == l.name || !has(o.external) || !has(o.external.brokerPorts) || o.external.brokerPorts.first
                >= l.external.brokerPorts.first + l.external.brokerPorts.count ||
                l.external.brokerPorts.first >= o.external.brokerPorts.first + o.external.brokerPorts.count))'
            - fieldPath: .listeners
              message: 'two listeners have the same domain, but its DNS record can
                lead to only one load balancer: give each listener its own domain'
              rule: '!has(self.listeners) || self.listeners.all(l, !has(l.external)
                || l.external.mode != ''SNI'' || !has(l.external.domain) || self.listeners.exists_one(o,
                has(o.external) && o.external.mode == ''SNI'' && has(o.external.domain)
                && o.external.domain == l.external.domain))'
            - fieldPath: .listeners
              message: 'a domain cannot move to another listener in one step, because
                the first one serves it until clients have left, and DNS would lead
                to both: change the domain of the first listener, then give it to
                the other one ten minutes after the last broker has restarted'
              rule: '!has(self.listeners) || !has(oldSelf.listeners) || oldSelf.listeners.all(o,
                !has(o.external) || o.external.mode != ''SNI'' || !has(o.external.domain)
                || !self.listeners.exists(l, l.name == o.name && has(l.external) &&
                has(l.external.domain) && l.external.domain != o.external.domain)
                || !self.listeners.exists(l, has(l.external) && l.external.mode ==
                ''SNI'' && has(l.external.domain) && l.external.domain == o.external.domain))'
            - fieldPath: .listeners
              message: 'the cluster has more brokers than brokerPorts has ports: make
                count larger, or use mode SNI, where all brokers share one port'
              rule: '[self.nodeGroups.filter(g, ''broker'' in g.roles).map(g, g.?ids.orValue([]).size()).sum()].all(count,
                !has(self.listeners) || self.listeners.all(l, !has(l.external) ||
                !has(l.external.brokerPorts) || l.external.brokerPorts.count >= count))'
            - fieldPath: .envoy.groups
              message: 'nodeGroups of a group of proxies must name entries of spec.nodeGroups:
                correct the name, or add the group'
              rule: '!has(self.envoy) || !has(self.envoy.groups) || self.envoy.groups.all(e,
                !has(e.nodeGroups) || e.nodeGroups.all(n, self.nodeGroups.exists(g,
                g.name == n)))'
            - fieldPath: .envoy.groups
              message: 'two groups of proxies have the same entry in nodeGroups: remove
                it from one of them. To divide a node group, list ids in brokers'
              rule: '!has(self.envoy) || !has(self.envoy.groups) || self.envoy.groups.all(e,
                !has(e.nodeGroups) || self.envoy.groups.all(o, o.name == e.name ||
                !has(o.nodeGroups) || e.nodeGroups.all(n, !(n in o.nodeGroups))))'
            - fieldPath: .envoy.groups
              message: 'two groups of proxies have the same id in brokers: remove
                it from one of them'
              rule: '!has(self.envoy) || !has(self.envoy.groups) || self.envoy.groups.all(e,
                !has(e.brokers) || self.envoy.groups.all(o, o.name == e.name || !has(o.brokers)
                || size(e.brokers + o.brokers) == size(e.brokers) + size(o.brokers)))'
            - fieldPath: .listeners
              message: 'each group of proxies has its own load balancer, and one domain
                cannot lead to all of them: give the brokers of the other groups their
                own host in external.brokers, or remove domain from the listener with
                mode PortPerBroker once no client has it in bootstrap.servers'
              rule: '!has(self.envoy) || !has(self.envoy.groups) || self.envoy.groups.size()
                < 2 || !has(self.listeners) || self.listeners.all(l, !has(l.external)
                || has(l.external.gateway) || l.external.mode == ''SNI'' || l.external.service.type
                != ''LoadBalancer'' || !has(l.external.domain) || has(l.external.brokers))'
            - fieldPath: .envoy.groups
              message: 'the first group of proxies must stay first, because the domain
                of a listener with mode PortPerBroker leads to it, and brokers would
                be out of reach until DNS follows: keep the order, or add a listener
                without a domain, move the clients to it, then remove the old one'
              rule: '!has(self.envoy) || !has(self.envoy.groups) || !has(oldSelf.envoy)
                || !has(oldSelf.envoy.groups) || oldSelf.envoy.groups.size() == 0
                || !self.envoy.groups.exists(g, g.name != self.envoy.groups[0].name
                && g.name == oldSelf.envoy.groups[0].name) || !oldSelf.envoy.groups.exists(g,
                g.name == self.envoy.groups[0].name) || !has(oldSelf.listeners) ||
                oldSelf.listeners.all(l, !has(l.external) || has(l.external.gateway)
                || l.external.mode == ''SNI'' || l.external.service.type != ''LoadBalancer''
                || !has(l.external.domain))'
            - fieldPath: .envoy.groups
              message: 'a listener is named like another listener and a group of proxies,
                such as public-eu, and the two would swap their Services: give the
                group another name first'
              rule: '!has(self.listeners) || (has(self.envoy) && has(self.envoy.groups)
                && self.envoy.groups.size() > 0) == (has(oldSelf.envoy) && has(oldSelf.envoy.groups)
                && oldSelf.envoy.groups.size() > 0) || !self.listeners.exists(m, has(m.external)
                && self.listeners.exists(l, has(l.external) && (has(self.envoy) &&
                has(self.envoy.groups) && self.envoy.groups.size() > 0 && self.envoy.groups.exists(g,
                m.name == l.name + ''-'' + g.name) || has(oldSelf.envoy) && has(oldSelf.envoy.groups)
                && oldSelf.envoy.groups.size() > 0 && oldSelf.envoy.groups.exists(g,
                m.name == l.name + ''-'' + g.name))))'
            - fieldPath: .version
              message: 'the metrics reporter of Cruise Control 2.5.146 and earlier,
                and of 3.0.x, prevents Kafka 4.4 and later from starting: set cruiseControl.metricsReporter
                to {type: BuiltIn}, or use a release whose reporter supports your
                Kafka version, such as 3.1.0, and name it in cruiseControl.version'
              rule: '!has(self.cruiseControl) || [self.cruiseControl.metricsReporter].all(r,
                !r.enabled || (has(r.type) ? r.type == ''BuiltIn'' : !has(r.image)
                && !has(r.jar))) || !self.version.matches(''^4[.]([4-9]|[1-9][0-9]+)[.]'')
                || (has(self.cruiseControl.version) && !self.cruiseControl.version.matches(''^([01][.]|2[.][0-4][.]|2[.]5[.]([0-9]{1,2}|1[0-3][0-9]|14[0-6])$|3[.]0[.])''))'
            - fieldPath: .clusterDomain
              message: 'clusterDomain cannot be added, changed or removed, because
                Kafka''s metadata log stores the controllers'' host names: set it
                when you create a cluster'
              rule: 'has(self.clusterDomain) && has(oldSelf.clusterDomain) ? self.clusterDomain
                == oldSelf.clusterDomain : (!has(self.clusterDomain) || self.clusterDomain.size()
                == 0) && (!has(oldSelf.clusterDomain) || oldSelf.clusterDomain.size()
                == 0)'
            - fieldPath: .tieredStorage.plugin
              message: 'plugin must name an entry of spec.plugins: correct the name,
                or add the plugin'
              rule: '!has(self.tieredStorage) || !has(self.tieredStorage.plugin) ||
                has(self.plugins) && self.plugins.exists(p, p.name == self.tieredStorage.plugin)'
            - fieldPath: .volumeDeletionPolicy
              message: volumeDeletionPolicy must be Retain until the adoption is finalized,
                because reverting it deletes the KafkaCluster
              rule: '!has(self.adoption) || self.adoption.?finalized.orValue(false)
                || self.volumeDeletionPolicy == ''Retain'''
            - fieldPath: .adoption
              message: 'removing adoption would upgrade Kafka''s metadata irreversibly:
                set adoption.finalized to true first'
              rule: has(self.adoption) || !has(oldSelf.adoption) || oldSelf.adoption.?finalized.orValue(false)
                || !has(oldSelf.nodes) || oldSelf.nodes.all(n, !has(n.volumes) ||
                n.volumes.all(v, !has(v.existing)))
            - fieldPath: .version
              message: 'Kafka 4.0 cannot make a static quorum dynamic: use 4.1 or
                later'
              rule: '!has(self.adoption) || self.adoption.quorum != ''Static'' ||
                !self.version.startsWith(''4.0.'')'
            - fieldPath: .adoption.controllerPort
              message: controllerPort is in use until the adoption is finalized, so
                it must differ from 9091 and from the port of every listener
              rule: '!has(self.adoption) || !has(self.adoption.controllerPort) ||
                self.adoption.?finalized.orValue(false) || self.adoption.controllerPort
                != 9091 && (!has(self.listeners) || self.listeners.all(l, l.port !=
                self.adoption.controllerPort))'
            - fieldPath: .authorization.allowAll
              message: 'allowAll would leave the previous cluster open after a revert:
                finalize the adoption first'
              rule: '!self.?authorization.?allowAll.orValue(false) || !self.?adoption.?aclsEnforced.orValue(false)
                || self.adoption.?finalized.orValue(false)'
          status:
            default:
              observedGeneration: -1
            description: 'Observed state of the cluster. It is safe to delete at any
              time: Koperator rebuilds it.'
            properties:
              blockedBy:
                description: Pending changes, with what blocks each and since when.
                  The root cause comes first, followed by its consequences.
                items:
                  description: BlockedBy is a pending change and what blocks it.
                  properties:
                    action:
                      description: The pending change, such as Restart or Remove.
                      maxLength: 64
                      type: string
                    message:
                      description: What blocks the change, and what to do if it does
                        not resolve on its own.
                      maxLength: 1024
                      type: string
                    node:
                      description: ID of the affected node. Absent for cluster-wide
                        changes.
                      format: int32
                      type: integer
                    reason:
                      description: Machine-readable reason why the change is blocked.
                      maxLength: 64
                      type: string
                    since:
                      description: When the change became blocked.
                      format: date-time
                      type: string
                  required:
                  - action
                  - reason
                  - since
                  type: object
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              clusterID:
                description: Kafka cluster ID. It is stored on the volumes and never
                  changes.
                maxLength: 64
                type: string
              conditions:
                description: The Ready condition, and the conditions that it is derived
                  from.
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
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              cruiseControl:
                description: State of the rebalancing engine. Written by cruisecontrol-manager.
                properties:
                  awaitsUser:
                    description: What you must do before an operation can continue,
                      such as approve it. Absent if no operation waits for you.
                    maxLength: 1024
                    type: string
                  instance:
                    description: Identifies the running process by Pod UID and container
                      ID. A new process does not know the previous one's tasks.
                    maxLength: 253
                    type: string
                  monitoredPercent:
                    description: Percentage of partitions with load metrics.
                    format: int32
                    type: integer
                  nextRebalance:
                    description: When the next scheduled rebalance is due.
                    format: date-time
                    type: string
                  operation:
                    description: Name of the CruiseControlOperation in progress.
                    maxLength: 253
                    type: string
                  phase:
                    description: NotReady, Loading (collecting load metrics), Ready,
                      or Busy (moving data).
                    maxLength: 32
                    type: string
                  queued:
                    description: Number of CruiseControlOperations waiting to run.
                    format: int32
                    type: integer
                  stalled:
                    description: Why the operation in progress has stalled. Absent
                      while it advances.
                    maxLength: 1024
                    type: string
                type: object
              diskBrake:
                description: Present while spec.diskBrake throttles producers.
                properties:
                  message:
                    description: Which volume is nearly full, and what to do.
                    maxLength: 1024
                    type: string
                  producerByteRate:
                    description: Bytes per second that each user can write to each
                      broker.
                    format: int64
                    type: integer
                  stoppedTopics:
                    description: The first 16 topics to which Kafka refuses writes
                      until their volumes have room again, separated by commas.
                    maxLength: 4096
                    type: string
                  writers:
                    description: The heaviest writers, who are throttled first, and
                      further than the others.
                    items:
                      description: ThrottledWriters are the KafkaUsers that can write
                        to some topics.
                      properties:
                        producerByteRate:
                          description: Bytes per second that each of them can write
                            to each broker.
                          format: int64
                          type: integer
                        topics:
                          description: A prefix from spec.allowedNamespaces followed
                            by *, or one topic outside of these prefixes.
                          maxLength: 250
                          type: string
                        users:
                          description: The first of these users, by their names in
                            Kafka.
                          items:
                            maxLength: 512
                            type: string
                          maxItems: 10
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - producerByteRate
                      - topics
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - message
                - producerByteRate
                type: object
              disruption:
                description: 'The disruption in progress: a restart, a quorum change
                  or a CruiseControlOperation. Only one runs at a time.'
                properties:
                  holder:
                    description: 'Owner of the disruption: broker-manager, or the
                      name of a CruiseControlOperation.'
                    maxLength: 253
                    type: string
                  since:
                    description: When the disruption started.
                    format: date-time
                    type: string
                  what:
                    description: Description of the work.
                    maxLength: 1024
                    type: string
                required:
                - holder
                - since
                type: object
              externalListeners:
                description: Advertised addresses of each external listener. Written
                  by envoy-manager.
                items:
                  description: ExternalListenerStatus reports how external clients
                    reach a listener.
                  properties:
                    acceptedBy:
                      description: Number of ready proxies that have accepted this
                        listener's latest configuration.
                      format: int32
                      type: integer
                    bootstrap:
                      description: |-
                        Value for bootstrap.servers: one or more comma-separated HOST:PORT addresses. Empty until the load balancer has
                        an address.
                      maxLength: 800
                      type: string
                    brokers:
                      description: Advertised addresses of the brokers.
                      items:
                        description: ExternalBrokerStatus reports how external clients
                          reach one broker.
                        properties:
                          acceptedBy:
                            description: Number of ready proxies that have accepted
                              this Pod address.
                            format: int32
                            type: integer
                          endpoint:
                            description: IP address of the broker's Pod. Empty if
                              the Pod has none.
                            maxLength: 64
                            type: string
                          host:
                            description: Advertised host name or IP address.
                            maxLength: 253
                            type: string
                          id:
                            description: ID of the broker.
                            format: int32
                            type: integer
                          pendingSince:
                            description: Start of the wait for a ready proxy to accept
                              this Pod address. Absent once all have.
                            format: date-time
                            type: string
                          port:
                            description: Advertised port.
                            format: int32
                            type: integer
                          proxyPort:
                            description: The broker's port on the proxies, in PortPerBroker
                              mode. It never changes.
                            format: int32
                            type: integer
                        required:
                        - host
                        - id
                        - port
                        type: object
                      maxItems: 2000
                      type: array
                      x-kubernetes-list-type: atomic
                    name:
                      description: Name of the listener.
                      maxLength: 15
                      type: string
                    pendingBootstrap:
                      description: The next value of bootstrap, while a running broker's
                        certificate does not cover it. Do not use it yet.
                      maxLength: 800
                      type: string
                    pendingHosts:
                      description: Hosts that brokers will advertise once the listener's
                        custom certificate covers them.
                      items:
                        maxLength: 253
                        type: string
                      maxItems: 2000
                      type: array
                      x-kubernetes-list-type: atomic
                    proxies:
                      description: Number of ready proxies.
                      format: int32
                      type: integer
                    proxyPort:
                      description: The listener's port on the proxies. It stays the
                        same even if the port in the spec changes.
                      format: int32
                      type: integer
                    rejected:
                      description: |-
                        Configuration that proxies have rejected, with Envoy's error messages. These
                        proxies keep their previous configuration.
                      items:
                        description: RejectedResource is an Envoy resource that proxies
                          have rejected.
                        properties:
                          message:
                            description: Error message from Envoy.
                            maxLength: 1024
                            type: string
                          proxies:
                            description: Number of proxies that rejected the resource.
                            format: int32
                            type: integer
                          resource:
                            description: Type and name of the Envoy resource, such
                              as Listener kafka/orders/public.
                            maxLength: 512
                            type: string
                        required:
                        - resource
                        type: object
                      maxItems: 16
                      type: array
                      x-kubernetes-list-map-keys:
                      - resource
                      x-kubernetes-list-type: map
                    templateRevision:
                      description: 'No longer set: the proxy configuration has no
                        revisions.'
                      format: int32
                      type: integer
                  required:
                  - name
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              metadataVersion:
                description: Kafka release of the metadata.version in effect, such
                  as 4.3. No older release can run this cluster.
                maxLength: 8
                type: string
              metadataVersionRisesAt:
                description: When metadata.version follows spec.version. Present during
                  spec.metadataVersionDelay.
                format: date-time
                type: string
              nodes:
                description: The nodes in the spec, and those being removed.
                items:
                  description: NodeStatus is the state of one Kafka node.
                  properties:
                    conditions:
                      description: Problems with the node. Absent while it is healthy.
                      items:
                        description: Condition contains details for one aspect of
                          the current state of this API Resource.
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
                            description: status of the condition, one of True, False,
                              Unknown.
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
                      x-kubernetes-list-type: atomic
                    id:
                      description: ID of the node.
                      format: int32
                      type: integer
                    nodeName:
                      description: Worker node that the Pod runs on.
                      maxLength: 253
                      type: string
                    phase:
                      description: Pending, Joining, Running, Restarting, Draining,
                        Removing, Failed, Stopping or Stopped.
                      maxLength: 32
                      type: string
                    rack:
                      description: Rack of the broker.
                      maxLength: 253
                      type: string
                    restartReason:
                      description: Why the node needs a restart. Empty if no restart
                        is pending.
                      maxLength: 1024
                      type: string
                    uid:
                      description: |-
                        Distinguishes this node from an earlier one with the same ID. It changes when the node starts with an empty
                        metadata volume.
                      maxLength: 64
                      type: string
                    version:
                      description: Kafka version that the Pod runs.
                      maxLength: 63
                      type: string
                    volumes:
                      description: Volumes of the node.
                      items:
                        description: VolumeStatus is the state of one volume of a
                          node.
                        properties:
                          capacity:
                            description: Capacity of the volume. Absent if it equals
                              the size in the spec.
                            maxLength: 32
                            type: string
                          name:
                            description: Name of the volume.
                            maxLength: 20
                            type: string
                          phase:
                            description: Pending, Unmounted, Resizing, Draining or
                              Removing. Absent while the volume is in use.
                            maxLength: 32
                            type: string
                          uid:
                            description: Distinguishes this volume from an earlier
                              one with the same name.
                            maxLength: 64
                            type: string
                        required:
                        - name
                        type: object
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - id
                  type: object
                maxItems: 2000
                type: array
                x-kubernetes-list-type: atomic
              observedAdjustments:
                description: |-
                  Hash of the KafkaAdjustments that this status describes. Absent if none is
                  in effect.
                maxLength: 16
                type: string
              observedGeneration:
                description: Generation of the spec that this status describes.
                format: int64
                type: integer
              quorum:
                description: The metadata quorum, as reported by Kafka.
                properties:
                  leader:
                    description: ID of the active controller. Absent if there is none.
                    format: int32
                    type: integer
                  voters:
                    description: IDs of the voters.
                    items:
                      format: int32
                      type: integer
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                type: object
              storageBudgets:
                description: Use of the storage budgets in spec.allowedNamespaces.
                items:
                  description: StorageBudgetStatus is the use of one maxStorage in
                    spec.allowedNamespaces.
                  properties:
                    largest:
                      description: The largest of these topics. Present from 80% of
                        the budget.
                      maxLength: 1024
                      type: string
                    maxBytes:
                      description: The budget.
                      format: int64
                      type: integer
                    prefixes:
                      description: Prefixes of the topics that share the budget.
                      items:
                        maxLength: 249
                        type: string
                      maxItems: 16
                      type: array
                      x-kubernetes-list-type: atomic
                    producerByteRate:
                      description: Bytes per second that each of their writers can
                        write to each broker. Present while they are over budget.
                      format: int64
                      type: integer
                    stopped:
                      description: Kafka refuses writes to these topics, because they
                        have grown to 150% of the budget despite the lowest quota.
                      type: boolean
                    usedBytes:
                      description: Size of their replicas, to within 2% of the budget.
                      format: int64
                      type: integer
                  required:
                  - maxBytes
                  - prefixes
                  - usedBytes
                  type: object
                maxItems: 512
                type: array
                x-kubernetes-list-type: atomic
              summary:
                description: One-line summary for `kubectl get`.
                properties:
                  brokers:
                    description: Ready and desired brokers, such as 2/3.
                    maxLength: 32
                    type: string
                  controllers:
                    description: Ready and desired controllers, such as 3/3. None
                      counts as ready unless the quorum answers and has a leader.
                    maxLength: 32
                    type: string
                  message:
                    description: The cluster's most urgent problem. Empty if there
                      is none.
                    maxLength: 1024
                    type: string
                  rollout:
                    description: Nodes that need a restart, and why. Empty if there
                      are none.
                    maxLength: 1024
                    type: string
                  version:
                    description: Kafka versions that the Pods run, separated by commas.
                      Without Pods, it is spec.version.
                    maxLength: 1024
                    type: string
                type: object
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: metadata.name must have at most 40 characters, because it is part
            of the brokers' host names
          rule: self.metadata.name.size() <= 40
        - message: metadata.name must start with a letter and contain only lower-case
            letters, digits and '-', because it is part of the brokers' host names
          rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/part-of: koperator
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/part-of: koperator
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/part-of: koperator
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app.kubernetes.io/part-of: koperator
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
---
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: broker-manager
  namespace: koperator-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: cruisecontrol-manager
  namespace: koperator-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: envoy-manager
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: broker-manager-leader-election
  namespace: koperator-system
rules:
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - broker-manager.koperator.dev
  resources:
  - leases
  verbs:
  - get
  - update
- apiGroups:
  - ""
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: cruisecontrol-manager-leader-election
  namespace: koperator-system
rules:
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - cruisecontrol-manager.koperator.dev
  resources:
  - leases
  verbs:
  - get
  - update
- apiGroups:
  - ""
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: envoy-manager-leader-election
  namespace: koperator-system
rules:
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - envoy-manager.koperator.dev
  resources:
  - leases
  verbs:
  - get
  - update
- apiGroups:
  - ""
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-broker-manager
  namespace: koperator-system
rules:
- apiGroups:
  - ""
  resources:
  - configmaps
  - secrets
  verbs:
  - create
- apiGroups:
  - ""
  resourceNames:
  - broker-manager-ca
  resources:
  - configmaps
  - secrets
  verbs:
  - get
  - patch
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-cruisecontrol-manager
  namespace: koperator-system
rules:
- apiGroups:
  - ""
  resources:
  - configmaps
  - secrets
  verbs:
  - create
- apiGroups:
  - ""
  resourceNames:
  - cruisecontrol-manager-ca
  resources:
  - configmaps
  - secrets
  verbs:
  - get
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-envoy-manager
  namespace: koperator-system
rules:
- apiGroups:
  - ""
  resources:
  - configmaps
  verbs:
  - create
  - get
  - list
  - patch
  - watch
- apiGroups:
  - ""
  resourceNames:
  - envoy-manager-ca
  resources:
  - configmaps
  - secrets
  verbs:
  - get
  - patch
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-admin
rules:
- apiGroups:
  - kafka.koperator.dev
  resources:
  - cruisecontroloperations
  - kafkaadjustments
  - kafkabackups
  - kafkaclusters
  - kafkaconnectorsets
  - kafkarestores
  - kafkatopics
  - kafkausers
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
  - deletecollection
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-alert-sender
rules:
- apiGroups:
  - kafka.koperator.dev
  resources:
  - kafkaclusters/alerts
  verbs:
  - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-broker-manager
rules:
- apiGroups:
  - ""
  resources:
  - configmaps
  - persistentvolumeclaims
  - pods
  - serviceaccounts
  - services
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - ""
  resources:
  - endpoints
  verbs:
  - create
  - delete
  - patch
- apiGroups:
  - ""
  resources:
  - endpoints/restricted
  verbs:
  - create
- apiGroups:
  - ""
  resources:
  - limitranges
  - resourcequotas
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - namespaces
  - persistentvolumes
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - nodes
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - ""
  resources:
  - pods/resize
  verbs:
  - patch
- apiGroups:
  - apiextensions.k8s.io
  resourceNames:
  - kafkatopics.kafka.koperator.dev
  resources:
  - customresourcedefinitions
  verbs:
  - get
- apiGroups:
  - apiextensions.k8s.io
  resourceNames:
  - kafkausers.kafka.koperator.dev
  resources:
  - customresourcedefinitions
  verbs:
  - get
- apiGroups:
  - apps
  resources:
  - deployments
  verbs:
  - create
  - delete
  - get
  - list
  - patch
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
  - get
  - list
  - update
  - watch
- apiGroups:
  - discovery.k8s.io
  resources:
  - endpointslices
  verbs:
  - create
  - delete
  - list
  - patch
  - watch
- apiGroups:
  - discovery.k8s.io
  resources:
  - endpointslices/restricted
  verbs:
  - create
- apiGroups:
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - kafka.koperator.dev
  resources:
  - cruisecontroloperations
  - kafkaadjustments
  verbs:
  - list
  - watch
- apiGroups:
  - kafka.koperator.dev
  resources:
  - kafkabackups
  - kafkaclusters
  - kafkaconnectorsets
  - kafkarestores
  - kafkatopics
  verbs:
  - get
  - list
  - patch
  - watch
- apiGroups:
  - kafka.koperator.dev
  resources:
  - kafkabackups/status
  - kafkaclusters/status
  - kafkaconnectorsets/status
  - kafkarestores/status
  - kafkatopics/status
  - kafkausers/status
  verbs:
  - patch
- apiGroups:
  - kafka.koperator.dev
  resources:
  - kafkaclusters/finalizers
  - kafkatopics/finalizers
  - kafkausers/finalizers
  verbs:
  - update
- apiGroups:
  - kafka.koperator.dev
  resources:
  - kafkausers
  verbs:
  - create
  - get
  - list
  - patch
  - watch
- apiGroups:
  - networking.k8s.io
  resources:
  - networkpolicies
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - policy
  resources:
  - poddisruptionbudgets
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-broker-manager-secrets
rules:
- apiGroups:
  - ""
  resources:
  - pods/log
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - create
  - delete
  - get
  - patch
- apiGroups:
  - cert-manager.io
  resources:
  - certificates
  verbs:
  - create
  - delete
  - get
  - patch
- apiGroups:
  - monitoring.coreos.com
  resources:
  - podmonitors
  - prometheusrules
  verbs:
  - create
  - delete
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-broker-manager-volumes
rules:
- apiGroups:
  - ""
  resources:
  - persistentvolumes
  verbs:
  - get
  - list
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
  name: koperator-connect
rules:
- apiGroups:
  - kafka.koperator.dev
  resources:
  - kafkaconnectorsets
  verbs:
  - create
  - update
  - patch
  - delete
  - deletecollection
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-cruisecontrol-manager
rules:
- apiGroups:
  - ""
  resources:
  - configmaps
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - update
  - watch
- apiGroups:
  - ""
  resources:
  - limitranges
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - namespaces
  - nodes
  - persistentvolumeclaims
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - ""
  resources:
  - serviceaccounts
  - services
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - apps
  resources:
  - deployments
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
  - get
  - update
- apiGroups:
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - kafka.koperator.dev
  resources:
  - cruisecontroloperations
  - kafkaadjustments
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - kafka.koperator.dev
  resources:
  - cruisecontroloperations/finalizers
  - kafkaclusters/finalizers
  verbs:
  - update
- apiGroups:
  - kafka.koperator.dev
  resources:
  - cruisecontroloperations/status
  - kafkaadjustments/status
  - kafkaclusters/status
  verbs:
  - patch
- apiGroups:
  - kafka.koperator.dev
  resources:
  - kafkaclusters
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - kafka.koperator.dev
  resources:
  - kafkatopics
  verbs:
  - list
  - watch
- apiGroups:
  - networking.k8s.io
  resources:
  - networkpolicies
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - policy
  resources:
  - poddisruptionbudgets
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-cruisecontrol-manager-jobs
rules:
- apiGroups:
  - batch
  resources:
  - jobs
  verbs:
  - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-cruisecontrol-manager-secrets
rules:
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - create
  - delete
  - get
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
  name: koperator-edit
rules:
- apiGroups:
  - kafka.koperator.dev
  resources:
  - kafkatopics
  - kafkausers
  verbs:
  - create
  - update
  - patch
  - delete
  - deletecollection
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-envoy-manager
rules:
- apiGroups:
  - ""
  resources:
  - configmaps
  - serviceaccounts
  - services
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - ""
  resources:
  - limitranges
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - namespaces
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - nodes
  - pods
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - apps
  resources:
  - deployments
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - gateway.networking.k8s.io
  resources:
  - gateways
  verbs:
  - get
- apiGroups:
  - gateway.networking.k8s.io
  resources:
  - tcproutes
  - tlsroutes
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - kafka.koperator.dev
  resources:
  - kafkaadjustments
  verbs:
  - list
  - watch
- apiGroups:
  - kafka.koperator.dev
  resources:
  - kafkaclusters
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - kafka.koperator.dev
  resources:
  - kafkaclusters/finalizers
  verbs:
  - update
- apiGroups:
  - kafka.koperator.dev
  resources:
  - kafkaclusters/status
  verbs:
  - patch
- apiGroups:
  - networking.k8s.io
  resources:
  - networkpolicies
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - policy
  resources:
  - poddisruptionbudgets
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-envoy-manager-secrets
rules:
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - create
  - delete
  - get
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-metrics-reader
rules:
- nonResourceURLs:
  - /metrics
  verbs:
  - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-view: "true"
  name: koperator-view
rules:
- apiGroups:
  - kafka.koperator.dev
  resources:
  - cruisecontroloperations
  - kafkaadjustments
  - kafkabackups
  - kafkaclusters
  - kafkaconnectorsets
  - kafkarestores
  - kafkatopics
  - kafkausers
  verbs:
  - get
  - list
  - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: broker-manager-leader-election
  namespace: koperator-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: broker-manager-leader-election
subjects:
- kind: ServiceAccount
  name: broker-manager
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: cruisecontrol-manager-leader-election
  namespace: koperator-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cruisecontrol-manager-leader-election
subjects:
- kind: ServiceAccount
  name: cruisecontrol-manager
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: envoy-manager-leader-election
  namespace: koperator-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: envoy-manager-leader-election
subjects:
- kind: ServiceAccount
  name: envoy-manager
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-broker-manager
  namespace: koperator-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: koperator-broker-manager
subjects:
- kind: ServiceAccount
  name: broker-manager
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-cruisecontrol-manager
  namespace: koperator-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: koperator-cruisecontrol-manager
subjects:
- kind: ServiceAccount
  name: cruisecontrol-manager
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-envoy-manager
  namespace: koperator-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: koperator-envoy-manager
subjects:
- kind: ServiceAccount
  name: envoy-manager
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-broker-manager
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: koperator-broker-manager
subjects:
- kind: ServiceAccount
  name: broker-manager
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-broker-manager-auth-delegator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:auth-delegator
subjects:
- kind: ServiceAccount
  name: broker-manager
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-broker-manager-volumes
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: koperator-broker-manager-volumes
subjects:
- kind: ServiceAccount
  name: broker-manager
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-cruisecontrol-manager
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: koperator-cruisecontrol-manager
subjects:
- kind: ServiceAccount
  name: cruisecontrol-manager
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-cruisecontrol-manager-auth-delegator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:auth-delegator
subjects:
- kind: ServiceAccount
  name: cruisecontrol-manager
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-envoy-manager
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: koperator-envoy-manager
subjects:
- kind: ServiceAccount
  name: envoy-manager
  namespace: koperator-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: koperator-envoy-manager-auth-delegator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:auth-delegator
subjects:
- kind: ServiceAccount
  name: envoy-manager
  namespace: koperator-system
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/name: broker-manager
    app.kubernetes.io/part-of: koperator
  name: broker-manager
  namespace: koperator-system
spec:
  ports:
  - appProtocol: https
    name: page
    port: 8443
    targetPort: page
  selector:
    app.kubernetes.io/name: broker-manager
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/name: cruisecontrol-manager
    app.kubernetes.io/part-of: koperator
  name: cruisecontrol-manager
  namespace: koperator-system
spec:
  ports:
  - name: alerts
    port: 9443
    targetPort: alerts
  selector:
    app.kubernetes.io/name: cruisecontrol-manager
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/name: envoy-manager
    app.kubernetes.io/part-of: koperator
  name: envoy-manager
  namespace: koperator-system
spec:
  ports:
  - name: xds
    port: 18000
    targetPort: xds
  selector:
    app.kubernetes.io/name: envoy-manager
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/name: broker-manager
    app.kubernetes.io/part-of: koperator
  name: broker-manager
  namespace: koperator-system
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: broker-manager
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: broker-manager
      labels:
        app.kubernetes.io/name: broker-manager
        app.kubernetes.io/part-of: koperator
        kafka.koperator.dev/client: "true"
    spec:
      containers:
      - args:
        - --leader-elect
        - --health-probe-bind-address=:8081
        - --metrics-bind-address=:8080
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: RELATED_IMAGE_JMX_EXPORTER
          value: registry.koperator.dev/jmx-exporter:v0.0.0-dev
        - name: GOGC
          value: "40"
        image: registry.koperator.dev/broker-manager:v0.0.0-dev
        imagePullPolicy: IfNotPresent
        livenessProbe:
          httpGet:
            path: /healthz
            port: health
          initialDelaySeconds: 15
          periodSeconds: 20
        name: broker-manager
        ports:
        - containerPort: 8080
          name: metrics
        - containerPort: 8443
          name: page
        - containerPort: 8081
          name: health
        readinessProbe:
          httpGet:
            path: /readyz
            port: health
          periodSeconds: 5
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 50m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: broker-manager
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/name: broker-manager
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/name: cruisecontrol-manager
    app.kubernetes.io/part-of: koperator
  name: cruisecontrol-manager
  namespace: koperator-system
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: cruisecontrol-manager
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: cruisecontrol-manager
      labels:
        app.kubernetes.io/name: cruisecontrol-manager
        app.kubernetes.io/part-of: koperator
        kafka.koperator.dev/client: "true"
    spec:
      containers:
      - args:
        - --leader-elect
        - --health-probe-bind-address=:8081
        - --metrics-bind-address=:8080
        env:
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: RELATED_IMAGE_JMX_EXPORTER
          value: registry.koperator.dev/jmx-exporter:v0.0.0-dev
        image: registry.koperator.dev/cruisecontrol-manager:v0.0.0-dev
        imagePullPolicy: IfNotPresent
        livenessProbe:
          httpGet:
            path: /healthz
            port: health
          initialDelaySeconds: 15
          periodSeconds: 20
        name: cruisecontrol-manager
        ports:
        - containerPort: 8080
          name: metrics
        - containerPort: 9443
          name: alerts
        - containerPort: 8081
          name: health
        readinessProbe:
          httpGet:
            path: /readyz
            port: health
          periodSeconds: 5
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 50m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: cruisecontrol-manager
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/name: cruisecontrol-manager
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/name: envoy-manager
    app.kubernetes.io/part-of: koperator
  name: envoy-manager
  namespace: koperator-system
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: envoy-manager
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: envoy-manager
      labels:
        app.kubernetes.io/name: envoy-manager
        app.kubernetes.io/part-of: koperator
    spec:
      containers:
      - args:
        - --leader-elect
        - --health-probe-bind-address=:8081
        - --metrics-bind-address=:8080
        - --xds-bind-address=:18000
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: POD_UID
          valueFrom:
            fieldRef:
              fieldPath: metadata.uid
        - name: POD_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIPs
        image: registry.koperator.dev/envoy-manager:v0.0.0-dev
        imagePullPolicy: IfNotPresent
        livenessProbe:
          httpGet:
            path: /healthz
            port: health
          initialDelaySeconds: 15
          periodSeconds: 20
        name: envoy-manager
        ports:
        - containerPort: 8080
          name: metrics
        - containerPort: 8081
          name: health
        - containerPort: 18000
          name: xds
        readinessProbe:
          httpGet:
            path: /readyz
            port: health
          periodSeconds: 5
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 50m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: envoy-manager
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/name: envoy-manager
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: broker-manager
  namespace: koperator-system
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: broker-manager
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: cruisecontrol-manager
  namespace: koperator-system
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: cruisecontrol-manager
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: envoy-manager
  namespace: koperator-system
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: envoy-manager
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: config.kafkaclusters.kafka.koperator.dev
spec:
  failurePolicy: Ignore
  matchConditions:
  - expression: oldObject == null || object.spec != oldObject.spec
    name: spec-changes
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups:
      - kafka.koperator.dev
      apiVersions:
      - v1beta1
      operations:
      - CREATE
      - UPDATE
      resources:
      - kafkaclusters
      scope: '*'
  validations:
  - expression: variables.missingUnits[0].all(found, found in variables.missingUnits[1])
    messageExpression: 'variables.missingUnits[0].filter(found, !(found in variables.missingUnits[1]))[0]
      + ''but a plain number means bytes, and m thousandths of a byte: write an amount
      such as 512Mi or 4Gi'''
  - expression: variables.wrongUnits[0].all(found, found in variables.wrongUnits[1])
    messageExpression: 'variables.wrongUnits[0].filter(found, !(found in variables.wrongUnits[1]))[0]
      + ''but a plain number means bytes, and m thousandths of a byte: write an amount
      such as 512Mi or 4Gi'''
  - expression: |-
      [object, oldObject].map(o, o != null && o.metadata.?annotations[?'kubectl.kubernetes.io/last-applied-configuration'].orValue('')

        .matches('"(compact|delete)":null')) != [true, false]
    message: 'a comma ends a value inside {...}: write the cleanup policy in quotes,
      as "compact,delete"'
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
  variables:
  - expression: '[{''path'': dyn(''spec.config''), ''config'': dyn(object.spec.?config.orValue({}))}]
      + object.spec.nodeGroups.map(g, has(g.config), {''path'': dyn(''spec.nodeGroups[''
      + g.name + ''].config''), ''config'': dyn(g.config)}) + object.spec.?nodes.orValue([]).map(n,
      has(n.config), {''path'': dyn(''spec.nodes['' + string(n.id) + ''].config''),
      ''config'': dyn(n.config)})'
    name: kafka
  - expression: '[{''path'': dyn(''spec.cruiseControl.config''), ''config'': dyn(object.spec.?cruiseControl.?config.orValue({}))}]'
    name: cruiseControl
  - expression: '[{''path'': dyn(''spec.tieredStorage.config''), ''config'': dyn(object.spec.?tieredStorage.?config.orValue({}))}]'
    name: tieredStorage
  - expression: |-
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
    name: kafkaFields
  - expression: |-
      {

        'goals': 'goals', 'default.goals': 'goals', 'intra.broker.goals': 'goals', 'anomaly.detection.goals': 'goals',
        'hard.goals': 'hardGoals', 'capacity.config.file': 'networkCapacity and the resources and volumes of brokers',
        'metric.reporter.topic': 'metricsReporter', 'default.replication.throttle': 'automation.replicationThrottle'
      }
    name: cruiseControlFields
  - expression: |-
      {

        'kafka': 'write ${env:VARIABLE} instead, and set that variable from a Secret: see docs/kafkacluster.md#secrets',
        'spec.cruiseControl.config': 'write ${env:VARIABLE} instead, and set that variable from a Secret in spec.cruiseControl.podTemplate',
        'spec.tieredStorage.config': 'put the value into a Secret, and write secretName: NAME and secretConfig: {PROPERTY: KEY} in spec.tieredStorage'
      }
    name: secretAdvice
  - expression: |-
      oldObject == null ? [] :

        [dyn(oldObject.spec), dyn(oldObject.spec).?cruiseControl.orValue({}), dyn(oldObject.spec).?tieredStorage.orValue({})] +
        dyn(oldObject.spec).nodeGroups + dyn(oldObject.spec).?nodes.orValue([])
    name: stored
  - expression: |-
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
    name: secrets
  - expression: |-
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
    name: mistakes
  - expression: |-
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
    name: kafkaMistakes
  - expression: |-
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
    name: cruiseControlMistakes
  - expression: |-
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
    name: spellings
  - expression: |-
      variables.kafka.map(level, level.config.map(name,

        name.matches('(?i)ret|clean|compaction') && !variables.spellings.exists(s, s[1] == name),
        variables.spellings.map(s,
          name.matches('(?i)^(kafka.)?(cfg.)?(topic.)?(logs?.?)?(cleaner.?)?' + s[0] + '$') &&
            (oldObject == null || !([dyn(oldObject.spec)] + oldObject.spec.nodeGroups + oldObject.spec.?nodes.orValue([]))
              .exists(old, has(old.config) && name in old.config)),
          level.path + ': Kafka would ignore ' + name + ': use ' + s[1] + s[2]
        ).join()).filter(mistake, mistake != '').join('; ')).filter(mistakes, mistakes != '')
    name: misspellings
  - expression: |-
      [object, oldObject].map(o, o == null ? [] :

        ([o.spec, o.spec.?envoy.orValue({}), o.spec.?cruiseControl.orValue({})] + o.spec.nodeGroups + o.spec.?nodes.orValue([]))
        .map(level, has(level.resources), ['requests', 'limits'].map(side, side in level.resources,
          ['memory', 'ephemeral-storage'].map(name,
            name in level.resources[side] && [quantity(string(level.resources[side][name])).asApproximateFloat()].all(n, n > 0.0 && n < 1048576.0),
            'resources.' + side + '.' + name + ' is ' + string(level.resources[side][name]) + ', '
          ).join()).join()).filter(found, found != ''))
    name: wrongUnits
  - expression: |-
      [object, oldObject].map(o, o == null ? [] :

        ([dyn(o.spec).?rebalancing, dyn(o.spec).?cruiseControl.?automation, dyn(o.spec).?cruiseControl.?networkCapacity] +
          dyn(o.spec).?alerts.?actions.orValue([]).map(a, a.?operation)).map(found, found.orValue({}))
        .map(level, ['maxDataToMove', 'inbound', 'outbound'].map(name,
          name in level && string(level[name]).matches('^[0-9]{1,15}([.][0-9]{1,9})?m?$') &&
            [quantity(string(level[name])).asApproximateFloat()].all(n, n > 0.0 && n < 1048576.0),
          name + ' is ' + string(level[name]) + ', '
        ).join()).filter(found, found != ''))
    name: missingUnits
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: config.kafkaconnectorsets.kafka.koperator.dev
spec:
  failurePolicy: Ignore
  matchConditions:
  - expression: oldObject == null || object.spec != oldObject.spec
    name: spec-changes
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups:
      - kafka.koperator.dev
      apiVersions:
      - v1beta1
      operations:
      - CREATE
      - UPDATE
      resources:
      - kafkaconnectorsets
      scope: '*'
  validations:
  - expression: variables.wrongUnits[0].all(found, found in variables.wrongUnits[1])
    messageExpression: 'variables.wrongUnits[0].filter(found, !(found in variables.wrongUnits[1]))[0]
      + ''but a plain number means bytes, and m thousandths of a byte: write an amount
      such as 512Mi or 4Gi'''
  - expression: variables.mistakes.size() == 0
    messageExpression: variables.mistakes.join('; ')
  - expression: variables.secrets.size() == 0
    messageExpression: variables.secrets.join('; ')
  variables:
  - expression: '[{''path'': dyn(''spec.config''), ''config'': dyn(object.spec.?config.orValue({}))}]
      + object.spec.?connectors.orValue([]).map(c, has(c.config), {''path'': dyn(''spec.connectors[''
      + c.name + ''].config''), ''config'': dyn(c.config)})'
    name: levels
  - expression: 'oldObject == null ? [] : [dyn(oldObject.spec)] + dyn(oldObject.spec).?connectors.orValue([])'
    name: stored
  - expression: |-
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
    name: secrets
  - expression: |-
      variables.levels.map(level, level.config.map(name,

        type(level.config[name]) == list || type(level.config[name]) == map || level.config[name] == null
          ? level.path + ': ' + name + ' must be a string, a number or a boolean: write a list in quotes, such as "a,b"' :
        ''
      ).filter(mistake, mistake != '').join('; ')).filter(mistakes, mistakes != '')
    name: mistakes
  - expression: |-
      [object, oldObject].map(o, o == null ? {} : dyn(o.spec).?resources.orValue({})).map(resources,

        ['requests', 'limits'].map(side, side in resources,
          ['memory', 'ephemeral-storage'].map(name,
            name in resources[side] && [quantity(string(resources[side][name])).asApproximateFloat()].all(n, n > 0.0 && n < 1048576.0),
            'resources.' + side + '.' + name + ' is ' + string(resources[side][name]) + ', '
          ).join()).filter(found, found != ''))
    name: wrongUnits
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: config.kafkatopics.kafka.koperator.dev
spec:
  failurePolicy: Ignore
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups:
      - kafka.koperator.dev
      apiVersions:
      - v1beta1
      operations:
      - CREATE
      - UPDATE
      resources:
      - kafkatopics
      scope: '*'
  validations:
  - expression: variables.notScalar[0].all(name, name in variables.notScalar[1])
    messageExpression: '''spec.config: '' + variables.notScalar[0].join('', '') +
      '' must be a string, a number or a boolean: write a list in quotes, such as
      "compact,delete"'''
  - expression: |-
      [object, oldObject].map(o, o != null && o.metadata.?annotations[?'kubectl.kubernetes.io/last-applied-configuration'].orValue('')

        .matches('"(compact|delete)":null')) != [true, false]
    message: 'a comma ends a value inside {...}: write the cleanup policy in quotes,
      as "compact,delete"'
  variables:
  - expression: |-
      [object, oldObject].map(o, o == null ? {} : o.spec.?config.orValue({})).map(config,

        config.filter(name, type(config[name]) == list || type(config[name]) == map || config[name] == null))
    name: notScalar
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: persistentvolumes.kafka.koperator.dev
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: request.userInfo.username == 'system:serviceaccount:koperator-system:broker-manager'
    name: by-broker-manager
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups:
      - ""
      apiVersions:
      - v1
      operations:
      - UPDATE
      resources:
      - persistentvolumes
      scope: '*'
  validations:
  - expression: '[[variables.spec, variables.oldSpec], [variables.oldSpec, variables.spec]].all(s,
      s[0].all(field, field in [''persistentVolumeReclaimPolicy'', ''claimRef''] ||
      (field in s[1] && s[0][field] == s[1][field])))'
    message: broker-manager may change only the reclaim policy and the claimRef of
      a PersistentVolume
  - expression: variables.metadata.all(m, m[0].all(key, key.startsWith('kafka.koperator.dev/')
      || (key in m[1] && m[0][key] == m[1][key]))) && object.metadata.?finalizers
      == oldObject.metadata.?finalizers && object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences
    message: broker-manager may change only Koperator's own labels and annotations
      of a PersistentVolume
  - expression: object.spec.persistentVolumeReclaimPolicy in ['Retain', variables.oldPolicy]
      || (object.spec.persistentVolumeReclaimPolicy == variables.oldOriginal && oldObject.status.phase
      != 'Released')
    message: broker-manager may only retain a PersistentVolume, or give one that is
      not released its original reclaim policy back
  - expression: variables.original in ['', string(variables.oldOriginal), variables.oldPolicy]
    message: broker-manager may record only the reclaim policy that a PersistentVolume
      has
  - expression: object.spec.?claimRef == oldObject.spec.?claimRef || (variables.oldOriginal
      != '' && oldObject.status.phase == 'Released' && !has(object.spec.claimRef.uid)
      && variables.spec.claimRef['namespace'] == variables.oldSpec.claimRef['namespace']
      && object.spec.claimRef.name == oldObject.spec.claimRef.name)
    message: broker-manager may only let a retained and released PersistentVolume
      bind to a PVC with the same namespace and name
  variables:
  - expression: dyn(object.spec)
    name: spec
  - expression: dyn(oldObject.spec)
    name: oldSpec
  - expression: string(oldObject.spec.persistentVolumeReclaimPolicy)
    name: oldPolicy
  - expression: object.metadata.?annotations[?'kafka.koperator.dev/original-reclaim-policy'].orValue('')
    name: original
  - expression: oldObject.metadata.?annotations[?'kafka.koperator.dev/original-reclaim-policy'].orValue('')
    name: oldOriginal
  - expression: '[[object, oldObject], [oldObject, object]].map(o, [o[0].metadata.?labels.orValue({}),
      o[1].metadata.?labels.orValue({})]) + [[object, oldObject], [oldObject, object]].map(o,
      [o[0].metadata.?annotations.orValue({}), o[1].metadata.?annotations.orValue({})])'
    name: metadata
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: spec.kafkaclusters.kafka.koperator.dev
spec:
  failurePolicy: Ignore
  matchConditions:
  - expression: oldObject == null || object.spec != oldObject.spec
    name: spec-changes
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups:
      - kafka.koperator.dev
      apiVersions:
      - v1beta1
      operations:
      - CREATE
      - UPDATE
      resources:
      - kafkaclusters
      scope: '*'
  validations:
  - expression: variables.release == '' || (object.spec.version + '.').startsWith(variables.release
      + '.')
    messageExpression: '''spec.image is tagged as Kafka '' + variables.release + '',
      but spec.version is '' + object.spec.version + '': change both together'''
  - expression: size(variables.tooManyReplicas) == 0
    messageExpression: 'variables.tooManyReplicas.join('', '') + '': Kafka cannot
      create topics with more replicas than brokers: use at most '' + string(variables.brokers)
      + '', or add brokers'''
  - expression: size(variables.ignored) == 0
    messageExpression: 'variables.ignored.map(p, p[0] + '' has no effect, because
      Kafka prefers '' + p[1] + '': set only one of them'').join(''; '')'
  - expression: size(object.spec.?rollout.?windows.orValue([])) == 0 || object.spec.rollout.policy
      == 'Window'
    message: 'spec.rollout.windows has no effect: set spec.rollout.policy to Window'
  - expression: variables.jvmOptions.all(o, !o.matches('(^| )-(Xm[sx]|XX:(Initial|Max)HeapSize=)'))
    message: 'a heap size in jvm.options overrides jvm.heap: set only jvm.heap'
  - expression: variables.jvmOptions.all(o, !o.matches('(^| )-XX:(Initial|Min|Max)RAM(Percentage|Fraction)='))
    message: 'a share of RAM in jvm.options has no effect, because Koperator sets
      -Xms and -Xmx: set jvm.heap instead'
  - expression: '!object.spec.?rackAwareness.?followerFetching.orValue(false) || variables.configs.all(c,
      !(''replica.selector.class'' in c) || c[''replica.selector.class''] == ''org.apache.kafka.common.replica.RackAwareReplicaSelector'')'
    message: 'spec.rackAwareness.followerFetching has no effect where config sets
      another replica.selector.class: remove one of them'
  - expression: '!has(object.spec.envoy) || variables.listeners.exists(l, has(l.external)
      && !has(l.external.gateway))'
    message: 'spec.envoy has no effect, because no listener uses the proxies: remove
      it, or add external without a gateway to a listener'
  - expression: 'variables.listeners.all(l, !l.?external.?gateway.hasValue() || dyn(l.external.service)
      == {''type'': ''LoadBalancer''})'
    message: 'external.service has no effect on a listener with a gateway: configure
      the Gateway instead'
  - expression: size(object.spec.?tieredStorage.?egressPorts.orValue([])) == 0 ||
      object.spec.?networkPolicies.?egress.orValue(false)
    message: 'spec.tieredStorage.egressPorts has no effect: set spec.networkPolicies.egress,
      or remove it'
  - expression: variables.listeners.all(l, !has(l.allowedPeers) || !has(l.external)
      || has(l.external.gateway))
    message: 'allowedPeers has no effect where clients connect to the proxies: use
      external.allowedSources or external.service.loadBalancerSourceRanges'
  - expression: object.spec.?networkPolicies.?enabled.orValue(true) || !object.spec.networkPolicies.?egress.orValue(false)
      && variables.listeners.all(l, !has(l.allowedPeers))
    message: 'allowedPeers and networkPolicies.egress have no effect, because networkPolicies.enabled
      is false: move the restriction to your own NetworkPolicy'
  - expression: variables.listeners.all(l, !l.?tls.?clientCAs.hasValue() || l.tls.?enabled.orValue(true)
      && l.?authentication.?type.orValue('TLS') == 'TLS')
    message: 'tls.clientCAs has no effect on a listener without client certificates:
      remove it, or use authentication type TLS'
  - expression: variables.configs.all(c, !('leader.replication.throttled.rate' in
      c) && !('follower.replication.throttled.rate' in c))
    message: 'a replication.throttled.rate in config blocks every operation that has
      a replicationThrottle: remove it, and set only replicationThrottle'
  - expression: variables.automations.all(a, !has(a.rebalance) || has(a.rebalance.schedule)
      || a.rebalance.timeZone == 'UTC')
    message: 'rebalance.timeZone has no effect without rebalance.schedule: set timeZone
      in each window'
  - expression: variables.automations.all(a, !has(a.maxDataToMove) || a.approval !=
      'Manual')
    message: 'maxDataToMove has no effect, because approval is Manual for every proposal:
      remove one of them'
  - expression: '!object.spec.?cruiseControl.?external.hasValue() || !has(object.spec.cruiseControl.command)'
    message: 'spec.cruiseControl.command has no effect on an external Cruise Control:
      remove it'
  - expression: '!has(object.spec.cruiseControl) || [object.spec.cruiseControl.metricsReporter].all(r,
      r.enabled || !has(r.image) && !has(r.jar))'
    message: 'the image and jar of spec.cruiseControl.metricsReporter have no effect
      while it is disabled: remove them'
  - expression: '!has(object.spec.cruiseControl) || [object.spec.cruiseControl.metricsReporter].all(r,
      r.enabled || !has(r.type))'
    message: 'spec.cruiseControl.metricsReporter.type has no effect while it is disabled:
      remove type or enabled'
  - expression: '!has(object.spec.cruiseControl) || [object.spec.cruiseControl.metricsReporter].all(r,
      r.?type.orValue('''') != ''BuiltIn'' || !has(r.image) && !has(r.jar))'
    message: 'the image and jar of spec.cruiseControl.metricsReporter have no effect
      with the type BuiltIn: remove them'
  variables:
  - expression: '[dyn(object.spec)] + object.spec.nodeGroups + object.spec.?nodes.orValue([])'
    name: levels
  - expression: variables.levels.map(l, has(l.config), l.config)
    name: configs
  - expression: variables.levels.map(l, has(l.jvm) && has(l.jvm.options), l.jvm.options.join('
      '))
    name: jvmOptions
  - expression: object.spec.?listeners.orValue([])
    name: listeners
  - expression: '[dyn(object.spec).?rebalancing.orValue({}), dyn(object.spec).?cruiseControl.?automation.orValue({})]'
    name: automations
  - expression: object.spec.?image.orValue('').split('@')[0].find('[^/]*$') .find('^(.*:.*kafka[-_]?|[^:]*kafka[^:]*:)(v|2[.]1[23]-)?[34][.][0-9]+([.][0-9]+)?').find('[34][.][0-9]+([.][0-9]+)?$')
    name: release
  - expression: |-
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
    name: ignored
  - expression: object.spec.nodeGroups.map(g, 'broker' in g.roles, size(g.?ids.orValue([]))).sum()
    name: brokers
  - expression: |-
      [

        'default.replication.factor', 'offsets.topic.replication.factor',
        'share.coordinator.state.topic.replication.factor', 'transaction.state.log.replication.factor'
      ].filter(name, variables.configs.exists(c, name in c && string(c[name]).matches('^[0-9]{1,5}$') && int(c[name]) > variables.brokers))
    name: tooManyReplicas
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: units.cruisecontroloperations.kafka.koperator.dev
spec:
  failurePolicy: Ignore
  matchConditions:
  - expression: has(object.spec.maxDataToMove) && (oldObject == null || object.spec.?maxDataToMove
      != oldObject.spec.?maxDataToMove)
    name: limit-changes
  - expression: oldObject != null || !object.metadata.?labels[?'kafka.koperator.dev/origin'].hasValue()
    name: not-inherited
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups:
      - kafka.koperator.dev
      apiVersions:
      - v1beta1
      operations:
      - CREATE
      - UPDATE
      resources:
      - cruisecontroloperations
      scope: '*'
  validations:
  - expression: '!object.spec.maxDataToMove.matches(''^[0-9.]+m?$'') || [quantity(object.spec.maxDataToMove).asApproximateFloat()].all(n,
      n == 0.0 || n >= 1048576.0)'
    messageExpression: '''maxDataToMove is '' + object.spec.maxDataToMove + '', but
      a plain number means bytes, and m thousandths of a byte: write an amount such
      as 512Mi or 4Gi'''
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: volumes.kafkaclusters.kafka.koperator.dev
spec:
  failurePolicy: Ignore
  matchConditions:
  - expression: object.spec != oldObject.spec
    name: spec-changes
  - expression: oldObject.?status.?conditions.orValue([]).exists(c, c.type == 'StorageReady'
      && c.status == 'True')
    name: volumes-are-ready
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups:
      - kafka.koperator.dev
      apiVersions:
      - v1beta1
      operations:
      - UPDATE
      resources:
      - kafkaclusters
      scope: '*'
  validations:
  - expression: variables.edits.all(found, found.all(e, e[0].all(old, e[1].all(v,
      v.name != old.name || !has(v.size) || !has(old.size) || quantity(v.size).compareTo(quantity(old.size))
      >= 0))))
    message: 'a volume cannot shrink: add a smaller one with another name, then remove
      this one. If it holds the metadata log, add new ids in another group instead,
      then remove the old ids'
  - expression: oldObject.status.conditions.exists(c, c.type == 'SpecAccepted' &&
      c.message.contains('keeps the StorageClass')) || variables.edits.all(found,
      found.all(e, e[0].all(old, e[1].all(v, v.name != old.name || !has(old.storageClassName)
      || v.?storageClassName == old.?storageClassName))))
    message: 'the storageClassName of a volume cannot change: add a volume with another
      name and the new class, then remove this one. If it holds the metadata log,
      add new ids in another group instead, then remove the old ids'
  variables:
  - expression: oldObject.spec.?nodes.orValue([]).filter(n, has(n.volumes))
    name: oldNodes
  - expression: object.spec.nodeGroups.map(g, oldObject.spec.nodeGroups.map(o, o.name
      == g.name && o.volumes != g.volumes, [dyn(o.volumes), dyn(g.volumes)])) + object.spec.?nodes.orValue([]).map(n,
      has(n.volumes) && !(n in variables.oldNodes), variables.oldNodes.map(o, o.id
      == n.id, [dyn(o.volumes), dyn(n.volumes)]))
    name: edits
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: config.kafkaclusters.kafka.koperator.dev
spec:
  policyName: config.kafkaclusters.kafka.koperator.dev
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: config.kafkaconnectorsets.kafka.koperator.dev
spec:
  policyName: config.kafkaconnectorsets.kafka.koperator.dev
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: config.kafkatopics.kafka.koperator.dev
spec:
  policyName: config.kafkatopics.kafka.koperator.dev
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: persistentvolumes.kafka.koperator.dev
spec:
  policyName: persistentvolumes.kafka.koperator.dev
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: spec.kafkaclusters.kafka.koperator.dev
spec:
  policyName: spec.kafkaclusters.kafka.koperator.dev
  validationActions:
  - Warn
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: units.cruisecontroloperations.kafka.koperator.dev
spec:
  policyName: units.cruisecontroloperations.kafka.koperator.dev
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: volumes.kafkaclusters.kafka.koperator.dev
spec:
  policyName: volumes.kafkaclusters.kafka.koperator.dev
  validationActions:
  - Deny
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: broker-manager
  namespace: koperator-system
spec:
  ingress:
  - from:
    - namespaceSelector: {}
    ports:
    - port: 8080
  podSelector:
    matchLabels:
      app.kubernetes.io/name: broker-manager
  policyTypes:
  - Ingress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: cruisecontrol-manager
  namespace: koperator-system
spec:
  ingress:
  - from:
    - namespaceSelector: {}
    ports:
    - port: 8080
    - port: 9443
  podSelector:
    matchLabels:
      app.kubernetes.io/name: cruisecontrol-manager
  policyTypes:
  - Ingress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: koperator
  name: envoy-manager
  namespace: koperator-system
spec:
  ingress:
  - from:
    - namespaceSelector: {}
    ports:
    - port: 8080
  - from:
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          app.kubernetes.io/component: envoy
    ports:
    - port: 18000
  podSelector:
    matchLabels:
      app.kubernetes.io/name: envoy-manager
  policyTypes:
  - Ingress
