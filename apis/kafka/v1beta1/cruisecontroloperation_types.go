package v1beta1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// CruiseControlOperation is a task that moves replicas or leaders, and its
// progress. The built-in engine or Cruise Control runs it.
//
// Koperator creates operations when brokers or volumes are added or removed.
// You can create others. To cancel an operation, set spec.cancel or delete it.
// The result of an operation never decides whether a broker or a volume is
// deleted: Koperator asks Kafka whether it still holds replicas.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:validation:XValidation:rule="self.metadata.name != 'broker-manager'",message="metadata.name must not be broker-manager, because status.disruption.holder of the KafkaCluster could mean either"
// +kubebuilder:resource:path=cruisecontroloperations,shortName=cco,categories=kafka
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.spec.clusterRef.name`
// +kubebuilder:printcolumn:name="Type",type=string,JSONPath=`.spec.type`
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Progress",type=string,JSONPath=`.status.summary.progress`,description="How much of the work is done"
// +kubebuilder:printcolumn:name="Moved",type=string,JSONPath=`.status.summary.moved`,description="Data that has moved, of all that must move"
// +kubebuilder:printcolumn:name="ETA",type=string,JSONPath=`.status.summary.eta`,description="Remaining time, at the current speed"
// +kubebuilder:printcolumn:name="Attempt",type=integer,JSONPath=`.status.task.attempt`
// +kubebuilder:printcolumn:name="Engine",type=string,JSONPath=`.status.engine`
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.summary.message`,priority=1,description="What it is waiting for, or its result"
// +kubebuilder:printcolumn:name="Task",type=string,JSONPath=`.status.task.userTaskID`,priority=1,description="Id of the task in Cruise Control"
// +kubebuilder:printcolumn:name="Throttle",type=string,JSONPath=`.spec.replicationThrottle`,priority=1,description="Limit in bytes per second for each broker"
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type CruiseControlOperation struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// What to do. Only replicationThrottle, concurrency, approval,
	// approvedProposal, maxDataToMove, cancel and ttlSecondsAfterFinished can
	// change later.
	// +required
	Spec CruiseControlOperationSpec `json:"spec"`

	// The progress of the operation.
	// +optional
	Status CruiseControlOperationStatus `json:"status,omitempty"`
}

// CruiseControlOperationList is a list of CruiseControlOperations.
// +kubebuilder:object:root=true
type CruiseControlOperationList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []CruiseControlOperation `json:"items"`
}

// OperationType is the type of an operation.
// +kubebuilder:validation:Enum=AddBrokers;RemoveBrokers;DemoteBrokers;Rebalance;RebalanceDisks;RemoveDisks;FixOfflineReplicas;ChangeReplicationFactor
type OperationType string

const (
	// AddBrokers moves replicas from all other brokers to the given ones.
	AddBrokers OperationType = "AddBrokers"
	// RemoveBrokers moves all replicas away from brokers.
	RemoveBrokers OperationType = "RemoveBrokers"
	// DemoteBrokers moves leadership away from brokers.
	DemoteBrokers OperationType = "DemoteBrokers"
	// Rebalance spreads replicas and leadership over all brokers.
	Rebalance OperationType = "Rebalance"
	// RebalanceDisks spreads replicas over the volumes of each broker.
	RebalanceDisks OperationType = "RebalanceDisks"
	// RemoveDisks moves all replicas from volumes to others of the same broker.
	RemoveDisks OperationType = "RemoveDisks"
	// FixOfflineReplicas replaces offline replicas with new ones on other brokers.
	FixOfflineReplicas OperationType = "FixOfflineReplicas"
	// ChangeReplicationFactor adds or removes replicas of topics.
	ChangeReplicationFactor OperationType = "ChangeReplicationFactor"
)

