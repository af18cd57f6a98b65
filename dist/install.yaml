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
    - kafka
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
          CruiseControlOperation is a task that moves replicas or leaders, and its
          progress. The built-in engine or Cruise Control runs it.

          Koperator creates operations when brokers or volumes are added or removed.
          You can create others. To cancel an operation, set spec.cancel or delete it.
          The result of an operation never decides whether a broker or a volume is
          deleted: Koperator asks Kafka whether it still holds replicas.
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
              What to do. Only replicationThrottle, concurrency, approval,
              approvedProposal, maxDataToMove, cancel and ttlSecondsAfterFinished can
              change later.
            properties:
              approval:
                default: Automatic
                description: |-
                  Automatic (the default), or Manual: no data moves until somebody has read
                  the proposal in status.proposal, and put its hash into approvedProposal.
                enum:
                - Automatic
                - Manual
                type: string
              approvedProposal:
                description: |-
                  Approves the proposal with this hash, from status.proposal.hash. The
                  built-in engine executes that proposal, unless it has become unsafe or has
                  grown by more than 10%. Cruise Control makes the proposal again, and needs
                  another approval if the new one differs by more than 10%.
                maxLength: 64
                type: string
                x-kubernetes-validations:
                - message: approvedProposal must be the hash from status.proposal.hash
                  rule: self.matches('^[0-9a-f]{64}$')
              brokers:
                description: Ids of the brokers to add, remove or demote.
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
                description: Cancels the operation. Data that has already moved stays
                  where it is.
                type: boolean
              clusterRef:
                description: The KafkaCluster, in the same namespace.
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
                  How many replicas and leaders move at the same time. It can change while
                  data moves. The built-in engine moves 5 replicas for each broker by default;
                  Cruise Control follows its configuration.
                properties:
                  cluster:
                    description: Replicas that move in the whole cluster.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                  intraBroker:
                    description: Replicas that move between the volumes of each broker.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                  leaders:
                    description: Leaders that move in the whole cluster.
                    format: int32
                    maximum: 100000
                    minimum: 1
                    type: integer
                  leadersPerBroker:
                    description: Leaders that move to or from each broker.
                    format: int32
                    maximum: 100000
                    minimum: 1
                    type: integer
                  perBroker:
                    description: Replicas that move to or from each broker.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                type: object
              destinationBrokers:
                description: |-
                  Ids of the brokers that may receive replicas, for RemoveBrokers and
                  Rebalance. By default all brokers that are alive and stay.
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
                description: Makes a proposal, but moves no data.
                type: boolean
              excludedTopics:
                description: |-
                  Topics whose replicas stay where they are, unless they are offline, as a
                  regular expression: Java's syntax for Cruise Control, RE2 for the built-in
                  engine. It must match the whole name of a topic.
                maxLength: 1024
                type: string
                x-kubernetes-validations:
                - message: excludedTopics must be a regular expression of ASCII characters
                    without spaces, like the names of topics
                  rule: self.matches('^[!-~]+$')
              goals:
                description: |-
                  Goals of Cruise Control for this operation, the most important first. By
                  default those of the KafkaCluster. The built-in engine refuses goals.
                items:
                  description: Goal is the name of a goal of Cruise Control, such
                    as DiskCapacityGoal.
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
                description: |-
                  A proposal that moves more data than this, such as 500Gi, always needs
                  approval.
                maxLength: 20
                type: string
                x-kubernetes-validations:
                - message: maxDataToMove must be a quantity, such as 500Gi
                  rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) && quantity(self).compareTo(quantity(''0''))
                    >= 0'
              replicationThrottle:
                description: |-
                  Limit for the data that moves to and from each broker, in bytes per second,
                  such as 50Mi. It can change while data moves. By default there is no limit.
                  The ordinary replication of the topics that move counts against it, so it
                  must be well above that.
                maxLength: 20
                type: string
                x-kubernetes-validations:
                - message: replicationThrottle must be a quantity of bytes per second,
                    such as 50Mi
                  rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) && quantity(self).compareTo(quantity(''1Ki''))
                    >= 0'
              topics:
                description: Topics whose replication factor changes.
                properties:
                  names:
                    description: |-
                      Names of the topics. A * stands for any number of characters: orders-* means
                      every topic whose name starts with orders-. Kafka's own topics, such as
                      __consumer_offsets, are meant only by names that start with __.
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
                    description: Number of replicas of each partition.
                    format: int32
                    maximum: 16
                    minimum: 1
                    type: integer
                required:
                - names
                - replicationFactor
                type: object
              ttlSecondsAfterFinished:
                description: |-
                  Deletes the operation this many seconds after it has finished. By default it
                  is kept, and so are operations that failed.
                format: int32
                maximum: 31536000
                minimum: 0
                type: integer
              type:
                description: |-
                  AddBrokers moves replicas from all other brokers to the given ones.
                  RemoveBrokers moves all replicas away from brokers. DemoteBrokers moves
                  leadership away from brokers. Rebalance spreads replicas and leadership
                  over all brokers, RebalanceDisks over the volumes of each broker.
                  RemoveDisks moves all replicas from volumes to others of the same broker.
                  FixOfflineReplicas replaces offline replicas with new ones on other brokers.
                  ChangeReplicationFactor adds or removes replicas of topics.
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
                description: Volumes that RemoveDisks empties.
                items:
                  description: BrokerVolumes names volumes of one broker.
                  properties:
                    broker:
                      description: Id of the broker.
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
              message: 'DemoteBrokers, RebalanceDisks and RemoveDisks copy nothing
                between brokers, and Kafka throttles nothing else: remove replicationThrottle'
              rule: '!has(self.replicationThrottle) || !(self.type in [''DemoteBrokers'',
                ''RebalanceDisks'', ''RemoveDisks''])'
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
                description: |-
                  When the cluster last changed. Cruise Control has to notice the change
                  before it makes a proposal.
                format: date-time
                type: string
              completionTime:
                description: When the operation finished.
                format: date-time
                type: string
              conditions:
                description: |-
                  The state of the operation in detail. At the end, Complete or Failed is
                  True.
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
                description: |-
                  The engine that runs the operation: BuiltIn or CruiseControl. An attempt
                  keeps the engine that it began with.
                maxLength: 32
                type: string
              history:
                description: The last attempts.
                items:
                  description: OperationAttempt is an attempt that has ended.
                  properties:
                    attempt:
                      description: Number of the attempt, from 1.
                      format: int32
                      type: integer
                    end:
                      description: When it ended.
                      format: date-time
                      type: string
                    errorClass:
                      description: Kind of the failure.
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
                      description: When it started.
                      format: date-time
                      type: string
                    userTaskID:
                      description: Id of its task in Cruise Control.
                      maxLength: 64
                      type: string
                  required:
                  - attempt
                  type: object
                maxItems: 5
                type: array
                x-kubernetes-list-type: atomic
              leftovers:
                description: |-
                  What the operation has left in Kafka and in Cruise Control, and still has to
                  clean up.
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
                    description: Number of throttle properties that are still set
                      in Kafka.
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
                    description: |-
                      Data that has moved, in bytes. Cruise Control counts a partition only when
                      all of its data has moved.
                    format: int64
                    type: integer
                  dataTotal:
                    description: Data that must move in all, in bytes.
                    format: int64
                    type: integer
                  etaSeconds:
                    description: Remaining seconds at this speed. Absent while it
                      is unknown.
                    format: int64
                    type: integer
                  lastAdvance:
                    description: When the progress last changed.
                    format: date-time
                    type: string
                  leadersFinished:
                    description: Number of leaders that have moved.
                    format: int32
                    type: integer
                  leadersTotal:
                    description: Number of leaders that must move in all.
                    format: int32
                    type: integer
                  partitionsFinished:
                    description: Number of partitions that have moved.
                    format: int32
                    type: integer
                  partitionsInProgress:
                    description: Number of partitions that are moving.
                    format: int32
                    type: integer
                  partitionsTotal:
                    description: Number of partitions that must move in all.
                    format: int32
                    type: integer
                  percent:
                    description: |-
                      Percentage of all phases that is done. It reaches 100 when Kafka has
                      confirmed the result.
                    format: int32
                    type: integer
                  phase:
                    description: |-
                      What the engine is doing: Planning, InterBroker, IntraBroker or
                      Leadership.
                    maxLength: 32
                    type: string
                  rate:
                    description: Current speed, in bytes per second.
                    format: int64
                    type: integer
                required:
                - percent
                type: object
              proposal:
                description: What the engine proposes to move.
                properties:
                  balancednessAfter:
                    description: How well the load will be balanced, from 0 to 100.
                    maxLength: 16
                    type: string
                  balancednessBefore:
                    description: How well the load is balanced now, from 0 to 100.
                    maxLength: 16
                    type: string
                  computedAt:
                    description: When the proposal was made.
                    format: date-time
                    type: string
                  dataToMove:
                    description: Data that moves to other brokers, in bytes.
                    format: int64
                    type: integer
                  hash:
                    description: Hash of the proposal. Put it into spec.approvedProposal
                      to approve it.
                    maxLength: 64
                    type: string
                  intraBrokerDataToMove:
                    description: Data that moves to another volume of the same broker,
                      in bytes.
                    format: int64
                    type: integer
                  intraBrokerReplicaMovements:
                    description: Number of replicas that move to another volume of
                      the same broker.
                    format: int32
                    type: integer
                  leaderMovements:
                    description: Number of partitions that only get another leader.
                    format: int32
                    type: integer
                  provisionRecommendation:
                    description: Number of brokers that Cruise Control recommends,
                      and why.
                    maxLength: 1024
                    type: string
                  provisionStatus:
                    description: |-
                      Whether the cluster has the right number of brokers, according to Cruise
                      Control.
                    maxLength: 64
                    type: string
                  replicaMovements:
                    description: Number of partitions with replicas that move to other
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
                description: Number of retries after restarts of Cruise Control.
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
                description: The state of the operation in one line, for `kubectl
                  get`.
                properties:
                  eta:
                    description: Remaining time, such as 12m.
                    maxLength: 32
                    type: string
                  message:
                    description: What the operation is waiting for, or its result.
                    maxLength: 1024
                    type: string
                  moved:
                    description: Data that has moved, of all that must move, such
                      as 5.0/17.8 GiB.
                    maxLength: 64
                    type: string
                  progress:
                    description: How much of the work is done, such as 42%.
                    maxLength: 16
                    type: string
                type: object
              task:
                description: The current attempt, or the last one.
                properties:
                  attempt:
                    description: Number of the attempt, from 1.
                    format: int32
                    type: integer
                  completedSeenAt:
                    description: |-
                      When Cruise Control first reported that the task is complete. Koperator
                      waits for a second report.
                    format: date-time
                    type: string
                  correlationID:
                    description: The reason that Koperator sends with the request,
                      and finds the task by.
                    maxLength: 64
                    type: string
                  errorClass:
                    description: Kind of the failure.
                    maxLength: 64
                    type: string
                  errorMessage:
                    description: Error message from Cruise Control.
                    maxLength: 4096
                    type: string
                  executedProposal:
                    description: Hash of the proposal that Cruise Control executes.
                    maxLength: 64
                    type: string
                  executingSince:
                    description: Since when data has been moving.
                    format: date-time
                    type: string
                  includeRecentlyRemoved:
                    description: |-
                      Whether brokers that were removed recently may receive replicas, because
                      Cruise Control found no proposal without them.
                    type: boolean
                  instance:
                    description: |-
                      The process of Cruise Control that received the request, as in
                      status.cruiseControl.instance of the KafkaCluster.
                    maxLength: 253
                    type: string
                  intentAt:
                    description: When Koperator decided to send the request.
                    format: date-time
                    type: string
                  outcome:
                    description: |-
                      Result of the attempt: Completed, NothingToDo, Incomplete, Stopped, Failed,
                      TaskLost or Restarted. Empty until it has ended.
                    maxLength: 32
                    type: string
                  proposal:
                    description: Number of the proposal within the attempt, from 1.
                    format: int32
                    type: integer
                  proposalTaskID:
                    description: |-
                      Id of the task in Cruise Control that makes the proposal. Empty if none
                      does.
                    maxLength: 64
                    type: string
                  proposingSince:
                    description: Since when Cruise Control has been making the proposal.
                    format: date-time
                    type: string
                  stopAskedAt:
                    description: When Koperator last asked Cruise Control to stop.
                    format: date-time
                    type: string
                  stopReason:
                    description: 'Why the attempt was stopped: Cancelled, Stalled,
                      Deadline or Failed.'
                    maxLength: 32
                    type: string
                  submittedAt:
                    description: When Koperator sent the request.
                    format: date-time
                    type: string
                  userTaskID:
                    description: Id of the task in Cruise Control that moves the data.
                    maxLength: 64
                    type: string
                required:
                - attempt
                type: object
              throttle:
                description: The replication throttle that is set in Kafka.
                properties:
                  rate:
                    description: Limit for each broker, in bytes per second.
                    format: int64
                    type: integer
                  topics:
                    description: Number of topics that have it.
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
    - kafka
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
          KafkaAdjustment is one change on top of the spec of a KafkaCluster, made by an
          alert or by a person.

          The spec itself stays as it is, so GitOps tools see no drift. If you delete an
          adjustment, the broker or the volume that it added is emptied and removed. A
          volume that has grown keeps its size.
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
            description: The change and its cause. Only approved can change later.
            properties:
              addNode:
                description: Adds a broker.
                properties:
                  group:
                    description: Its entry in spec.nodeGroups, which must have the
                      role broker alone.
                    maxLength: 40
                    type: string
                  node:
                    description: Id of the new broker.
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                required:
                - group
                - node
                type: object
              addVolume:
                description: Adds a volume to one broker, which restarts for it.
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
                    description: Id of the node.
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  size:
                    description: Size of the volume, such as 750Gi.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: must be a number of bytes greater than zero, such as
                        100Gi
                      rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) &&
                        quantity(self).isGreaterThan(quantity(''0''))'
                  storageClassName:
                    description: |-
                      StorageClass of the volume. By default the default class of the Kubernetes
                      cluster.
                    maxLength: 253
                    type: string
                required:
                - name
                - node
                - size
                type: object
              approved:
                description: |-
                  Nothing changes until this is true. Koperator approves what an alert asks
                  for within the limits in spec.alerts of the KafkaCluster. You can approve
                  any adjustment, whatever these limits say.
                type: boolean
              cause:
                description: The alert that asked for the change.
                properties:
                  alert:
                    description: Name of the alert.
                    maxLength: 256
                    type: string
                  command:
                    description: 'What it asked for: its annotation command.'
                    maxLength: 40
                    type: string
                  fingerprint:
                    description: Hash of its labels, as Alertmanager shows it.
                    maxLength: 16
                    type: string
                  labels:
                    additionalProperties:
                      description: AlertLabel is the value of a label of an alert.
                      maxLength: 256
                      type: string
                    description: Its labels.
                    maxProperties: 64
                    type: object
                  startsAt:
                    description: When it began to fire.
                    format: date-time
                    type: string
                    x-kubernetes-validations:
                    - message: must be a time such as 2027-01-12T09:30:00Z
                      rule: self >= timestamp('1970-01-01T00:00:00Z')
                  summary:
                    description: Its annotation summary, or else description.
                    maxLength: 256
                    type: string
                required:
                - command
                - startsAt
                type: object
              clusterRef:
                description: The KafkaCluster, in the same namespace.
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
                description: |-
                  Grows a volume of one node. If the spec or another adjustment has a larger
                  size, the larger size wins.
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
                    description: Id of the node.
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  size:
                    description: Size of the volume, such as 750Gi.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: must be a number of bytes greater than zero, such as
                        100Gi
                      rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) &&
                        quantity(self).isGreaterThan(quantity(''0''))'
                required:
                - name
                - node
                - size
                type: object
              rebalance:
                description: 'Rebalances the cluster once, with Cruise Control. Write
                  `rebalance: {}`.'
                type: object
              removeNode:
                description: Removes a broker, after its data has moved to the others.
                properties:
                  node:
                    description: Id of the broker. It must not be a controller too.
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                required:
                - node
                type: object
              resources:
                description: |-
                  Gives one node more CPU or memory, without a restart. Limits rise by as much
                  as the requests. The heap keeps its size, so Kafka uses the new memory as
                  page cache.
                properties:
                  cpu:
                    description: Requested CPU, such as 4 or 1500m.
                    maxLength: 20
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: must be a number of cores, such as 4 or 1500m
                      rule: 'type(self) == int ? self > 0 : self.matches(''^[1-9][0-9]*m?$'')'
                  memory:
                    description: Requested memory, such as 16Gi.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: must be a number of bytes greater than zero, such as
                        100Gi
                      rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) &&
                        quantity(self).isGreaterThan(quantity(''0''))'
                  node:
                    description: Id of the node.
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
                description: |-
                  Starts the operation or the Job of this entry in spec.alerts.actions of the
                  KafkaCluster, once.
                maxLength: 40
                minLength: 1
                type: string
            required:
            - clusterRef
            type: object
            x-kubernetes-validations:
            - message: 'an adjustment is one change: set exactly one of growVolume,
                addVolume, addNode, removeNode, resources, rebalance and run'
              rule: '[has(self.growVolume), has(self.addVolume), has(self.addNode),
                has(self.removeNode), has(self.resources), has(self.rebalance), has(self.run)].exists_one(is,
                is)'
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
                || self.run == oldSelf.run) && has(self.cause) == has(oldSelf.cause)
                && (!has(self.cause) || self.cause == oldSelf.cause)
            - fieldPath: .approved
              message: 'an approval is final: delete the adjustment to undo it'
              rule: self.?approved.orValue(false) || !oldSelf.?approved.orValue(false)
          status:
            description: What has become of the change. It can be deleted at any time.
            properties:
              change:
                description: The change in words.
                maxLength: 256
                type: string
              conditions:
                description: |-
                  The condition Ready is True once the change is complete, and gives the
                  reason for the phase.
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
                description: |-
                  Proposed, Refused or InEffect; or one of the final phases Superseded,
                  Withdrawn and Started.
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
  name: kafkaclusters.kafka.koperator.dev