// CruiseControlOperationSpec is what an operation does.
//
// +kubebuilder:validation:XValidation:rule="(self.type in ['AddBrokers', 'RemoveBrokers', 'DemoteBrokers']) == (self.?brokers.orValue([]).size() > 0)",fieldPath=".brokers",message="AddBrokers, RemoveBrokers and DemoteBrokers need at least one id in brokers; other types have no brokers"
// +kubebuilder:validation:XValidation:rule="(self.type == 'RemoveDisks') == (self.?volumes.orValue([]).size() > 0)",fieldPath=".volumes",message="RemoveDisks needs at least one entry in volumes; other types have no volumes"
// +kubebuilder:validation:XValidation:rule="(self.type == 'ChangeReplicationFactor') == has(self.topics)",fieldPath=".topics",message="ChangeReplicationFactor needs topics; other types have no topics"
// +kubebuilder:validation:XValidation:rule="!has(self.goals) || !(self.type in ['DemoteBrokers', 'RebalanceDisks', 'RemoveDisks'])",fieldPath=".goals",message="DemoteBrokers, RebalanceDisks and RemoveDisks have goals of their own: remove goals"
// +kubebuilder:validation:XValidation:rule="!has(self.excludedTopics) || !(self.type in ['DemoteBrokers', 'RemoveDisks'])",fieldPath=".excludedTopics",message="DemoteBrokers and RemoveDisks affect all topics: remove excludedTopics"
// +kubebuilder:validation:XValidation:rule="!has(self.destinationBrokers) || self.type in ['RemoveBrokers', 'Rebalance']",fieldPath=".destinationBrokers",message="only RemoveBrokers and Rebalance take destinationBrokers: remove them"
// +kubebuilder:validation:XValidation:rule="!has(self.destinationBrokers) || !has(self.brokers) || size(self.brokers + self.destinationBrokers) == size(self.brokers) + size(self.destinationBrokers)",fieldPath=".destinationBrokers",message="a broker that is removed cannot receive replicas: leave it out of destinationBrokers"
// +kubebuilder:validation:XValidation:rule="self.type != 'RemoveDisks' || !has(self.concurrency)",fieldPath=".concurrency",message="Cruise Control chooses the concurrency of RemoveDisks itself: remove concurrency"
// +kubebuilder:validation:XValidation:rule="!has(self.replicationThrottle) || !(self.type in ['DemoteBrokers', 'RebalanceDisks', 'RemoveDisks'])",fieldPath=".replicationThrottle",message="DemoteBrokers, RebalanceDisks and RemoveDisks copy nothing between brokers, and Kafka throttles nothing else: remove replicationThrottle"
// +kubebuilder:validation:XValidation:rule="self.clusterRef == oldSelf.clusterRef && self.type == oldSelf.type && self.dryRun == oldSelf.dryRun && has(self.brokers) == has(oldSelf.brokers) && (!has(self.brokers) || self.brokers == oldSelf.brokers) && has(self.volumes) == has(oldSelf.volumes) && (!has(self.volumes) || self.volumes == oldSelf.volumes) && has(self.topics) == has(oldSelf.topics) && (!has(self.topics) || self.topics == oldSelf.topics) && has(self.goals) == has(oldSelf.goals) && (!has(self.goals) || self.goals == oldSelf.goals) && has(self.excludedTopics) == has(oldSelf.excludedTopics) && (!has(self.excludedTopics) || self.excludedTopics == oldSelf.excludedTopics) && has(self.destinationBrokers) == has(oldSelf.destinationBrokers) && (!has(self.destinationBrokers) || self.destinationBrokers == oldSelf.destinationBrokers)",message="only replicationThrottle, concurrency, approval, approvedProposal, maxDataToMove, cancel and ttlSecondsAfterFinished can change: cancel this operation and create another one"
type CruiseControlOperationSpec struct {
	// The KafkaCluster, in the same namespace.
	// +required
	ClusterRef ClusterReference `json:"clusterRef"`

	// AddBrokers moves replicas from all other brokers to the given ones.
	// RemoveBrokers moves all replicas away from brokers. DemoteBrokers moves
	// leadership away from brokers. Rebalance spreads replicas and leadership
	// over all brokers, RebalanceDisks over the volumes of each broker.
	// RemoveDisks moves all replicas from volumes to others of the same broker.
	// FixOfflineReplicas replaces offline replicas with new ones on other brokers.
	// ChangeReplicationFactor adds or removes replicas of topics.
	// +required
	Type OperationType `json:"type"`

	// Ids of the brokers to add, remove or demote.
	// +kubebuilder:validation:MaxItems=1000
	// +kubebuilder:validation:items:Minimum=0
	// +kubebuilder:validation:items:Maximum=2147483647
	// +listType=set
	// +optional
	Brokers []int32 `json:"brokers,omitempty"`

	// Volumes that RemoveDisks empties.
	// +kubebuilder:validation:MaxItems=1000
	// +listType=map
	// +listMapKey=broker
	// +optional
	Volumes []BrokerVolumes `json:"volumes,omitempty"`

	// Topics whose replication factor changes.
	// +optional
	Topics *TopicReplication `json:"topics,omitempty"`

	// Goals of Cruise Control for this operation, the most important first. By
	// default those of the KafkaCluster. The built-in engine refuses goals.
	// +kubebuilder:validation:MaxItems=32
	// +listType=set
	// +optional
	Goals []Goal `json:"goals,omitempty"`

	// Topics whose replicas stay where they are, unless they are offline, as a
	// regular expression: Java's syntax for Cruise Control, RE2 for the built-in
	// engine. It must match the whole name of a topic.
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="self.matches('^[!-~]+$')",message="excludedTopics must be a regular expression of ASCII characters without spaces, like the names of topics"
	// +optional
	ExcludedTopics string `json:"excludedTopics,omitempty"`

	// Ids of the brokers that may receive replicas, for RemoveBrokers and
	// Rebalance. By default all brokers that are alive and stay.
	// +kubebuilder:validation:MaxItems=1000
	// +kubebuilder:validation:items:Minimum=0
	// +kubebuilder:validation:items:Maximum=2147483647
	// +listType=set
	// +optional
	DestinationBrokers []int32 `json:"destinationBrokers,omitempty"`

	OperationPace `json:",inline"`

	// Automatic (the default), or Manual: no data moves until somebody has read
	// the proposal in status.proposal, and put its hash into approvedProposal.
	// +kubebuilder:default=Automatic
	// +optional
	Approval ApprovalMode `json:"approval,omitempty"`

	// Approves the proposal with this hash, from status.proposal.hash. The
	// built-in engine executes that proposal, unless it has become unsafe or has
	// grown by more than 10%. Cruise Control makes the proposal again, and needs
	// another approval if the new one differs by more than 10%.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9a-f]{64}$')",message="approvedProposal must be the hash from status.proposal.hash"
	// +optional
	ApprovedProposal string `json:"approvedProposal,omitempty"`

	// A proposal that moves more data than this, such as 500Gi, always needs
	// approval.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('0')) >= 0",message="maxDataToMove must be a quantity, such as 500Gi"
	// +optional
	MaxDataToMove *resource.Quantity `json:"maxDataToMove,omitempty"`

	// Makes a proposal, but moves no data.
	// +kubebuilder:default=false
	// +optional
	DryRun bool `json:"dryRun,omitempty"`

	// Cancels the operation. Data that has already moved stays where it is.
	// +kubebuilder:default=false
	// +optional
	Cancel bool `json:"cancel,omitempty"`

	// Deletes the operation this many seconds after it has finished. By default it
	// is kept, and so are operations that failed.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=31536000
	// +optional
	TTLSecondsAfterFinished *int32 `json:"ttlSecondsAfterFinished,omitempty"`
}

// OperationPace is how fast data moves.
type OperationPace struct {
	// Limit for the data that moves to and from each broker, in bytes per second,
	// such as 50Mi. It can change while data moves. By default there is no limit.
	// The ordinary replication of the topics that move counts against it, so it
	// must be well above that.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('1Ki')) >= 0",message="replicationThrottle must be a quantity of bytes per second, such as 50Mi"
	// +optional
	ReplicationThrottle *resource.Quantity `json:"replicationThrottle,omitempty"`

	// How many replicas and leaders move at the same time. It can change while
	// data moves. The built-in engine moves 5 replicas for each broker by default;
	// Cruise Control follows its configuration.
	// +optional
	Concurrency *OperationConcurrency `json:"concurrency,omitempty"`
}

// ClusterReference names a KafkaCluster in the same namespace.
type ClusterReference struct {
	// Name of the KafkaCluster.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +required
	Name string `json:"name"`
}

// BrokerVolumes names volumes of one broker.
type BrokerVolumes struct {
	// Id of the broker.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=2147483647
	// +required
	Broker int32 `json:"broker"`
	// Names of the volumes.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=20
	// +listType=set
	// +required
	Names []string `json:"names"`
}

// TopicReplication is the replication factor that topics should have.
type TopicReplication struct {
	// Names of the topics. A * stands for any number of characters: orders-* means
	// every topic whose name starts with orders-. Kafka's own topics, such as
	// __consumer_offsets, are meant only by names that start with __.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=1000
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=249
	// +kubebuilder:validation:XValidation:rule="self.all(n, n.matches('^[A-Za-z0-9._*-]+$'))",message="the name of a topic contains only letters, digits, '.', '_' and '-', and * for any characters"
	// +listType=set
	// +required
	Names []string `json:"names"`
	// Number of replicas of each partition.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=16
	// +required
	ReplicationFactor int32 `json:"replicationFactor"`
}