spec:
  group: kafka.koperator.dev
  names:
    categories:
    - kafka
    kind: KafkaCluster
    listKind: KafkaClusterList
    plural: kafkaclusters
    shortNames:
    - kc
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
    - jsonPath: .spec.version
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
    - description: What the cluster is waiting for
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
          KafkaCluster is one Apache Kafka cluster in KRaft mode.

          Every broker and every controller is a Pod of its own, with its own
          PersistentVolumeClaims and ConfigMap. There is no StatefulSet, so one broker
          can have its own settings, any broker can be removed, and one broker can
          have more volumes than the others.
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
            description: The wanted state of the cluster. Koperator never writes it.
            properties:
              alerts:
                description: |-
                  What alerts of Prometheus may change, and within which limits. Each change
                  is a KafkaAdjustment. Without this, alerts change nothing.
                properties:
                  actions:
                    description: Commands of your own.
                    items:
                      description: AlertAction is a command of your own.
                      properties:
                        adjustment:
                          description: |-
                            The change of a KafkaAdjustment, such as `resources: {cpu: 8}`. If it names
                            no node, it is for the broker in the label brokerId.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        job:
                          description: |-
                            The spec of a Job. Its containers get the labels of the alert as environment
                            variables, such as ALERT_BROKERID. Jobs run only in namespaces where you bind
                            the ClusterRole koperator-cruisecontrol-manager-jobs.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        name:
                          description: What alerts write in their annotation command.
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
                            The spec of a CruiseControlOperation, without clusterRef. If its type needs
                            brokers and it lists none, it is for the broker in the label brokerId.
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
                        description: Largest size of a volume, such as 2Ti.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: must be a number of bytes greater than zero, such
                            as 100Gi
                          rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                            && quantity(self).isGreaterThan(quantity(''0''))'
                      maxVolumes:
                        description: Largest number of volumes of a broker.
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                    required:
                    - maxSize
                    - maxVolumes
                    type: object
                  cooldown:
                    description: |-
                      Time between two changes of the same thing, such as one volume, or the
                      number of brokers. By default 30m.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: must be a duration of at most 24h, such as 30m
                      rule: self.matches('^([0-9]{1,5}(s|m|h))+$') && duration(self)
                        <= duration('24h')
                  downScale:
                    description: Lets alerts remove brokers. This needs Cruise Control.
                    properties:
                      minBrokers:
                        description: Smallest number of brokers in the cluster.
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                    required:
                    - minBrokers
                    type: object
                  maxChangesPerDay:
                    description: How many adjustments may take effect in any 24 hours.
                      By default 10.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  mode:
                    description: |-
                      Automatic (the default) approves every KafkaAdjustment within the limits.
                      Manual asks you to approve each one. DryRun only shows what Automatic would
                      approve.
                    enum:
                    - Automatic
                    - Manual
                    - DryRun
                    type: string
                  rebalance:
                    description: |-
                      Lets alerts start a rebalance. This needs Cruise Control. Write
                      `rebalance: {}`.
                    type: object
                  resizePvc:
                    description: Lets alerts grow volumes.
                    properties:
                      maxSize:
                        description: Largest size of a volume, such as 2Ti.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: must be a number of bytes greater than zero, such
                            as 100Gi
                          rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                            && quantity(self).isGreaterThan(quantity(''0''))'
                    required:
                    - maxSize
                    type: object
                  resources:
                    description: Lets alerts give a node more CPU or memory.
                    properties:
                      maxCPU:
                        description: Most CPU that a node may request, such as 8.
                        maxLength: 20
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: must be a number of cores, such as 4 or 1500m
                          rule: 'type(self) == int ? self > 0 : self.matches(''^[1-9][0-9]*m?$'')'
                      maxMemory:
                        description: Most memory that a node may request, such as
                          32Gi.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: must be a number of bytes greater than zero, such
                            as 100Gi
                          rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                            && quantity(self).isGreaterThan(quantity(''0''))'
                    type: object
                  stabilizationWindow:
                    description: |-
                      How long all nodes must have been running before alerts may scale or
                      rebalance. A broker that was down makes the others look overloaded for a
                      while. By default 10m. Volumes grow without this wait.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: must be a duration of at most 24h, such as 30m
                      rule: self.matches('^([0-9]{1,5}(s|m|h))+$') && duration(self)
                        <= duration('24h')
                  upScale:
                    description: Lets alerts add brokers.
                    properties:
                      group:
                        description: |-
                          The entry of spec.nodeGroups that gets new brokers. By default the group in
                          the alert's annotation brokerConfigGroup, or else the first group with the
                          role broker alone.
                        maxLength: 40
                        type: string
                      maxBrokers:
                        description: Largest number of brokers in the cluster.
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                    required:
                    - maxBrokers
                    type: object
                type: object
              allowedNamespaces:
                description: |-
                  Other namespaces that can have KafkaUsers of this cluster, and what belongs to
                  them. The namespace of the KafkaCluster itself can do everything.
                items:
                  description: AllowedNamespaces lets other namespaces use a KafkaCluster.
                  properties:
                    maxPartitions:
                      description: |-
                        Number of partitions that the KafkaTopics of each of these namespaces can
                        have together. By default there is no limit. Topics that exist stay.
                      format: int32
                      maximum: 1000000
                      minimum: 1
                      type: integer
                    owns:
                      description: |-
                        Prefixes of the topics, consumer groups and transactional ids that belong to
                        these namespaces. Their KafkaUsers can have all rights on them.
                      items:
                        description: |-
                          NamePrefix is what names begin with. It ends with a separator: payments would
                          also be the beginning of payments-archive.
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
                      description: Prefixes of the topics that KafkaUsers of these
                        namespaces can read.
                      items:
                        description: |-
                          NamePrefix is what names begin with. It ends with a separator: payments would
                          also be the beginning of payments-archive.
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
                        Labels of the namespaces. Each namespace has the label
                        kubernetes.io/metadata.name with its own name. An empty selector stands for
                        all namespaces.
                      properties:
                        matchLabels:
                          additionalProperties:
                            description: LabelValue is the value of a label.
                            maxLength: 63
                            type: string
                          description: Labels that a namespace must have, all of them.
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
                maxItems: 512
                type: array
                x-kubernetes-list-type: atomic
              authorization:
                description: |-
                  What clients may do. Kafka allows them only what one of its rules (ACLs)
                  allows.
                properties:
                  removeTransitionRules:
                    description: |-
                      Deletes the rules that allow everybody everything. Only a cluster has them
                      that ran without rules, under an earlier version of Koperator. First find out
                      who still needs them.
                    type: boolean
                  superUsers:
                    description: |-
                      Principals that may do everything, such as User:payments.admin. Koperator
                      adds itself and the nodes. A change restarts every node.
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
              certificateAuthority:
                description: |-
                  A certificate authority (CA) of your own. By default, Koperator creates one
                  for each cluster, and replaces it before it expires.
                properties:
                  issuerRef:
                    description: |-
                      Issuer of cert-manager that signs the CA of the cluster. It must be allowed to
                      sign CAs. cert-manager also renews the CA.
                    properties:
                      group:
                        default: cert-manager.io
                        description: API group of an external issuer.
                        maxLength: 253
                        minLength: 1
                        type: string
                      kind:
                        default: Issuer
                        description: |-
                          Issuer, which is in the namespace of the cluster, ClusterIssuer, or the kind of
                          an external issuer.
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
                      Name of a Secret with the certificate (tls.crt) and the private key (tls.key)
                      of the CA. When the Secret gets another CA, Koperator replaces all
                      certificates in steps, and clients of both CAs can connect for a year.
                    maxLength: 253
                    minLength: 1
                    type: string
                type: object
                x-kubernetes-validations:
                - message: certificateAuthority needs either secretName, for a CA
                    in a Secret, or issuerRef, for one that cert-manager issues
                  rule: has(self.secretName) != has(self.issuerRef)
              config:
                description: |-
                  Kafka properties, as in server.properties. Numbers and booleans need no
                  quotes. Properties of a node are merged key by key over those of its group,
                  and these over those of the cluster. The condition SpecAccepted names
                  properties that Kafka does not know or would refuse.

                  Where Kafka can change a property while it runs, Koperator does that.
                  Only other changes restart nodes, as spec.rollout says;
                  status.nodes[].restartReason announces each restart.
                maxProperties: 256
                type: object
                x-kubernetes-preserve-unknown-fields: true
              cruiseControl:
                description: |-
                  Makes Cruise Control the engine that moves data, instead of the built-in
                  one. It also balances CPU and network load.
                properties:
                  automation:
                    default: {}
                    description: |-
                      What Koperator moves automatically, when, and how fast. These are the same
                      settings as spec.rebalancing: use one of the two.
                    properties:
                      addBrokers:
                        default: true
                        description: Moves data to new brokers. By default true.
                        type: boolean
                      approval:
                        default: Automatic
                        description: |-
                          Automatic (the default), or Manual: no data moves until somebody approves
                          the proposal of the operation.
                        enum:
                        - Automatic
                        - Manual
                        type: string
                      concurrency:
                        description: |-
                          How many replicas and leaders move at the same time. It can change while
                          data moves. The built-in engine moves 5 replicas for each broker by default;
                          Cruise Control follows its configuration.
                        properties:
                          cluster:
                            description: Replicas that move in the whole cluster.
                            format: int32
                            maximum: 10000
                            minimum: 1
                            type: integer
                          intraBroker:
                            description: Replicas that move between the volumes of
                              each broker.
                            format: int32
                            maximum: 10000
                            minimum: 1
                            type: integer
                          leaders:
                            description: Leaders that move in the whole cluster.
                            format: int32
                            maximum: 100000
                            minimum: 1
                            type: integer
                          leadersPerBroker:
                            description: Leaders that move to or from each broker.
                            format: int32
                            maximum: 100000
                            minimum: 1
                            type: integer
                          perBroker:
                            description: Replicas that move to or from each broker.
                            format: int32
                            maximum: 10000
                            minimum: 1
                            type: integer
                        type: object
                      fixOfflineReplicas:
                        description: |-
                          Replaces offline replicas, such as those on a failed volume, with new ones
                          on other brokers.
                        properties:
                          after:
                            description: |-
                              How long a replica must be offline before it is replaced, such as 1h. By
                              default 5m on a volume that has failed, and 30m on a broker that is down.
                              Until then, no operation begins while a broker is down.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: after must be a duration, such as 30m or 1h
                              rule: self.matches('^([0-9]+(s|m|h))+$')
                          enabled:
                            default: true
                            description: |-
                              Whether offline replicas are replaced automatically. By default true. If
                              false, operations wait for a broker that is down until it is back, or until
                              you create an operation of type FixOfflineReplicas.
                            type: boolean
                        type: object
                      maxDataToMove:
                        description: |-
                          A proposal that moves more data than this, such as 500Gi, always needs
                          approval.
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
                              Rebalances the cluster when a goal is violated, but not while a broker is
                              down or other work is in progress. With the built-in engine, that means a
                              rack or capacity violation, or an imbalance of more than 30%. A goal that a
                              rebalance leaves violated does not start another one until it has been met.
                              {} is enough. Adding or removing it restarts Cruise Control.
                            properties:
                              cooldown:
                                description: |-
                                  How long after the last rebalance the next one may start, such as 12h. By
                                  default 24h.
                                maxLength: 20
                                type: string
                                x-kubernetes-validations:
                                - message: cooldown must be a duration, such as 12h
                                    or 90m
                                  rule: self.matches('^([0-9]+(s|m|h))+$')
                              windows:
                                description: |-
                                  When such a rebalance may begin. By default at any time. Data that is
                                  moving goes on when the window ends. A rebalance that is late, or has to try
                                  again after that, is withdrawn, and the next window gets a new one. One that
                                  a person has approved waits for the next window instead.
                                items:
                                  description: Window is a time that comes again and
                                    again, such as every Saturday night.
                                  properties:
                                    duration:
                                      description: How long the window is, such as
                                        4h.
                                      maxLength: 20
                                      type: string
                                      x-kubernetes-validations:
                                      - message: duration must be a duration, such
                                          as 4h or 90m
                                        rule: self.matches('^([0-9]+(s|m|h))+$')
                                    schedule:
                                      description: |-
                                        When the window begins, in cron format: `0 2 * * 6` is every Saturday at
                                        2 a.m.
                                      maxLength: 128
                                      minLength: 1
                                      type: string
                                    timeZone:
                                      default: UTC
                                      description: Time zone of the schedule, such
                                        as Europe/Budapest. By default UTC.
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
                              When to rebalance, in cron format: `0 3 * * 6` is every Saturday at 3 a.m. A
                              run is skipped while the last one is still in progress.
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
                              By default UTC.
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
                        description: |-
                          Spreads the data of a broker over its volumes when it gets a new one. By
                          default true.
                        type: boolean
                      removeBrokers:
                        default: true
                        description: |-
                          Moves data away from brokers that are no longer in the spec. By default
                          true.
                        type: boolean
                      removeDisks:
                        default: true
                        description: |-
                          Moves data away from volumes that are no longer in the spec. By default
                          true.
                        type: boolean
                      replicationThrottle:
                        description: |-
                          Limit for the data that moves to and from each broker, in bytes per second,
                          such as 50Mi. It can change while data moves. By default there is no limit.
                          The ordinary replication of the topics that move counts against it, so it
                          must be well above that.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: replicationThrottle must be a quantity of bytes
                            per second, such as 50Mi
                          rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                            && quantity(self).compareTo(quantity(''1Ki'')) >= 0'
                    type: object
                  command:
                    description: |-
                      Command that starts Cruise Control. Koperator appends the path of
                      cruisecontrol.properties. By default
                      /opt/cruise-control/kafka-cruise-control-start.sh.
                    items:
                      maxLength: 512
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  config:
                    description: |-
                      Properties of Cruise Control, as in cruisecontrol.properties. A change
                      restarts Cruise Control once it moves no data. Properties that Koperator
                      sets itself are not allowed.
                    maxProperties: 256
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  external:
                    description: Use a Cruise Control that already runs, instead of
                      one that Koperator runs.
                    properties:
                      secretRef:
                        description: |-
                          Secret with the keys username and password, and ca.crt if the certificate is
                          not from a public authority.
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
                        description: |-
                          URL of its REST API, such as
                          https://cruise-control.example.com:9090/kafkacruisecontrol.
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
                      Goals of Cruise Control, the most important first. By default replicas are
                      spread over racks, no broker or volume gets more than it can hold (these are
                      hard goals), and disk usage, replicas and leaders are spread evenly. Goals
                      about the network need networkCapacity.
                    items:
                      description: Goal is the name of a goal of Cruise Control, such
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
                      Goals that every operation has to include. This does not make a goal hard:
                      in Cruise Control, those about racks and capacities are, and no others.
                    items:
                      description: Goal is the name of a goal of Cruise Control, such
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
                      Image with Cruise Control in /opt/cruise-control. There is no official one:
                      build it with Koperator's Dockerfile, or use Strimzi's.
                    maxLength: 512
                    minLength: 1
                    type: string
                  imagePullPolicy:
                    description: |-
                      When the image is pulled. By default as for any Pod: always for the tag
                      latest, otherwise only if it is missing.
                    enum:
                    - Always
                    - IfNotPresent
                    - Never
                    type: string
                  metricsReporter:
                    default: {}
                    description: The plugin that reports the load of each broker to
                      Cruise Control.
                    properties:
                      enabled:
                        default: true
                        description: |-
                          Whether the brokers have it. By default true. Without it, configure Cruise
                          Control to read the metrics from elsewhere, such as Prometheus. A change
                          restarts the brokers.
                        type: boolean
                      image:
                        description: Image that it is copied from. By default the
                          image of Cruise Control.
                        maxLength: 512
                        type: string
                      jar:
                        description: |-
                          Path of the jar in that image, which can contain *. By default the path
                          where Cruise Control's own build puts it.
                        maxLength: 512
                        type: string
                        x-kubernetes-validations:
                        - message: jar must be the absolute path of a .jar file; it
                            can contain '*'
                          rule: self.matches('^/[-A-Za-z0-9._/*]+[.]jar$')
                    type: object
                  networkCapacity:
                    description: |-
                      Network bandwidth of each broker. By default Cruise Control ignores the
                      network.
                    properties:
                      inbound:
                        description: Bytes per second that a broker can receive, such
                          as 125Mi.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: inbound must be a quantity of bytes per second,
                            such as 125Mi
                          rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                            && quantity(self).compareTo(quantity(''1Ki'')) >= 0'
                      outbound:
                        description: Bytes per second that a broker can send, such
                          as 125Mi.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: outbound must be a quantity of bytes per second,
                            such as 125Mi
                          rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                            && quantity(self).compareTo(quantity(''1Ki'')) >= 0'
                    required:
                    - inbound
                    - outbound
                    type: object
                  podTemplate:
                    description: |-
                      Changes to the Pod of Cruise Control: metadata.labels, metadata.annotations
                      and spec, merged like `kubectl patch --type=strategic`. The container that
                      runs Cruise Control is called cruise-control.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  resources:
                    description: |-
                      CPU and memory of Cruise Control. Its heap is three quarters of the memory
                      limit.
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
                      Version of Cruise Control in the image. By default 2.5.146. Koperator checks
                      whether it works with the version of Kafka.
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
                    be copied from: set metricsReporter.image, or set metricsReporter.enabled
                    to false'
                  rule: '!has(self.external) || !self.metricsReporter.enabled || has(self.metricsReporter.image)'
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
                  Slows all producers down with Kafka's quotas while a volume of a broker is
                  nearly full, which gains time to make it larger. To switch it on, write
                  `diskBrake: {}`.
                properties:
                  minProducerByteRate:
                    default: 512Ki
                    description: |-
                      Bytes per second that the brake leaves each user on each broker. By default
                      512Ki, at which a Java producer with default settings still empties its
                      buffer in time. Less gains more time, but producers may time out.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: minProducerByteRate must be a quantity of bytes per
                        second between 16Ki and 1Gi, such as 512Ki
                      rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) &&
                        quantity(self).compareTo(quantity(''16Ki'')) >= 0 && quantity(self).compareTo(quantity(''1Gi''))
                        <= 0'
                  usedPercent:
                    default: 85
                    description: |-
                      How full a volume of a broker is, in percent, when the brake is applied. By
                      default 85. The brake is released when all volumes are more than two points
                      below that.
                    format: int32
                    maximum: 99
                    minimum: 10
                    type: integer
                type: object
              envoy:
                description: |-
                  The Envoy proxies that connect clients outside the Kubernetes cluster.
                  They run only if a listener has external.
                properties:
                  autoscaled:
                    description: |-
                      Whether an autoscaler, such as a HorizontalPodAutoscaler, sets the number of
                      proxies. `replicas` is then only how many there are in the beginning.
                    type: boolean
                  deploymentTemplate:
                    description: |-
                      Changes to the Deployments of the proxies: metadata.labels,
                      metadata.annotations and spec, merged like `kubectl patch --type=strategic`.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  drain:
                    description: How a proxy closes its connections before it stops.
                    properties:
                      deregistrationSeconds:
                        description: Seconds to wait until the load balancer sends
                          no new clients. By default 10.
                        format: int32
                        maximum: 900
                        minimum: 0
                        type: integer
                      timeoutSeconds:
                        description: Seconds over which the connections are closed.
                          By default 30.
                        format: int32
                        maximum: 900
                        minimum: 0
                        type: integer
                    type: object
                  groups:
                    description: |-
                      Groups of proxies, each with its own Deployment and load balancers. With a
                      group for each zone, for example, the traffic of clients stays in their
                      zone. By default one group serves all brokers.

                      Listeners with mode PortPerBroker should then have no domain, because one
                      host name cannot lead to several load balancers.
                    items:
                      description: |-
                        EnvoyGroup is a group of proxies that serves some of the brokers. The bootstrap
                        address is that of the first group.
                      properties:
                        brokers:
                          description: Ids of single brokers that this group serves,
                            whatever their node group.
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
                          description: |-
                            Names of the node groups whose brokers this group serves. The first group
                            also serves all brokers that no group mentions.
                          items:
                            maxLength: 40
                            type: string
                          maxItems: 32
                          type: array
                          x-kubernetes-list-type: set
                        nodeSelector:
                          additionalProperties:
                            type: string
                          description: Labels of the Kubernetes Nodes that the proxies
                            run on.
                          maxProperties: 16
                          type: object
                          x-kubernetes-validations:
                          - message: the key of a label can have 317 characters at
                              most, and its value 63
                            rule: self.all(k, k.size() <= 317 && self[k].size() <=
                              63)
                        replicas:
                          description: Number of proxies in this group. By default
                            as in spec.envoy.replicas.
                          format: int32
                          maximum: 100
                          minimum: 1
                          type: integer
                        serviceAnnotations:
                          additionalProperties:
                            type: string
                          description: |-
                            Annotations of this group's Services. They are added to those of the
                            listener, and win over them.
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
                      Image of Envoy, with the layout of the official one, envoyproxy/envoy. By
                      default the version that this release of Koperator was tested with.
                    maxLength: 512
                    type: string
                  imagePullPolicy:
                    description: |-
                      When the image is pulled. By default as for any Pod: always for the tag
                      latest, otherwise only if it is missing.
                    enum:
                    - Always
                    - IfNotPresent
                    - Never
                    type: string
                  maxConnections:
                    description: |-
                      Maximum number of open connections of each proxy, on all listeners together.
                      By default 50000.
                    format: int64
                    maximum: 10000000
                    minimum: 100
                    type: integer
                  podTemplate:
                    description: |-
                      Changes to the Pods of the proxies: metadata.labels, metadata.annotations
                      and spec, merged like `kubectl patch --type=strategic`. The container that
                      runs Envoy is called envoy.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  replicas:
                    description: Number of proxies, or of proxies in each group. By
                      default 2.
                    format: int32
                    maximum: 100
                    minimum: 1
                    type: integer
                  resources:
                    description: |-
                      CPU and memory of the Envoy container. Envoy starts one worker thread for
                      each CPU of the limit (--concurrency), or two if there is no limit.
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
              image:
                description: |-
                  Image of Kafka, with the layout of the official one. By default
                  docker.io/apache/kafka:VERSION.
                maxLength: 512
                type: string
              imagePullPolicy:
                description: |-
                  When the image is pulled. By default as for any Pod: always for the tag
                  latest, otherwise only if it is missing.
                enum:
                - Always
                - IfNotPresent
                - Never
                type: string
              imagePullSecrets:
                description: |-
                  Secrets with credentials for the image's registry, in the namespace of the
                  cluster.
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
                description: Settings of the Java virtual machine that runs Kafka.
                properties:
                  heap:
                    description: |-
                      Size of the heap (-Xms and -Xmx), such as 4Gi. By default half of the
                      requested memory, but at most 6Gi, and 1Gi if no memory is requested. Kafka
                      uses the rest of the memory as page cache.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: heap must be a quantity of at least 32Mi, such as 4Gi
                      rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) &&
                        quantity(self).compareTo(quantity(''32Mi'')) >= 0'
                  options:
                    description: |-
                      Options that replace those of Kafka's own scripts
                      (KAFKA_JVM_PERFORMANCE_OPTS).
                    items:
                      maxLength: 512
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              listeners:
                description: |-
                  Listeners for clients. Koperator adds two of its own for the traffic
                  between nodes, on the ports 9090 and 9091.
                items:
                  description: |-
                    Listener is a listener for clients, on every broker. By default, it is
                    encrypted, and clients need a certificate of the cluster's CA.
                  properties:
                    authentication:
                      description: |-
                        How clients prove who they are. By default, they need a certificate of the
                        cluster's CA, or nothing on a listener without encryption.
                      properties:
                        custom:
                          description: Which SASL mechanism clients use, and how brokers
                            check their logins.
                          properties:
                            callbackHandlerClass:
                              description: |-
                                Class that checks logins (sasl.server.callback.handler.class). It must be in
                                the image.
                              maxLength: 300
                              type: string
                              x-kubernetes-validations:
                              - message: callbackHandlerClass must be the full name
                                  of a Java class, such as com.example.LDAPLogin
                                rule: self.matches('^[A-Za-z0-9_.$]+$')
                            jaasConfig:
                              description: |-
                                Secret with the login module of the brokers and its options
                                (sasl.jaas.config). Brokers read it when they start.
                              properties:
                                key:
                                  description: Key of the configuration in the Secret.
                                    By default sasl.jaas.config.
                                  maxLength: 253
                                  type: string
                                  x-kubernetes-validations:
                                  - message: 'key must be a key of a Secret: letters,
                                      digits, ''-'', ''_'' and ''.'''
                                    rule: self.matches('^[-._a-zA-Z0-9]+$')
                                secretName:
                                  description: Name of the Secret, in the namespace
                                    of the cluster.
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
                          description: Whose tokens are accepted.
                          properties:
                            audience:
                              description: |-
                                Audience that the tokens must have (aud), so that a token for another
                                service is worth nothing here.
                              maxLength: 500
                              minLength: 1
                              type: string
                            issuer:
                              description: Issuer of the tokens (iss).
                              maxLength: 500
                              minLength: 1
                              type: string
                            jwksURL:
                              description: |-
                                Address of the keys that sign the tokens (JWKS). Koperator reads them every
                                few minutes, so that brokers start while the issuer is down.
                              maxLength: 500
                              type: string
                              x-kubernetes-validations:
                              - message: jwksURL must begin with https://, because
                                  whoever can change the keys can be anybody
                                rule: isURL(self) && url(self).getScheme() == 'https'
                            userClaim:
                              description: |-
                                Claim with the name of the client, which is User:NAME in Kafka. By default
                                sub.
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
                        type:
                          description: |-
                            TLS: a certificate of the cluster's CA. SCRAM: a user name and a password.
                            OAuth: a token (OAUTHBEARER). Custom: another SASL mechanism, such as PLAIN
                            or GSSAPI. None: nothing, every client is User:ANONYMOUS.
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
                    external:
                      description: |-
                        Opens the listener to clients outside the Kubernetes cluster, through one
                        load balancer for all brokers. Without it, only clients inside can connect.
                      properties:
                        accessLog:
                          description: Whether the proxies log each connection when
                            it ends, as a line of JSON.
                          type: boolean
                        allowedSources:
                          description: |-
                            IP ranges of clients that may connect, such as 10.0.0.0/8. By default all.

                            The proxies must see the addresses of the clients, not those of the load
                            balancer: set service.externalTrafficPolicy to Local, or use proxyProtocol.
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
                          description: |-
                            First part of the host name for bootstrap.servers. By default bootstrap, as
                            in bootstrap.orders.example.com. Only for mode SNI.
                          maxLength: 50
                          type: string
                          x-kubernetes-validations:
                          - message: bootstrapHost must contain only lower-case letters,
                              digits and '-', such as bootstrap
                            rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                        brokerHost:
                          description: |-
                            First part of each broker's host name, where {id} stands for the broker's
                            id. By default broker-{id}, as in broker-101.orders.example.com. Only for
                            mode SNI.
                          maxLength: 50
                          type: string
                          x-kubernetes-validations:
                          - message: brokerHost must contain {id} once, and otherwise
                              only lower-case letters, digits and '-', such as broker-{id}
                            rule: self.matches('^([a-z0-9][-a-z0-9]*)?[{]id[}]([-a-z0-9]*[a-z0-9])?$')
                        brokerPorts:
                          description: |-
                            Ports of new brokers. Needed in mode PortPerBroker, and only there. A broker
                            keeps its port for life, also if this range changes.
                          properties:
                            count:
                              default: 64
                              description: |-
                                Number of ports, and so the largest possible number of brokers. By default
                                64. Only ports that belong to a broker are open.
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
                          description: Other addresses for single brokers.
                          items:
                            description: ExternalBrokerOverride is another address
                              for one broker.
                            properties:
                              host:
                                description: |-
                                  Host name of the broker for clients. In mode PortPerBroker it can also be an
                                  IP address.
                                maxLength: 253
                                type: string
                                x-kubernetes-validations:
                                - message: host must be an IP address, or a DNS name
                                    with at least one dot, in lower case and without
                                    '_', such as broker-101.orders.example.com
                                  rule: isIP(self) || (self.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?([.][a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)+$')
                                    && !self.matches('[.][0-9]+$'))
                              id:
                                description: Id of the broker.
                                format: int32
                                minimum: 0
                                type: integer
                              port:
                                description: |-
                                  Port of the broker for clients, if it differs from the port of the load
                                  balancer.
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
                            In mode SNI, the DNS domain of the brokers' host names. With
                            orders.example.com, the record *.orders.example.com must lead to the load
                            balancer.

                            In mode PortPerBroker, the host name of all brokers. By default clients use
                            the address of the load balancer or, with a Service of type NodePort,
                            addresses of Kubernetes Nodes.
                          maxLength: 190
                          type: string
                          x-kubernetes-validations:
                          - message: domain must be a DNS name with at least one dot,
                              in lower case and without '_', such as orders.example.com
                            rule: self.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?([.][a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)+$')
                              && !self.matches('[.][0-9]+$')
                        gateway:
                          description: |-
                            A Gateway that already runs, instead of Koperator's own proxies and their
                            Service. Koperator adds a route for each broker: a TLSRoute in mode SNI, a
                            TCPRoute in mode PortPerBroker.

                            The Gateway needs a listener with the port of this one (external.port): in
                            mode SNI with protocol TLS and tls.mode Passthrough, in mode PortPerBroker
                            with protocol TCP, and another one for each port in brokerPorts.
                          properties:
                            name:
                              description: Name of the Gateway.
                              maxLength: 253
                              minLength: 1
                              type: string
                            namespace:
                              description: Namespace of the Gateway. By default that
                                of the KafkaCluster.
                              maxLength: 63
                              type: string
                          required:
                          - name
                          type: object
                        keepalive:
                          description: TCP keepalive, which finds dead clients and
                            brokers.
                          properties:
                            intervalSeconds:
                              description: Seconds between two probes (TCP_KEEPINTVL).
                                By default 10.
                              format: int32
                              maximum: 3600
                              minimum: 1
                              type: integer
                            probes:
                              description: |-
                                Number of unanswered probes before the connection is closed (TCP_KEEPCNT).
                                By default 4.
                              format: int32
                              maximum: 100
                              minimum: 1
                              type: integer
                            timeSeconds:
                              description: |-
                                Seconds without traffic before the first probe (TCP_KEEPIDLE). By default
                                20.
                              format: int32
                              maximum: 7200
                              minimum: 1
                              type: integer
                            userTimeoutSeconds:
                              description: |-
                                Seconds that sent data can stay unacknowledged before the connection is
                                closed (TCP_USER_TIMEOUT). This also closes connections to clients that are
                                alive but do not read. By default 30.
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
                            Limits on connections, for each proxy. When they change, the proxies
                            gradually close the listener's connections, and clients connect again.
                          properties:
                            maxConnectionRate:
                              description: Maximum number of new connections per second,
                                on all ports together.
                              format: int32
                              maximum: 1000000
                              minimum: 1
                              type: integer
                            maxConnections:
                              description: |-
                                Maximum number of open connections. In mode PortPerBroker it applies to each
                                port.
                              format: int64
                              maximum: 10000000
                              minimum: 1
                              type: integer
                          type: object
                        mode:
                          default: SNI
                          description: |-
                            How the proxies know which broker a client wants.

                            SNI (the default): one port for all brokers, and a host name for each. It
                            needs a wildcard DNS record, and works for any number of brokers.

                            PortPerBroker: a port for each broker. It needs no DNS, and also works for
                            clients that do not send a host name in the TLS handshake (SNI).

                            It cannot change: add another listener instead.
                          enum:
                          - SNI
                          - PortPerBroker
                          type: string
                        nodeAddressType:
                          description: |-
                            Which addresses of Kubernetes Nodes clients get, with a Service of type
                            NodePort and without a domain. By default those of type ExternalIP, if the
                            Nodes have them, and otherwise InternalIP.
                          enum:
                          - ExternalIP
                          - InternalIP
                          type: string
                        port:
                          description: |-
                            Port of the load balancer for bootstrap.servers. In mode SNI it is also the
                            port of all brokers. By default the port of the listener.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        proxyProtocol:
                          description: |-
                            Set this to true if the load balancer sends the client's address with the
                            PROXY protocol, version 1 or 2. The proxies then refuse connections without
                            it.
                          type: boolean
                        service:
                          default: {}
                          description: The Kubernetes Service in front of the proxies.
                          properties:
                            annotations:
                              additionalProperties:
                                type: string
                              description: |-
                                Annotations of the Service, such as settings of the cloud's load balancer.
                                Koperator adds the host names for ExternalDNS, unless you set that
                                annotation here.
                              maxProperties: 64
                              type: object
                              x-kubernetes-validations:
                              - message: the key of an annotation can have 317 characters
                                  at most, and its value 4096
                                rule: self.all(k, k.size() <= 317 && self[k].size()
                                  <= 4096)
                            externalTrafficPolicy:
                              description: |-
                                Cluster: every Kubernetes Node accepts connections, but the proxies do not
                                see the addresses of the clients. Local: only Nodes with a proxy accept
                                connections, and the proxies see those addresses.
                              enum:
                              - Cluster
                              - Local
                              type: string
                            loadBalancerClass:
                              description: |-
                                Class of the load balancer, if the Kubernetes cluster has several. It cannot
                                change.
                              maxLength: 317
                              type: string
                            loadBalancerSourceRanges:
                              description: |-
                                IP ranges that the load balancer accepts, such as 10.0.0.0/8. Not every
                                cloud supports this; allowedSources always works, because the proxies check
                                it.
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
                                LoadBalancer (the default) asks the cloud for a load balancer. NodePort
                                opens a port on every Kubernetes Node. ClusterIP opens nothing: use it
                                behind a load balancer of your own.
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
                            Other changes to the Service: metadata.labels, metadata.annotations and
                            spec, merged like `kubectl patch --type=strategic`. For each port, only
                            nodePort and appProtocol can be set.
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
                      description: Name of the listener, in lower case. Kafka shows
                        it in upper case.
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
                      description: |-
                        Encryption of the listener. By default, it uses certificates of the cluster's
                        CA.
                      properties:
                        certificate:
                          description: |-
                            A certificate of your own that the listener shows to clients, instead of one
                            of the cluster's CA.
                          properties:
                            secretName:
                              description: |-
                                Secret of type kubernetes.io/tls in the namespace of the cluster, such as
                                cert-manager makes. The certificate must be valid for the host names of all
                                brokers on this listener, and for its bootstrap address. If the Secret
                                changes, the brokers use the new certificate without a restart.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - secretName
                          type: object
                        enabled:
                          description: |-
                            False turns encryption off. Everybody on the network can then read the
                            traffic.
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
                    message: 'a listener with external needs TLS: without it, everybody
                      on the way can read the traffic, and in mode SNI the proxies
                      find the broker in the TLS handshake. Remove enabled, or external'
                    rule: '!has(self.external) || !has(self.tls) || !has(self.tls.enabled)
                      || self.tls.enabled'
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
                    message: 'a listener without TLS cannot get external, because
                      clients outside would reach it before the brokers have restarted
                      with TLS: add a listener, move the clients to it, then remove
                      this one'
                    rule: '!has(self.external) || !has(oldSelf.tls) || !has(oldSelf.tls.enabled)
                      || oldSelf.tls.enabled'
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              logging:
                description: |-
                  How much Kafka logs. A change takes effect within two minutes and restarts
                  nothing.
                properties:
                  format:
                    description: Text, or JSON with one object on each line. By default
                      Text.
                    enum:
                    - Text
                    - JSON
                    type: string
                  loggers:
                    additionalProperties:
                      description: LogLevel is the least severity that is logged.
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
                      Levels by logger, such as {kafka.server.ReplicaManager: DEBUG}. The name of
                      a package stands for all loggers in it, such as kafka.server. Kafka's log
                      shows the logger of each line in parentheses.
                    maxProperties: 64
                    type: object
                    x-kubernetes-validations:
                    - message: loggers must have names of Java classes or packages
                        as keys, such as kafka.server.ReplicaManager
                      rule: self.all(name, name.matches('^[A-Za-z0-9_.$-]{1,253}$'))
                  root:
                    description: Level of everything that loggers does not name. By
                      default INFO.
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
                  Release of Kafka whose metadata.version the cluster uses, such as 4.2. By
                  default that of version, as soon as all nodes run with it. To raise it cannot
                  be undone: hold it back until you are sure that you will not return to the
                  previous version.
                maxLength: 8
                type: string
                x-kubernetes-validations:
                - message: metadataVersion must be a release of Apache Kafka 4, such
                    as 4.2
                  rule: self.matches('^4[.](0|[1-9][0-9]{0,2})$')
              metrics:
                description: |-
                  Metrics of Kafka and Cruise Control for Prometheus, on port 9404, with TLS and
                  a password. Adding or removing it restarts every node.
                properties:
                  image:
                    description: |-
                      Image with a shell and the jar of the agent, version 1.0.1 or later. By
                      default the image that was installed with Koperator. A new default restarts
                      no Kafka node: each one gets it with its next Pod.
                    maxLength: 512
                    minLength: 1
                    type: string
                  jar:
                    description: |-
                      Path of the jar in that image, which can contain *. By default
                      /opt/jmx-exporter/*.jar.
                    maxLength: 512
                    type: string
                    x-kubernetes-validations:
                    - message: jar must be the absolute path of a .jar file; it can
                        contain '*'
                      rule: self.matches('^/[-A-Za-z0-9._/*]+[.]jar$')
                  podMonitorLabels:
                    additionalProperties:
                      description: LabelValue is the value of a label.
                      maxLength: 63
                      type: string
                    description: |-
                      Labels by which your Prometheus selects PodMonitors. Koperator creates one if
                      the Prometheus operator is installed.
                    maxProperties: 16
                    type: object
                  topics:
                    description: |-
                      Topics whose traffic is shown separately, with three series for each topic on
                      each broker. A name can contain *. By default none. A change restarts nothing.
                    items:
                      maxLength: 249
                      pattern: ^[-A-Za-z0-9._*]+$
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              networkPolicies:
                description: |-
                  What the NetworkPolicies of the cluster restrict, besides who can connect to
                  its ports.
                properties:
                  egress:
                    description: |-
                      Lets Kafka, the proxies and Cruise Control connect only to each other, to
                      Koperator and to the DNS. Set this if the namespace denies outgoing
                      connections by default, because Kafka cannot work without them. Plugins and
                      sidecars that connect to anything else need a NetworkPolicy of your own.
                    type: boolean
                type: object
              nodeGroups:
                description: 'Groups of nodes: brokers, controllers, or both.'
                items:
                  description: |-
                    NodeGroup is a group of Kafka nodes with the same roles, volumes and
                    settings.
                  properties:
                    config:
                      description: |-
                        Kafka properties, as in server.properties. Numbers and booleans need no
                        quotes. Properties of a node are merged key by key over those of its group,
                        and these over those of the cluster. The condition SpecAccepted names
                        properties that Kafka does not know or would refuse.

                        Where Kafka can change a property while it runs, Koperator does that.
                        Only other changes restart nodes, as spec.rollout says;
                        status.nodes[].restartReason announces each restart.
                      maxProperties: 256
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    ids:
                      description: |-
                        Ids of the group's nodes (node.id), each unique in the cluster.

                        Add an id to get another node. Remove an id to remove its node: Koperator
                        first moves the data to other brokers, and deletes the Pod and the volumes
                        only once Kafka reports no replica on them. Put the id back to cancel the
                        removal.
                      items:
                        format: int32
                        maximum: 2147483647
                        minimum: 0
                        type: integer
                      maxItems: 1000
                      type: array
                      x-kubernetes-list-type: set
                    jvm:
                      description: Settings of the Java virtual machine that runs
                        Kafka.
                      properties:
                        heap:
                          description: |-
                            Size of the heap (-Xms and -Xmx), such as 4Gi. By default half of the
                            requested memory, but at most 6Gi, and 1Gi if no memory is requested. Kafka
                            uses the rest of the memory as page cache.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: heap must be a quantity of at least 32Mi, such
                              as 4Gi
                            rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                              && quantity(self).compareTo(quantity(''32Mi'')) >= 0'
                        options:
                          description: |-
                            Options that replace those of Kafka's own scripts
                            (KAFKA_JVM_PERFORMANCE_OPTS).
                          items:
                            maxLength: 512
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: atomic
                      type: object
                    metadataVolume:
                      description: |-
                        Name of the volume that holds the metadata log, which brokers have too.
                        Needed only if the group has several volumes. The metadata log cannot move
                        to another volume later.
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
                        Changes to the Pod: metadata.labels, metadata.annotations and spec, merged
                        like `kubectl patch --type=strategic`. The container that runs Kafka is
                        called kafka.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    resources:
                      description: |-
                        CPU and memory of the Kafka container. These replace the resources of the
                        level above as a whole, so repeat what should stay. Other amounts need no
                        restart, unless they change the heap (see jvm.heap) or the QoS class. Adding
                        or removing a request or a limit does.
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
                        Roles of the group's nodes: controller, broker, or both for a small
                        cluster. The roles of a node never change.
                      items:
                        description: |-
                          Role is a role of a Kafka node in KRaft mode, as in process.roles
                          (KIP-500).
                        enum:
                        - controller
                        - broker
                        type: string
                      maxItems: 2
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                    volumes:
                      description: Volumes of each node in the group.
                      items:
                        description: |-
                          Volume is a PersistentVolumeClaim with one of Kafka's log directories. It is
                          mounted at /var/lib/kafka/NAME.
                        properties:
                          name:
                            description: |-
                              Name of the volume. The volume b of node 102 in the cluster orders is the
                              PersistentVolumeClaim orders-102-b.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: the name of a volume must contain only lower-case
                                letters and digits, such as a
                              rule: self.matches('^[a-z0-9]+$')
                          size:
                            description: |-
                              Size of the volume, such as 100Gi. It can grow if the StorageClass allows
                              that. It cannot shrink: if a node gets a smaller size than its group had,
                              its volume stays as large as it is.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: size must be a quantity greater than zero,
                                such as 100Gi
                              rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                                && quantity(self).isGreaterThan(quantity(''0''))'
                            - message: 'a volume cannot shrink: add a smaller one
                                with another name, then remove this one. If it holds
                                the metadata log, add new ids in another group instead,
                                then remove the old ids'
                              rule: self.matches('[eE][-+0-9]') || !isQuantity(self)
                                || !isQuantity(oldSelf) || quantity(self).compareTo(quantity(oldSelf))
                                >= 0
                          storageClassName:
                            description: |-
                              StorageClass of the volume. By default the default class of the Kubernetes
                              cluster. It cannot change.
                            maxLength: 253
                            type: string
                        required:
                        - name
                        type: object
                        x-kubernetes-validations:
                        - fieldPath: .storageClassName
                          message: 'the storageClassName of a volume cannot change:
                            add a volume with another name and the new class, then
                            remove this one. If it holds the metadata log, add new
                            ids in another group instead, then remove the old ids'
                          rule: has(self.storageClassName) == has(oldSelf.storageClassName)
                            && (!has(self.storageClassName) || self.storageClassName
                            == oldSelf.storageClassName)
                      maxItems: 32
                      minItems: 1
                      type: array
                      x-kubernetes-list-map-keys:
                      - name
                      x-kubernetes-list-type: map
                      x-kubernetes-validations:
                      - message: every volume of a group needs a size, such as 100Gi
                        rule: self.all(v, has(v.size))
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
              nodes:
                description: Differences of single nodes from their group.
                items:
                  description: Node is what one node has that its group has not.
                  properties:
                    config:
                      description: |-
                        Kafka properties, as in server.properties. Numbers and booleans need no
                        quotes. Properties of a node are merged key by key over those of its group,
                        and these over those of the cluster. The condition SpecAccepted names
                        properties that Kafka does not know or would refuse.

                        Where Kafka can change a property while it runs, Koperator does that.
                        Only other changes restart nodes, as spec.rollout says;
                        status.nodes[].restartReason announces each restart.
                      maxProperties: 256
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    id:
                      description: |-
                        Id of the node. If no group has this id, the entry has no effect, and the
                        condition SpecAccepted says so. A node that is being removed still uses its
                        entry when it restarts.
                      format: int32
                      maximum: 2147483647
                      minimum: 0
                      type: integer
                    jvm:
                      description: Settings of the Java virtual machine that runs
                        Kafka.
                      properties:
                        heap:
                          description: |-
                            Size of the heap (-Xms and -Xmx), such as 4Gi. By default half of the
                            requested memory, but at most 6Gi, and 1Gi if no memory is requested. Kafka
                            uses the rest of the memory as page cache.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: heap must be a quantity of at least 32Mi, such
                              as 4Gi
                            rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                              && quantity(self).compareTo(quantity(''32Mi'')) >= 0'
                        options:
                          description: |-
                            Options that replace those of Kafka's own scripts
                            (KAFKA_JVM_PERFORMANCE_OPTS).
                          items:
                            maxLength: 512
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: atomic
                      type: object
                    paused:
                      description: |-
                        Leaves the node as it is: nothing is changed on it, but it is still
                        repaired.
                      type: boolean
                    podTemplate:
                      description: |-
                        Changes to the Pod: metadata.labels, metadata.annotations and spec, merged
                        like `kubectl patch --type=strategic`. The container that runs Kafka is
                        called kafka.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    resources:
                      description: |-
                        CPU and memory of the Kafka container. These replace the resources of the
                        level above as a whole, so repeat what should stay. Other amounts need no
                        restart, unless they change the heap (see jvm.heap) or the QoS class. Adding
                        or removing a request or a limit does.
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
                    volumes:
                      description: |-
                        Volumes of this node alone: a new name adds a volume, the name of a group's
                        volume changes that volume for this node.
                      items:
                        description: |-
                          Volume is a PersistentVolumeClaim with one of Kafka's log directories. It is
                          mounted at /var/lib/kafka/NAME.
                        properties:
                          name:
                            description: |-
                              Name of the volume. The volume b of node 102 in the cluster orders is the
                              PersistentVolumeClaim orders-102-b.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: the name of a volume must contain only lower-case
                                letters and digits, such as a
                              rule: self.matches('^[a-z0-9]+$')
                          size:
                            description: |-
                              Size of the volume, such as 100Gi. It can grow if the StorageClass allows
                              that. It cannot shrink: if a node gets a smaller size than its group had,
                              its volume stays as large as it is.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: size must be a quantity greater than zero,
                                such as 100Gi
                              rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self)
                                && quantity(self).isGreaterThan(quantity(''0''))'
                            - message: 'a volume cannot shrink: add a smaller one
                                with another name, then remove this one. If it holds
                                the metadata log, add new ids in another group instead,
                                then remove the old ids'
                              rule: self.matches('[eE][-+0-9]') || !isQuantity(self)
                                || !isQuantity(oldSelf) || quantity(self).compareTo(quantity(oldSelf))
                                >= 0
                          storageClassName:
                            description: |-
                              StorageClass of the volume. By default the default class of the Kubernetes
                              cluster. It cannot change.
                            maxLength: 253
                            type: string
                        required:
                        - name
                        type: object
                        x-kubernetes-validations:
                        - fieldPath: .storageClassName
                          message: 'the storageClassName of a volume cannot change:
                            add a volume with another name and the new class, then
                            remove this one. If it holds the metadata log, add new
                            ids in another group instead, then remove the old ids'
                          rule: has(self.storageClassName) == has(oldSelf.storageClassName)
                            && (!has(self.storageClassName) || self.storageClassName
                            == oldSelf.storageClassName)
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
                  Leaves the cluster as it is: nothing is changed on any node, but all of them
                  are still repaired. Only a certificate that is about to expire still leads
                  to a restart.
                type: boolean
              podTemplate:
                description: |-
                  Changes to the Pod: metadata.labels, metadata.annotations and spec, merged
                  like `kubectl patch --type=strategic`. The container that runs Kafka is
                  called kafka.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              rackAwareness:
                description: |-
                  Tells Kafka the rack of each broker, so that it spreads the replicas of a
                  partition over racks. Without it, brokers have no rack. For zones as racks,
                  write `rackAwareness: {}`. Pods are spread over zones, or over the racks, in
                  any case.
                properties:
                  nodeLabel:
                    default: topology.kubernetes.io/zone
                    description: |-
                      Label of the Kubernetes Node whose value becomes the broker's rack
                      (broker.rack). By default topology.kubernetes.io/zone.
                    maxLength: 317
                    type: string
                    x-kubernetes-validations:
                    - message: nodeLabel must be the key of a label of Kubernetes
                        Nodes, such as topology.kubernetes.io/zone
                      rule: self.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$')
                type: object
              rebalancing:
                description: |-
                  Moves data when brokers or volumes are added or removed. `rebalancing: {}`
                  is enough: it enables the built-in engine. Without this field and without
                  cruiseControl, a removed broker or volume is kept until you have moved its
                  replicas.
                properties:
                  addBrokers:
                    default: true
                    description: Moves data to new brokers. By default true.
                    type: boolean
                  approval:
                    default: Automatic
                    description: |-
                      Automatic (the default), or Manual: no data moves until somebody approves
                      the proposal of the operation.
                    enum:
                    - Automatic
                    - Manual
                    type: string
                  concurrency:
                    description: |-
                      How many replicas and leaders move at the same time. It can change while
                      data moves. The built-in engine moves 5 replicas for each broker by default;
                      Cruise Control follows its configuration.
                    properties:
                      cluster:
                        description: Replicas that move in the whole cluster.
                        format: int32
                        maximum: 10000
                        minimum: 1
                        type: integer
                      intraBroker:
                        description: Replicas that move between the volumes of each
                          broker.
                        format: int32
                        maximum: 10000
                        minimum: 1
                        type: integer
                      leaders:
                        description: Leaders that move in the whole cluster.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      leadersPerBroker:
                        description: Leaders that move to or from each broker.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      perBroker:
                        description: Replicas that move to or from each broker.
                        format: int32
                        maximum: 10000
                        minimum: 1
                        type: integer
                    type: object
                  fixOfflineReplicas:
                    description: |-
                      Replaces offline replicas, such as those on a failed volume, with new ones
                      on other brokers.
                    properties:
                      after:
                        description: |-
                          How long a replica must be offline before it is replaced, such as 1h. By
                          default 5m on a volume that has failed, and 30m on a broker that is down.
                          Until then, no operation begins while a broker is down.
                        maxLength: 20
                        type: string
                        x-kubernetes-validations:
                        - message: after must be a duration, such as 30m or 1h
                          rule: self.matches('^([0-9]+(s|m|h))+$')
                      enabled:
                        default: true
                        description: |-
                          Whether offline replicas are replaced automatically. By default true. If
                          false, operations wait for a broker that is down until it is back, or until
                          you create an operation of type FixOfflineReplicas.
                        type: boolean
                    type: object
                  maxDataToMove:
                    description: |-
                      A proposal that moves more data than this, such as 500Gi, always needs
                      approval.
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
                          Rebalances the cluster when a goal is violated, but not while a broker is
                          down or other work is in progress. With the built-in engine, that means a
                          rack or capacity violation, or an imbalance of more than 30%. A goal that a
                          rebalance leaves violated does not start another one until it has been met.
                          {} is enough. Adding or removing it restarts Cruise Control.
                        properties:
                          cooldown:
                            description: |-
                              How long after the last rebalance the next one may start, such as 12h. By
                              default 24h.
                            maxLength: 20
                            type: string
                            x-kubernetes-validations:
                            - message: cooldown must be a duration, such as 12h or
                                90m
                              rule: self.matches('^([0-9]+(s|m|h))+$')
                          windows:
                            description: |-
                              When such a rebalance may begin. By default at any time. Data that is
                              moving goes on when the window ends. A rebalance that is late, or has to try
                              again after that, is withdrawn, and the next window gets a new one. One that
                              a person has approved waits for the next window instead.
                            items:
                              description: Window is a time that comes again and again,
                                such as every Saturday night.
                              properties:
                                duration:
                                  description: How long the window is, such as 4h.
                                  maxLength: 20
                                  type: string
                                  x-kubernetes-validations:
                                  - message: duration must be a duration, such as
                                      4h or 90m
                                    rule: self.matches('^([0-9]+(s|m|h))+$')
                                schedule:
                                  description: |-
                                    When the window begins, in cron format: `0 2 * * 6` is every Saturday at
                                    2 a.m.
                                  maxLength: 128
                                  minLength: 1
                                  type: string
                                timeZone:
                                  default: UTC
                                  description: Time zone of the schedule, such as
                                    Europe/Budapest. By default UTC.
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
                          When to rebalance, in cron format: `0 3 * * 6` is every Saturday at 3 a.m. A
                          run is skipped while the last one is still in progress.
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
                          By default UTC.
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
                    description: |-
                      Spreads the data of a broker over its volumes when it gets a new one. By
                      default true.
                    type: boolean
                  removeBrokers:
                    default: true
                    description: |-
                      Moves data away from brokers that are no longer in the spec. By default
                      true.
                    type: boolean
                  removeDisks:
                    default: true
                    description: |-
                      Moves data away from volumes that are no longer in the spec. By default
                      true.
                    type: boolean
                  replicationThrottle:
                    description: |-
                      Limit for the data that moves to and from each broker, in bytes per second,
                      such as 50Mi. It can change while data moves. By default there is no limit.
                      The ordinary replication of the topics that move counts against it, so it
                      must be well above that.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: replicationThrottle must be a quantity of bytes per
                        second, such as 50Mi
                      rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) &&
                        quantity(self).compareTo(quantity(''1Ki'')) >= 0'
                type: object
              resources:
                description: |-
                  CPU and memory of the Kafka container. These replace the resources of the
                  level above as a whole, so repeat what should stay. Other amounts need no
                  restart, unless they change the heap (see jvm.heap) or the QoS class. Adding
                  or removing a request or a limit does.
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
                description: When and how nodes are restarted for a change.
                properties:
                  maxUnavailable:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      How many brokers may be restarted at the same time, as a number or as a part
                      of all brokers, such as 25%. By default 10%, and always at least one. They
                      are from the same rack, and all partitions keep min.insync.replicas. The
                      first broker with a new configuration is restarted alone.
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: maxUnavailable must be a number of brokers, such as
                        3, or a part of them, such as 25%
                      rule: 'type(self) == int ? self >= 1 : self.matches(''^([1-9][0-9]?|100)%$'')'
                  policy:
                    default: Automatic
                    description: |-
                      Automatic (the default) restarts nodes as soon as that is safe. Window does
                      so only in the given windows. Manual restarts only the nodes whose Pods have
                      the annotation kafka.koperator.dev/restart; with any policy, this annotation
                      restarts a node on request.
                    enum:
                    - Automatic
                    - Manual
                    - Window
                    type: string
                  unprotectedPartitions:
                    default: Allow
                    description: |-
                      What to do about partitions that have no more replicas than
                      min.insync.replicas: nobody can write to them while one of their brokers
                      restarts. Allow (the default) restarts the broker all the same. Block waits
                      until they have more replicas.
                    enum:
                    - Allow
                    - Block
                    type: string
                  windows:
                    description: |-
                      When nodes may be restarted with the policy Window. A restart that has begun
                      is completed, also if its window ends.
                    items:
                      description: Window is a time that comes again and again, such
                        as every Saturday night.
                      properties:
                        duration:
                          description: How long the window is, such as 4h.
                          maxLength: 20
                          type: string
                          x-kubernetes-validations:
                          - message: duration must be a duration, such as 4h or 90m
                            rule: self.matches('^([0-9]+(s|m|h))+$')
                        schedule:
                          description: |-
                            When the window begins, in cron format: `0 2 * * 6` is every Saturday at
                            2 a.m.
                          maxLength: 128
                          minLength: 1
                          type: string
                        timeZone:
                          default: UTC
                          description: Time zone of the schedule, such as Europe/Budapest.
                            By default UTC.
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
              stopped:
                description: |-
                  Stops all nodes, brokers first. Their volumes stay, and the cluster goes on
                  with them when this is false again.
                type: boolean
              version:
                description: |-
                  Version of Apache Kafka, such as 4.3.1. A change restarts every node, and
                  keeps all partitions available.
                maxLength: 16
                type: string
                x-kubernetes-validations:
                - message: version must be a version of Apache Kafka 4, such as 4.3.1;
                    Koperator does not run older ones
                  rule: self.matches('^4([.](0|[1-9][0-9]{0,2})){2}$')
              volumeDeletionPolicy:
                default: Retain
                description: |-
                  What happens to the PersistentVolumeClaims when the KafkaCluster is deleted.
                  Retain (the default) keeps them, and the cluster's CA. If you create a
                  KafkaCluster with the same name later, it continues with their data. Delete
                  deletes them.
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
                a.addBrokers && a.removeBrokers && a.rebalanceDisks && a.removeDisks
                && a.approval == ''Automatic'' && !(has(a.fixOfflineReplicas) || has(a.rebalance)
                || has(a.replicationThrottle) || has(a.concurrency) || has(a.maxDataToMove)))
                || [self.cruiseControl.automation].all(a, a.addBrokers && a.removeBrokers
                && a.rebalanceDisks && a.removeDisks && a.approval == ''Automatic''
                && !(has(a.fixOfflineReplicas) || has(a.rebalance) || has(a.replicationThrottle)
                || has(a.concurrency) || has(a.maxDataToMove)))'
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
                and of 3.0.x, prevents Kafka 4.4 and later from starting: stay on
                Kafka 4.3, remove cruiseControl, set cruiseControl.metricsReporter.enabled
                to false, or use a release whose reporter supports your Kafka version
                and name it in cruiseControl.version'
              rule: '!has(self.cruiseControl) || !self.cruiseControl.metricsReporter.enabled
                || !self.version.matches(''^4[.]([4-9]|[1-9][0-9]+)[.]'') || (has(self.cruiseControl.version)
                && !self.cruiseControl.version.matches(''^([01][.]|2[.][0-4][.]|2[.]5[.]([0-9]{1,2}|1[0-3][0-9]|14[0-6])$|3[.]0[.])''))'
          status:
            description: |-
              The observed state of the cluster. It can be deleted at any time: Koperator
              observes all of it again.
            properties:
              blockedBy:
                description: |-
                  Every pending change, what blocks it, and since when. The first entry is
                  the cause, and what follows from it comes later.
                items:
                  description: BlockedBy is a pending change and what blocks it.
                  properties:
                    action:
                      description: The change, such as Restart or Remove.
                      maxLength: 64
                      type: string
                    message:
                      description: What blocks it, and what to do if it does not pass
                        by itself.
                      maxLength: 1024
                      type: string
                    node:
                      description: |-
                        Id of the node that the change is about. Absent if it is about the whole
                        cluster.
                      format: int32
                      type: integer
                    reason:
                      description: What blocks it, in one word.
                      maxLength: 64
                      type: string
                    since:
                      description: Since when it is blocked.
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
                description: |-
                  Id that Kafka gave the cluster. It is stored on the volumes and never
                  changes.
                maxLength: 64
                type: string
              conditions:
                description: 'The state of the cluster: Ready, and what it is derived
                  from.'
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
                description: Cruise Control. Written by cruisecontrol-manager.
                properties:
                  instance:
                    description: |-
                      The running process: the uid of its Pod, and the id of its container. A new
                      process knows nothing of the tasks of the previous one.
                    maxLength: 253
                    type: string
                  monitoredPercent:
                    description: Percentage of partitions whose load is known.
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
                    description: |-
                      NotReady, Loading (it does not know enough about the load yet), Ready, or
                      Busy (it is moving data).
                    maxLength: 32
                    type: string
                  queued:
                    description: Number of CruiseControlOperations that wait for it.
                    format: int32
                    type: integer
                type: object
              diskBrake:
                description: Present while spec.diskBrake slows producers down.
                properties:
                  message:
                    description: The volume that is nearly full, and what to do.
                    maxLength: 1024
                    type: string
                  producerByteRate:
                    description: Bytes per second that each user can write to each
                      broker.
                    format: int64
                    type: integer
                required:
                - message
                - producerByteRate
                type: object
              disruption:
                description: |-
                  The disruption in progress: a restart, a change of the quorum, or a
                  CruiseControlOperation. There is one at a time.
                properties:
                  holder:
                    description: 'Who does it: broker-manager, or the name of a CruiseControlOperation.'
                    maxLength: 253
                    type: string
                  since:
                    description: When it began.
                    format: date-time
                    type: string
                  what:
                    description: What is being done.
                    maxLength: 1024
                    type: string
                required:
                - holder
                - since
                type: object
              externalListeners:
                description: |-
                  The addresses of brokers for clients outside the Kubernetes cluster, for
                  each listener with external. Written by envoy-manager.
                items:
                  description: |-
                    ExternalListenerStatus is how clients outside the Kubernetes cluster reach a
                    listener.
                  properties:
                    acceptedBy:
                      description: Number of ready proxies that use the latest configuration
                        of this listener.
                      format: int32
                      type: integer
                    bootstrap:
                      description: |-
                        Addresses for bootstrap.servers: a host name or IP address with a port, or
                        several, separated by commas. Empty until the load balancer has an address.
                      maxLength: 800
                      type: string
                    brokers:
                      description: Addresses of the brokers.
                      items:
                        description: ExternalBrokerStatus is how clients reach one
                          broker.
                        properties:
                          acceptedBy:
                            description: Number of ready proxies that know this address
                              of the Pod.
                            format: int32
                            type: integer
                          endpoint:
                            description: IP address of the broker's Pod. Empty if
                              the Pod has none.
                            maxLength: 64
                            type: string
                          host:
                            description: Host name or IP address of the broker for
                              clients.
                            maxLength: 253
                            type: string
                          id:
                            description: Id of the broker.
                            format: int32
                            type: integer
                          pendingSince:
                            description: Since when a ready proxy does not know it.
                              Absent if all do.
                            format: date-time
                            type: string
                          port:
                            description: Port of the broker for clients.
                            format: int32
                            type: integer
                          proxyPort:
                            description: |-
                              Port of the broker on the proxies, in mode PortPerBroker. The broker keeps
                              it for life.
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
                    proxies:
                      description: Number of ready proxies.
                      format: int32
                      type: integer
                    proxyPort:
                      description: |-
                        Port of the listener on the proxies. The listener keeps it for life, also if
                        its port in the spec changes.
                      format: int32
                      type: integer
                    rejected:
                      description: |-
                        Configuration that proxies have rejected, with Envoy's error messages. These
                        proxies keep their previous configuration.
                      items:
                        description: RejectedResource is a part of the configuration
                          that proxies have rejected.
                        properties:
                          message:
                            description: Error message from Envoy.
                            maxLength: 1024
                            type: string
                          proxies:
                            description: Number of proxies that have rejected it.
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
                      description: |-
                        Version of the templates that the proxies' configuration is made from. An
                        upgrade of Koperator keeps it, because a new configuration would close the
                        listener's connections.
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
              nodes:
                description: The nodes of the spec, and those that are being removed.
                items:
                  description: NodeStatus is the state of one Kafka node.
                  properties:
                    conditions:
                      description: What is wrong with the node. Absent if nothing
                        is.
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
                      description: Id of the node.
                      format: int32
                      type: integer
                    nodeName:
                      description: Kubernetes Node that the Pod runs on.
                      maxLength: 253
                      type: string
                    phase:
                      description: Pending, Joining, Running, Restarting, Draining,
                        Removing or Failed.
                      maxLength: 32
                      type: string
                    rack:
                      description: Rack of the broker.
                      maxLength: 253
                      type: string
                    restartReason:
                      description: Why the node needs a restart. Empty if it needs
                        none.
                      maxLength: 1024
                      type: string
                    uid:
                      description: |-
                        Tells this node from an earlier one with the same id: it changes when the
                        node starts again with a blank metadata volume.
                      maxLength: 64
                      type: string
                    version:
                      description: Version of Kafka that the Pod runs.
                      maxLength: 63
                      type: string
                    volumes:
                      description: Volumes of the node.
                      items:
                        description: VolumeStatus is the state of one volume of a
                          node.
                        properties:
                          capacity:
                            description: Capacity of the volume. Absent if it is the
                              size in the spec.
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
                            description: Tells this volume from an earlier one with
                              the same name.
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
                description: The metadata quorum, as Kafka reports it.
                properties:
                  leader:
                    description: Id of the active controller; absent while there is
                      none.
                    format: int32
                    type: integer
                  voters:
                    description: Ids of the voters.
                    items:
                      format: int32
                      type: integer
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                type: object
              summary:
                description: The state of the cluster in one line, for `kubectl get`.
                properties:
                  brokers:
                    description: Ready and wanted brokers, such as 2/3.
                    maxLength: 32
                    type: string
                  controllers:
                    description: Ready and wanted controllers, such as 3/3.
                    maxLength: 32
                    type: string
                  message:
                    description: The first entry of blockedBy.
                    maxLength: 1024
                    type: string
                  rollout:
                    description: Nodes that need a restart, and why. Empty if there
                      are none.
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
  name: kafkatopics.kafka.koperator.dev
spec:
  group: kafka.koperator.dev
  names:
    categories:
    - kafka
    kind: KafkaTopic
    listKind: KafkaTopicList
    plural: kafkatopics
    shortNames:
    - kt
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
          KafkaTopic is a topic of a Kafka cluster.

          Create it in the namespace of the application. If you delete it, the topic
          and its data stay in Kafka, unless deletionPolicy is Delete.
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
            description: What the topic should be.
            properties:
              adopt:
                description: |-
                  Changes a topic that already exists and differs from this spec. Without it,
                  Koperator leaves such a topic as it is and lists the differences.
                type: boolean
              clusterRef:
                description: The KafkaCluster that the topic belongs to. It never
                  changes.
                properties:
                  name:
                    description: Name of the KafkaCluster.
                    maxLength: 253
                    minLength: 1
                    type: string
                  namespace:
                    description: |-
                      Namespace of the KafkaCluster, which must list this one in
                      spec.allowedNamespaces. By default the same namespace.
                    maxLength: 63
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - message: 'a topic cannot move to another cluster: create another
                    KafkaTopic'
                  rule: self == oldSelf
              config:
                description: |-
                  Properties of the topic, such as retention.ms. A property that you remove here
                  gets Kafka's default again. Koperator leaves all others as they are.
                maxProperties: 64
                type: object
                x-kubernetes-preserve-unknown-fields: true
              deletionPolicy:
                description: |-
                  What happens to the topic and its data when the KafkaTopic is deleted. Retain
                  (the default) keeps them. Delete deletes them, once nobody uses the topic any
                  more. If the namespace or the KafkaCluster is deleted, they stay in any case.
                enum:
                - Retain
                - Delete
                type: string
              name:
                description: Name of the topic in Kafka. By default metadata.name.
                  It never changes.
                maxLength: 249
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: the name of a topic has only letters, digits, '.', '_'
                    and '-'
                  rule: self.matches('^[a-zA-Z0-9._-]*$') && !(self in ['.', '..'])
              partitions:
                description: |-
                  Number of partitions. Kafka can add partitions, but not remove them. By
                  default, a new topic has as many as num.partitions of the cluster says.
                format: int32
                maximum: 9000
                minimum: 1
                type: integer
              paused:
                description: Leaves the topic alone for now.
                type: boolean
              replicationFactor:
                description: |-
                  Number of brokers that have a copy of each partition. By default, a new topic
                  has as many as default.replication.factor of the cluster says.
                format: int32
                maximum: 16
                minimum: 1
                type: integer
            required:
            - clusterRef
            type: object
            x-kubernetes-validations:
            - fieldPath: .name
              message: 'Kafka cannot rename a topic: create another KafkaTopic'
              rule: has(self.name) == has(oldSelf.name) && (!has(self.name) || self.name
                == oldSelf.name)
          status:
            description: |-
              The state of the topic. It can be deleted at any time: Koperator writes it
              again.
            properties:
              conditions:
                description: Ready is True when the topic is as the spec says.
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
                  Replicas that each partition will have, while that number changes. Cruise
                  Control adds and removes them, or Koperator itself in a cluster without it.
                format: int32
                type: integer
              managed:
                description: Whether this KafkaTopic has created or adopted the topic.
                type: boolean
              managedConfig:
                description: Names of the properties that this KafkaTopic has set
                  on the topic. One that leaves spec.config is removed from the topic.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                description: Generation of the spec that this status describes.
                format: int64
                type: integer
              partitions:
                description: Number of partitions in Kafka.
                format: int32
                type: integer
              replicationFactor:
                description: |-
                  Replicas of each partition in Kafka. If partitions differ, it is the smallest
                  number.
                format: int32
                type: integer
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
    - kafka
    kind: KafkaUser
    listKind: KafkaUserList
    plural: kafkausers
    shortNames:
    - ku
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
          KafkaUser is a user of a Kafka cluster, with its credentials and rights.

          Create it in the namespace of the application. Koperator writes the
          credentials into a Secret there, with everything that a client needs. The
          user has the rights that are listed here, and no others. In Kafka, its name is
          NAMESPACE.NAME.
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
            description: What the user authenticates with, and what it may do.
            properties:
              acls:
                description: All other rights, as in Kafka.
                items:
                  description: ACL allows or denies operations on a resource.
                  properties:
                    host:
                      description: IP address that the user has to connect from. By
                        default any.
                      maxLength: 45
                      type: string
                      x-kubernetes-validations:
                      - message: 'host must be an IP address: Kafka knows neither
                          host names nor networks here'
                        rule: isIP(self)
                    name:
                      description: |-
                        Name of the resource. If it ends with `*`, it stands for all names that begin
                        with the rest.
                      maxLength: 255
                      minLength: 1
                      type: string
                    operations:
                      description: Operations on the resource.
                      items:
                        description: ACLOperation is an operation on a resource in
                          Kafka.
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
                      description: |-
                        Allow or Deny. By default Allow. What is denied stays so, whatever else is
                        allowed.
                      enum:
                      - Allow
                      - Deny
                      type: string
                    resource:
                      description: |-
                        Type of the resource. Only KafkaUsers in the namespace of the KafkaCluster can
                        have rights on Cluster and DelegationToken.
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
              authentication:
                description: How the user proves who it is. By default, with a certificate.
                properties:
                  listener:
                    description: |-
                      Name of the listener that the user connects to. By default the first one that
                      accepts the credentials, with encryption if there is one.
                    maxLength: 15
                    type: string
                  password:
                    description: A password of your own. By default, Koperator makes
                      one.
                    properties:
                      key:
                        description: Key of the password in the Secret. By default
                          password.
                        maxLength: 253
                        type: string
                      secretName:
                        description: |-
                          Name of the Secret, in the namespace of the KafkaUser. A change is noticed
                          within a minute.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - secretName
                    type: object
                  principal:
                    description: |-
                      Name of the user in Kafka, if it is not NAMESPACE.NAME: the subject of a
                      token or of a certificate, or ANONYMOUS for clients without authentication.
                      Only KafkaUsers in the namespace of the KafkaCluster can have it.
                    maxLength: 512
                    type: string
                    x-kubernetes-validations:
                    - message: 'principal must be the name of one user, without User:
                        before it'
                      rule: self.matches('^[^* ].*$') && !self.startsWith('User:')
                  type:
                    description: |-
                      TLS: a certificate. SCRAM: a user name and a password. None: something that
                      Koperator does not make, such as a token of your identity provider.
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
                - fieldPath: .principal
                  message: 'Koperator issues credentials only for the name NAMESPACE.NAME:
                    set type to None, or remove principal'
                  rule: '!has(self.principal) || self.type == ''None'''
              clusterRef:
                description: |-
                  The KafkaCluster that the user belongs to. It never changes: to use another
                  cluster, create another KafkaUser.
                properties:
                  name:
                    description: Name of the KafkaCluster.
                    maxLength: 253
                    minLength: 1
                    type: string
                  namespace:
                    description: |-
                      Namespace of the KafkaCluster, which must list this one in
                      spec.allowedNamespaces. By default the same namespace.
                    maxLength: 63
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - message: 'a user cannot move to another cluster: create another
                    KafkaUser, and delete this one when no client uses it any more'
                  rule: self == oldSelf
              consume:
                description: Topics that the user reads from, each with a consumer
                  group.
                items:
                  description: Consumption lets a user read topics.
                  properties:
                    group:
                      description: |-
                        The consumer group (group.id). If it ends with `*`, it stands for all groups
                        that begin with the rest.
                      maxLength: 255
                      minLength: 1
                      type: string
                    topics:
                      description: |-
                        The topics. A name that ends with `*` stands for all topics that begin with
                        the rest.
                      items:
                        description: TopicPattern is the name of a topic, or of all
                          topics with a prefix.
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
                  required:
                  - group
                  - topics
                  type: object
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              pkcs12:
                description: |-
                  Adds keystore.p12 and truststore.p12 to the Secret, for programs that cannot
                  read PEM. Their password is in keystore-password.
                type: boolean
              produce:
                description: |-
                  Topics that the user writes to. A name that ends with `*` stands for all
                  topics that begin with the rest.
                items:
                  description: TopicPattern is the name of a topic, or of all topics
                    with a prefix.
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
                description: |-
                  Limits of the user, on each broker. Without them, the defaults of the Kafka
                  cluster apply.
                properties:
                  consumerByteRate:
                    description: Bytes per second that the user can read, such as
                      10Mi.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: consumerByteRate must be a quantity of bytes per second,
                        such as 10Mi
                      rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) &&
                        quantity(self).compareTo(quantity(''1Ki'')) >= 0'
                  controllerMutationRate:
                    description: |-
                      Partitions per second that the user can create and delete, in the whole
                      cluster.
                    format: int32
                    maximum: 100000
                    minimum: 1
                    type: integer
                  producerByteRate:
                    description: Bytes per second that the user can write, such as
                      10Mi.
                    maxLength: 20
                    type: string
                    x-kubernetes-validations:
                    - message: producerByteRate must be a quantity of bytes per second,
                        such as 10Mi
                      rule: '!self.matches(''[eE][-+0-9]'') && isQuantity(self) &&
                        quantity(self).compareTo(quantity(''1Ki'')) >= 0'
                  requestPercentage:
                    description: 'Share of the time of a broker''s threads: 100 is
                      one thread.'
                    format: int32
                    maximum: 100000
                    minimum: 1
                    type: integer
                type: object
              rotation:
                description: |-
                  How often the credentials are replaced. Without it, certificates are renewed
                  before they expire, and passwords stay. To replace them now, set the
                  annotation kafka.koperator.dev/rotate to another value.
                properties:
                  everyDays:
                    description: Days after which the credentials are replaced.
                    format: int32
                    maximum: 365
                    minimum: 1
                    type: integer
                  overlapDays:
                    description: |-
                      Days for which the previous password stays valid, so that clients can restart
                      meanwhile. By default 7, or half of everyDays if that is less. A previous
                      certificate stays valid until it expires, after half of everyDays.
                    format: int32
                    maximum: 364
                    minimum: 0
                    type: integer
                required:
                - everyDays
                type: object
                x-kubernetes-validations:
                - fieldPath: .overlapDays
                  message: overlapDays must be smaller than everyDays, because at
                    most two passwords can be valid at the same time
                  rule: '!has(self.overlapDays) || self.overlapDays < self.everyDays'
              secretName:
                description: Name of the Secret for the credentials. By default NAME-kafka.
                maxLength: 253
                type: string
                x-kubernetes-validations:
                - message: 'secretName must be a name for a Secret: lower-case letters,
                    digits, ''-'' and ''.'''
                  rule: '!format.dns1123Subdomain().validate(self).hasValue()'
            required:
            - clusterRef
            type: object
            x-kubernetes-validations:
            - fieldPath: .rotation
              message: 'only credentials that Koperator makes are rotated: remove
                rotation. A password of your own changes with its Secret'
              rule: '!has(self.rotation) || !has(self.authentication) || self.authentication.type
                != ''None'' && !has(self.authentication.password)'
            - fieldPath: .authentication
              message: 'the principal of a user cannot change: create another KafkaUser,
                and delete this one'
              rule: (has(self.authentication) && has(self.authentication.principal))
                == (has(oldSelf.authentication) && has(oldSelf.authentication.principal))
                && (!(has(self.authentication) && has(self.authentication.principal))
                || self.authentication.principal == oldSelf.authentication.principal)
          status:
            description: |-
              The state of the user. It can be deleted at any time: Koperator writes it
              again.
            properties:
              binding:
                description: The Secret with the credentials, as in the Service Binding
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
                description: Ready is True when the credentials work and all rights
                  are in force.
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
              credentialsIssuedAt:
                description: When the last credentials were made.
                format: date-time
                type: string
              observedGeneration:
                description: Generation of the spec that this status describes.
                format: int64
                type: integer
              saslMechanism:
                description: |-
                  SASL mechanism of the present password: SCRAM-SHA-256 or SCRAM-SHA-512.
                  Each new password takes the other one, so that the former password goes
                  on working.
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
  - kafkaclusters
  - kafkatopics
  - kafkausers
  verbs:
  - get
  - list
  - patch
  - watch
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
  - kafkaclusters/status
  - kafkatopics/status
  - kafkausers/status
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
  name: koperator-broker-manager-secrets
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
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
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
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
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
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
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
  validations:
  - expression: variables.mistakes.size() == 0
    messageExpression: variables.mistakes.join('; ')
  - expression: variables.kafkaMistakes.size() == 0
    messageExpression: variables.kafkaMistakes.join('; ')
  - expression: variables.cruiseControlMistakes.size() == 0
    messageExpression: variables.cruiseControlMistakes.join('; ')
  variables:
  - expression: '[{''path'': dyn(''spec.config''), ''config'': dyn(object.spec.?config.orValue({}))}]
      + object.spec.nodeGroups.map(g, has(g.config), {''path'': dyn(''spec.nodeGroups[''
      + g.name + ''].config''), ''config'': dyn(g.config)}) + object.spec.?nodes.orValue([]).map(n,
      has(n.config), {''path'': dyn(''spec.nodes['' + string(n.id) + ''].config''),
      ''config'': dyn(n.config)})'
    name: kafka
  - expression: '[{''path'': dyn(''spec.cruiseControl.config''), ''config'': dyn(object.spec.?cruiseControl.?config.orValue({}))}]'
    name: cruiseControl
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
      (variables.kafka + variables.cruiseControl).map(level, level.config.map(name,

        !name.matches('^[A-Za-z0-9._-]{1,256}$')
          ? level.path + ': the name of a property must have 1 to 256 letters, digits, ".", "_" and "-"' :
        type(level.config[name]) == list || type(level.config[name]) == map || level.config[name] == null
          ? level.path + ': ' + name + ' must be a string, a number or a boolean' :
        type(level.config[name]) == string && level.config[name].size() > 8192
          ? level.path + ': ' + name + ' must have at most 8192 characters' :
        name.endsWith('password') || name.endsWith('jaas.config')
          ? level.path + ': remove ' + name + ', because config is stored in a ConfigMap, where passwords do not belong' :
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