// OperationConcurrency is how many replicas and leaders move at the same time.
type OperationConcurrency struct {
	// Replicas that move to or from each broker.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	PerBroker int32 `json:"perBroker,omitempty"`
	// Replicas that move in the whole cluster.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	Cluster int32 `json:"cluster,omitempty"`
	// Replicas that move between the volumes of each broker.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	IntraBroker int32 `json:"intraBroker,omitempty"`
	// Leaders that move in the whole cluster.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	Leaders int32 `json:"leaders,omitempty"`
	// Leaders that move to or from each broker.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	LeadersPerBroker int32 `json:"leadersPerBroker,omitempty"`
}

// ApprovalMode is who approves a proposal.
// +kubebuilder:validation:Enum=Automatic;Manual
type ApprovalMode string

const (
	// ApprovalAutomatic approves every proposal that does not move more than
	// maxDataToMove.
	ApprovalAutomatic ApprovalMode = "Automatic"
	// ApprovalManual waits for a person.
	ApprovalManual ApprovalMode = "Manual"
)

// Engine plans and executes operations.
// +kubebuilder:validation:MaxLength=32
type Engine string

const (
	// EngineBuiltIn is part of Koperator. It balances by rack, bytes, replicas and
	// leaders.
	EngineBuiltIn Engine = "BuiltIn"
	// EngineCruiseControl is LinkedIn's Cruise Control.
	EngineCruiseControl Engine = "CruiseControl"
)

// OperationPhase is the phase of an operation.
// +kubebuilder:validation:MaxLength=32
type OperationPhase string

const (
	// OperationPending is new, or cannot start; the condition Accepted then says why.
	OperationPending OperationPhase = "Pending"
	// OperationQueued waits for other operations.
	OperationQueued OperationPhase = "Queued"
	// OperationWaitingForMonitor waits until Cruise Control knows enough about the
	// load.
	OperationWaitingForMonitor OperationPhase = "WaitingForMonitor"
	// OperationSettling waits until Cruise Control has noticed the last change of the
	// cluster.
	OperationSettling OperationPhase = "Settling"
	// OperationProposing waits for the proposal.
	OperationProposing OperationPhase = "Proposing"
	// OperationAwaitingApproval waits until somebody approves the proposal.
	OperationAwaitingApproval OperationPhase = "AwaitingApproval"
	// OperationSubmitting is being sent to Cruise Control.
	OperationSubmitting OperationPhase = "Submitting"
	// OperationExecuting is moving data.
	OperationExecuting OperationPhase = "Executing"
	// OperationStopping waits until Cruise Control has stopped moving data.
	OperationStopping OperationPhase = "Stopping"
	// OperationRecovering finds out what Cruise Control had done before it restarted.
	OperationRecovering OperationPhase = "Recovering"
	// OperationCleaning removes what the operation has left in Kafka, such as
	// throttles.
	OperationCleaning OperationPhase = "Cleaning"
	// OperationVerifying asks Kafka whether all replicas have moved.
	OperationVerifying OperationPhase = "Verifying"
	// OperationBackingOff waits before the next attempt.
	OperationBackingOff OperationPhase = "BackingOff"
	// OperationSucceeded is complete, as Kafka has confirmed.
	OperationSucceeded OperationPhase = "Succeeded"
	// OperationProposalOnly was a dry run and has its proposal.
	OperationProposalOnly OperationPhase = "ProposalOnly"
	// OperationCancelled was cancelled.
	OperationCancelled OperationPhase = "Cancelled"
	// OperationFailed has failed and is not tried again.
	OperationFailed OperationPhase = "Failed"
)

// IsFinished tells whether this is one of the last phases.
func (p OperationPhase) IsFinished() bool {
	switch p {
	case OperationSucceeded, OperationProposalOnly, OperationCancelled, OperationFailed:
		return true
	}
	return false
}

// Conditions of a CruiseControlOperation.
const (
	// ConditionAccepted is False while the operation cannot start, because its cluster does not exist or has no engine.
	ConditionAccepted = "Accepted"
	// ConditionMonitorReady is False while Cruise Control does not answer, or does not know enough about the load.
	ConditionMonitorReady = "MonitorReady"
	// ConditionSettled is False until Cruise Control has noticed the last change of the cluster.
	ConditionSettled = "Settled"
	// ConditionProposalReady is True when there is a proposal.
	ConditionProposalReady = "ProposalReady"
	// ConditionApproved is True when the proposal is approved.
	ConditionApproved = "Approved"
	// ConditionExecuting is True while data moves.
	ConditionExecuting = "Executing"
	// ConditionStalled is True when no data has moved for a long time.
	ConditionStalled = "Stalled"
	// ConditionClean is False while the operation has left something in Kafka, such as a throttle.
	ConditionClean = "Clean"
	// ConditionVerified is True when Kafka has confirmed the result.
	ConditionVerified = "Verified"
	// One of ConditionComplete and ConditionFailed is True when the operation has finished.
	ConditionComplete = "Complete"
	ConditionFailed   = "Failed"
)

// CruiseControlOperationStatus is the progress of an operation.
type CruiseControlOperationStatus struct {
	// Generation of the spec that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Pending, Queued, WaitingForMonitor, Settling, Proposing, AwaitingApproval,
	// Submitting, Executing, Stopping, Recovering, Cleaning, Verifying,
	// BackingOff, Succeeded, ProposalOnly, Cancelled or Failed.
	// +optional
	Phase OperationPhase `json:"phase,omitempty"`

	// The engine that runs the operation: BuiltIn or CruiseControl. An attempt
	// keeps the engine that it began with.
	// +optional
	Engine Engine `json:"engine,omitempty"`

	// The state of the operation in one line, for `kubectl get`.
	// +optional
	Summary *OperationSummary `json:"summary,omitempty"`

	// The state of the operation in detail. At the end, Complete or Failed is
	// True.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// What the engine proposes to move.
	// +optional
	Proposal *OperationProposal `json:"proposal,omitempty"`

	// The current attempt, or the last one.
	// +optional
	Task *OperationTask `json:"task,omitempty"`

	// When the cluster last changed. Cruise Control has to notice the change
	// before it makes a proposal.
	// +optional
	ChangedAt *metav1.MicroTime `json:"changedAt,omitempty"`

	// How much data has moved.
	// +optional
	Progress *OperationProgress `json:"progress,omitempty"`

	// The replication throttle that is set in Kafka.
	// +optional
	Throttle *OperationThrottle `json:"throttle,omitempty"`

	// What the operation has left in Kafka and in Cruise Control, and still has to
	// clean up.
	// +optional
	Leftovers *OperationLeftovers `json:"leftovers,omitempty"`

	// Number of retries after failures.
	// +optional
	Retries int32 `json:"retries,omitempty"`
	// Number of retries after restarts of Cruise Control.
	// +optional
	Restarts int32 `json:"restarts,omitempty"`

	// When the next attempt starts.
	// +optional
	RetryAt *metav1.Time `json:"retryAt,omitempty"`

	// The last attempts.
	// +kubebuilder:validation:MaxItems=5
	// +listType=atomic
	// +optional
	History []OperationAttempt `json:"history,omitempty"`

	// When the operation started.
	// +optional
	StartTime *metav1.Time `json:"startTime,omitempty"`
	// When the operation finished.
	// +optional
	CompletionTime *metav1.Time `json:"completionTime,omitempty"`
}

// OperationSummary is the state of an operation in one line.
type OperationSummary struct {
	// How much of the work is done, such as 42%.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	Progress string `json:"progress,omitempty"`
	// Data that has moved, of all that must move, such as 5.0/17.8 GiB.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Moved string `json:"moved,omitempty"`
	// Remaining time, such as 12m.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	ETA string `json:"eta,omitempty"`
	// What the operation is waiting for, or its result.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}

// OperationProposal is what the engine proposes to move.
type OperationProposal struct {
	// Hash of the proposal. Put it into spec.approvedProposal to approve it.
	// +kubebuilder:validation:MaxLength=64
	Hash string `json:"hash"`
	// When the proposal was made.
	ComputedAt metav1.Time `json:"computedAt"`
	// Number of partitions with replicas that move to other brokers.
	// +optional
	ReplicaMovements int32 `json:"replicaMovements"`
	// Data that moves to other brokers, in bytes.
	// +optional
	DataToMove int64 `json:"dataToMove"`
	// Number of replicas that move to another volume of the same broker.
	// +optional
	IntraBrokerReplicaMovements int32 `json:"intraBrokerReplicaMovements"`
	// Data that moves to another volume of the same broker, in bytes.
	// +optional
	IntraBrokerDataToMove int64 `json:"intraBrokerDataToMove"`
	// Number of partitions that only get another leader.
	// +optional
	LeaderMovements int32 `json:"leaderMovements"`
	// How well the load is balanced now, from 0 to 100.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	BalancednessBefore string `json:"balancednessBefore,omitempty"`
	// How well the load will be balanced, from 0 to 100.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	BalancednessAfter string `json:"balancednessAfter,omitempty"`
	// Goals that the proposal does not meet.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=128
	// +listType=set
	// +optional
	ViolatedGoals []string `json:"violatedGoals,omitempty"`
	// Whether the cluster has the right number of brokers, according to Cruise
	// Control.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ProvisionStatus string `json:"provisionStatus,omitempty"`
	// Number of brokers that Cruise Control recommends, and why.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	ProvisionRecommendation string `json:"provisionRecommendation,omitempty"`
	// Name of the ConfigMap that lists every movement.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Report string `json:"report,omitempty"`
}

// OperationTask is one attempt of an operation.
type OperationTask struct {
	// Number of the attempt, from 1.
	Attempt int32 `json:"attempt"`
	// Number of the proposal within the attempt, from 1.
	// +optional
	Proposal int32 `json:"proposal,omitempty"`
	// Id of the task in Cruise Control that makes the proposal. Empty if none
	// does.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ProposalTaskID string `json:"proposalTaskID,omitempty"`
	// Since when Cruise Control has been making the proposal.
	// +optional
	ProposingSince *metav1.MicroTime `json:"proposingSince,omitempty"`
	// Whether brokers that were removed recently may receive replicas, because
	// Cruise Control found no proposal without them.
	// +optional
	IncludeRecentlyRemoved bool `json:"includeRecentlyRemoved,omitempty"`
	// The reason that Koperator sends with the request, and finds the task by.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	CorrelationID string `json:"correlationID,omitempty"`
	// Id of the task in Cruise Control that moves the data.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	UserTaskID string `json:"userTaskID,omitempty"`
	// The process of Cruise Control that received the request, as in
	// status.cruiseControl.instance of the KafkaCluster.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Instance string `json:"instance,omitempty"`
	// When Koperator decided to send the request.
	// +optional
	IntentAt *metav1.MicroTime `json:"intentAt,omitempty"`
	// When Koperator sent the request.
	// +optional
	SubmittedAt *metav1.Time `json:"submittedAt,omitempty"`
	// Since when data has been moving.
	// +optional
	ExecutingSince *metav1.Time `json:"executingSince,omitempty"`
	// Hash of the proposal that Cruise Control executes.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ExecutedProposal string `json:"executedProposal,omitempty"`
	// When Koperator last asked Cruise Control to stop.
	// +optional
	StopAskedAt *metav1.MicroTime `json:"stopAskedAt,omitempty"`
	// When Cruise Control first reported that the task is complete. Koperator
	// waits for a second report.
	// +optional
	CompletedSeenAt *metav1.MicroTime `json:"completedSeenAt,omitempty"`
	// Why the attempt was stopped: Cancelled, Stalled, Deadline or Failed.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	StopReason string `json:"stopReason,omitempty"`
	// Result of the attempt: Completed, NothingToDo, Incomplete, Stopped, Failed,
	// TaskLost or Restarted. Empty until it has ended.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Outcome string `json:"outcome,omitempty"`
	// Kind of the failure.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ErrorClass string `json:"errorClass,omitempty"`
	// Error message from Cruise Control.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	ErrorMessage string `json:"errorMessage,omitempty"`
}

// OperationProgress is how much data has moved.
type OperationProgress struct {
	// What the engine is doing: Planning, InterBroker, IntraBroker or
	// Leadership.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Phase string `json:"phase,omitempty"`
	// Percentage of all phases that is done. It reaches 100 when Kafka has
	// confirmed the result.
	Percent int32 `json:"percent"`
	// Data that has moved, in bytes. Cruise Control counts a partition only when
	// all of its data has moved.
	// +optional
	DataMoved int64 `json:"dataMoved"`
	// Data that must move in all, in bytes.
	// +optional
	DataTotal int64 `json:"dataTotal"`
	// Number of partitions that have moved.
	// +optional
	PartitionsFinished int32 `json:"partitionsFinished"`
	// Number of partitions that are moving.
	// +optional
	PartitionsInProgress int32 `json:"partitionsInProgress"`
	// Number of partitions that must move in all.
	// +optional
	PartitionsTotal int32 `json:"partitionsTotal"`
	// Number of leaders that have moved.
	// +optional
	LeadersFinished int32 `json:"leadersFinished"`
	// Number of leaders that must move in all.
	// +optional
	LeadersTotal int32 `json:"leadersTotal"`
	// Current speed, in bytes per second.
	// +optional
	Rate int64 `json:"rate"`
	// Remaining seconds at this speed. Absent while it is unknown.
	// +optional
	ETASeconds *int64 `json:"etaSeconds,omitempty"`
	// When the progress last changed.
	// +optional
	LastAdvance *metav1.Time `json:"lastAdvance,omitempty"`
}

// OperationThrottle is the replication throttle that is set in Kafka.
type OperationThrottle struct {
	// Limit for each broker, in bytes per second.
	Rate int64 `json:"rate"`
	// Number of topics that have it.
	// +optional
	Topics int32 `json:"topics"`
}

// OperationLeftovers is what an operation still has to clean up.
type OperationLeftovers struct {
	// Number of partitions that Kafka is still reassigning.
	// +optional
	Reassignments int32 `json:"reassignments"`
	// Number of throttle properties that are still set in Kafka.
	// +optional
	Throttles int32 `json:"throttles"`
	// Whether Cruise Control still treats the brokers as removed.
	// +optional
	RecentlyRemoved bool `json:"recentlyRemoved,omitempty"`
	// What cannot be cleaned up, and why.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}

// OperationAttempt is an attempt that has ended.
type OperationAttempt struct {
	// Number of the attempt, from 1.
	Attempt int32 `json:"attempt"`
	// Id of its task in Cruise Control.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	UserTaskID string `json:"userTaskID,omitempty"`
	// When it started.
	// +optional
	Start *metav1.Time `json:"start,omitempty"`
	// When it ended.
	// +optional
	End *metav1.Time `json:"end,omitempty"`
	// Result: Completed, NothingToDo, Incomplete, Stopped, Failed, TaskLost or
	// Restarted.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Outcome string `json:"outcome,omitempty"`
	// Kind of the failure.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ErrorClass string `json:"errorClass,omitempty"`
	// Error message from Cruise Control.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}
