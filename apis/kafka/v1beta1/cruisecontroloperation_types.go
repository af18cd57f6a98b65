package v1beta1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// CruiseControlOperation is a partition reassignment or leadership change, run by the built-in engine or Cruise
// Control.
//
// Koperator creates operations when brokers or volumes are added or removed, and you can create your own. To cancel
// one, set spec.cancel or delete it. Koperator never deletes a broker or volume based on an operation's result: it
// asks Kafka whether any replicas remain.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:validation:XValidation:rule="self.metadata.name != 'broker-manager'",message="metadata.name must not be broker-manager, because status.disruption.holder of the KafkaCluster could mean either"
// +kubebuilder:resource:path=cruisecontroloperations,shortName=cco,categories=koperator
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

	// The operation to run. Only replicationThrottle, concurrency, approval, approvedProposal, maxDataToMove, cancel
	// and ttlSecondsAfterFinished can change after creation.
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
	// RemoveBrokers moves all replicas off the given brokers.
	RemoveBrokers OperationType = "RemoveBrokers"
	// DemoteBrokers moves leadership off the given brokers.
	DemoteBrokers OperationType = "DemoteBrokers"
	// Rebalance balances replicas and leadership across all brokers.
	Rebalance OperationType = "Rebalance"
	// RebalanceDisks balances replicas across each broker's volumes.
	RebalanceDisks OperationType = "RebalanceDisks"
	// RemoveDisks moves all replicas off the given volumes, to other volumes of the same broker.
	RemoveDisks OperationType = "RemoveDisks"
	// FixOfflineReplicas recreates offline replicas on other brokers.
	FixOfflineReplicas OperationType = "FixOfflineReplicas"
	// ChangeReplicationFactor changes the replication factor of topics.
	ChangeReplicationFactor OperationType = "ChangeReplicationFactor"
)

// CruiseControlOperationSpec describes the operation to run.
//
// +kubebuilder:validation:XValidation:rule="(self.type in ['AddBrokers', 'RemoveBrokers', 'DemoteBrokers']) == (self.?brokers.orValue([]).size() > 0)",fieldPath=".brokers",message="AddBrokers, RemoveBrokers and DemoteBrokers need at least one id in brokers; other types have no brokers"
// +kubebuilder:validation:XValidation:rule="(self.type == 'RemoveDisks') == (self.?volumes.orValue([]).size() > 0)",fieldPath=".volumes",message="RemoveDisks needs at least one entry in volumes; other types have no volumes"
// +kubebuilder:validation:XValidation:rule="(self.type == 'ChangeReplicationFactor') == has(self.topics)",fieldPath=".topics",message="ChangeReplicationFactor needs topics; other types have no topics"
// +kubebuilder:validation:XValidation:rule="!has(self.goals) || !(self.type in ['DemoteBrokers', 'RebalanceDisks', 'RemoveDisks'])",fieldPath=".goals",message="DemoteBrokers, RebalanceDisks and RemoveDisks have goals of their own: remove goals"
// +kubebuilder:validation:XValidation:rule="!has(self.excludedTopics) || !(self.type in ['DemoteBrokers', 'RemoveDisks'])",fieldPath=".excludedTopics",message="DemoteBrokers and RemoveDisks affect all topics: remove excludedTopics"
// +kubebuilder:validation:XValidation:rule="!has(self.destinationBrokers) || self.type in ['RemoveBrokers', 'Rebalance']",fieldPath=".destinationBrokers",message="only RemoveBrokers and Rebalance take destinationBrokers: remove them"
// +kubebuilder:validation:XValidation:rule="!has(self.destinationBrokers) || !has(self.brokers) || size(self.brokers + self.destinationBrokers) == size(self.brokers) + size(self.destinationBrokers)",fieldPath=".destinationBrokers",message="a broker that is removed cannot receive replicas: leave it out of destinationBrokers"
// +kubebuilder:validation:XValidation:rule="self.type != 'RemoveDisks' || !has(self.concurrency)",fieldPath=".concurrency",message="Cruise Control chooses the concurrency of RemoveDisks itself: remove concurrency"
// +kubebuilder:validation:XValidation:rule="!has(self.replicationThrottle) || self.type != 'DemoteBrokers'",fieldPath=".replicationThrottle",message="DemoteBrokers copies no data: remove replicationThrottle"
// +kubebuilder:validation:XValidation:rule="self.clusterRef == oldSelf.clusterRef && self.type == oldSelf.type && self.dryRun == oldSelf.dryRun && has(self.brokers) == has(oldSelf.brokers) && (!has(self.brokers) || self.brokers == oldSelf.brokers) && has(self.volumes) == has(oldSelf.volumes) && (!has(self.volumes) || self.volumes == oldSelf.volumes) && has(self.topics) == has(oldSelf.topics) && (!has(self.topics) || self.topics == oldSelf.topics) && has(self.goals) == has(oldSelf.goals) && (!has(self.goals) || self.goals == oldSelf.goals) && has(self.excludedTopics) == has(oldSelf.excludedTopics) && (!has(self.excludedTopics) || self.excludedTopics == oldSelf.excludedTopics) && has(self.destinationBrokers) == has(oldSelf.destinationBrokers) && (!has(self.destinationBrokers) || self.destinationBrokers == oldSelf.destinationBrokers)",message="only replicationThrottle, concurrency, approval, approvedProposal, maxDataToMove, cancel and ttlSecondsAfterFinished can change: cancel this operation and create another one"
type CruiseControlOperationSpec struct {
	// The target KafkaCluster, in the same namespace.
	// +required
	ClusterRef ClusterReference `json:"clusterRef"`

	// Type of operation. AddBrokers moves replicas from all other brokers to the given ones. RemoveBrokers moves all
	// replicas off the given brokers, and DemoteBrokers only leadership. Rebalance balances replicas and leadership
	// across all brokers. RebalanceDisks balances replicas across each broker's volumes. RemoveDisks moves all replicas
	// off the given volumes, to other volumes of the same broker. FixOfflineReplicas recreates offline replicas on
	// other brokers. ChangeReplicationFactor changes the replication factor of topics.
	// +required
	Type OperationType `json:"type"`

	// IDs of the brokers to add, remove or demote.
	// +kubebuilder:validation:MaxItems=1000
	// +kubebuilder:validation:items:Minimum=0
	// +kubebuilder:validation:items:Maximum=2147483647
	// +listType=set
	// +optional
	Brokers []int32 `json:"brokers,omitempty"`

	// Volumes to drain, for RemoveDisks.
	// +kubebuilder:validation:MaxItems=1000
	// +listType=map
	// +listMapKey=broker
	// +optional
	Volumes []BrokerVolumes `json:"volumes,omitempty"`

	// Topics and their new replication factor, for ChangeReplicationFactor.
	// +optional
	Topics *TopicReplication `json:"topics,omitempty"`

	// Cruise Control goals for this operation, in priority order. Defaults to the KafkaCluster's goals. The built-in
	// engine refuses operations with goals.
	// +kubebuilder:validation:MaxItems=32
	// +listType=set
	// +optional
	Goals []Goal `json:"goals,omitempty"`

	// Regular expression for topics whose replicas must not move unless they are offline. It must match the whole topic
	// name. Cruise Control uses Java syntax, and the built-in engine uses RE2.
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="self.matches('^[!-~]+$')",message="excludedTopics must be a regular expression of ASCII characters without spaces, like the names of topics"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^[-a-zA-Z0-9._*]*(,[-a-zA-Z0-9._*,]*|-[*])$') || oldSelf.hasValue() && self == oldSelf.value()",optionalOldSelf=true,message="excludedTopics is a regular expression, not a list or a glob: write orders|payments for several topics, and orders-.* for a prefix"
	// +optional
	ExcludedTopics string `json:"excludedTopics,omitempty"`

	// IDs of the brokers that may receive replicas, for RemoveBrokers and Rebalance. Defaults to all live brokers that
	// are not being removed.
	// +kubebuilder:validation:MaxItems=1000
	// +kubebuilder:validation:items:Minimum=0
	// +kubebuilder:validation:items:Maximum=2147483647
	// +listType=set
	// +optional
	DestinationBrokers []int32 `json:"destinationBrokers,omitempty"`

	OperationPace `json:",inline"`

	// Automatic (default), or Manual: no data moves until a user reviews status.proposal and copies its hash to
	// approvedProposal.
	// +kubebuilder:default=Automatic
	// +optional
	Approval ApprovalMode `json:"approval,omitempty"`

	// Approves the proposal with this hash, from status.proposal.hash. The built-in engine executes that proposal,
	// unless it has become unsafe or grown by more than 10%. Cruise Control recomputes the proposal, and needs a new
	// approval if its data or its movements per broker differ by more than 10%.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9a-f]{64}$')",message="approvedProposal must be the hash from status.proposal.hash"
	// +optional
	ApprovedProposal string `json:"approvedProposal,omitempty"`

	// Proposals that move more data than this, such as 500Gi, always require approval.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('0')) >= 0",message="maxDataToMove must be a quantity, such as 500Gi"
	// +optional
	MaxDataToMove *resource.Quantity `json:"maxDataToMove,omitempty"`

	// Computes a proposal without moving data.
	// +kubebuilder:default=false
	// +optional
	DryRun bool `json:"dryRun,omitempty"`

	// Cancels the operation. Completed reassignments are not rolled back.
	// +kubebuilder:default=false
	// +optional
	Cancel bool `json:"cancel,omitempty"`

	// Deletes the operation this many seconds after it finishes, unless it failed. If unset, the operation is kept.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=31536000
	// +optional
	TTLSecondsAfterFinished *int32 `json:"ttlSecondsAfterFinished,omitempty"`
}

// AnnotationInheritedThrottle records the replicationThrottle that an operation inherited from the automation, in
// bytes per second, or "none". The operation follows the cluster's throttle while its own has this value.
const AnnotationInheritedThrottle = "kafka.koperator.dev/inherited-throttle"

// OperationPace holds the throttle and concurrency of a reassignment.
type OperationPace struct {
	// Bandwidth per broker for copying replicas between brokers or volumes, in bytes per second, such as 50Mi.
	// Koperator adds the moving partitions' own traffic, so that the copies catch up. You can change it while data
	// moves. Defaults to 50Mi for the built-in engine's automatic operations, and otherwise to no limit. That engine
	// slows down further while other replicas fall behind.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 1024 : !self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('1Ki')) >= 0",message="replicationThrottle must be a quantity of bytes per second, such as 50Mi"
	// +optional
	ReplicationThrottle *resource.Quantity `json:"replicationThrottle,omitempty"`

	// Limits on concurrent replica and leader movements. You can change them while data moves. By default, the built-in
	// engine moves 5 large replicas per broker or hundreds of small ones, and Cruise Control follows its own configuration.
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

// BrokerVolumes identifies volumes of one broker.
type BrokerVolumes struct {
	// ID of the broker.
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

// TopicReplication is the desired replication factor for a set of topics.
type TopicReplication struct {
	// Topic names. The * wildcard matches any characters, as in orders-*. Internal topics such as __consumer_offsets
	// match only names that start with __.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=1000
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=249
	// +kubebuilder:validation:XValidation:rule="self.all(n, n.matches('^[A-Za-z0-9._*-]+$'))",message="the name of a topic contains only letters, digits, '.', '_' and '-', and * for any characters"
	// +listType=set
	// +required
	Names []string `json:"names"`
	// Number of replicas per partition.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=16
	// +required
	ReplicationFactor int32 `json:"replicationFactor"`
}

// OperationConcurrency limits concurrent replica and leader movements.
type OperationConcurrency struct {
	// Maximum concurrent replica movements to or from each broker.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	PerBroker int32 `json:"perBroker,omitempty"`
	// Maximum concurrent replica movements in the cluster.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	Cluster int32 `json:"cluster,omitempty"`
	// Maximum concurrent replica movements between each broker's volumes.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +optional
	IntraBroker int32 `json:"intraBroker,omitempty"`
	// Maximum concurrent leader movements in the cluster.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	Leaders int32 `json:"leaders,omitempty"`
	// Maximum concurrent leader movements to or from each broker.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	LeadersPerBroker int32 `json:"leadersPerBroker,omitempty"`
}

// ApprovalMode selects how proposals are approved.
// +kubebuilder:validation:Enum=Automatic;Manual
type ApprovalMode string

const (
	// ApprovalAutomatic approves every proposal within maxDataToMove.
	ApprovalAutomatic ApprovalMode = "Automatic"
	// ApprovalManual requires a user's approval.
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
	// OperationPending is new or cannot start. The Accepted condition gives the reason.
	OperationPending OperationPhase = "Pending"
	// OperationQueued waits for other operations.
	OperationQueued OperationPhase = "Queued"
	// OperationWaitingForMonitor waits for Cruise Control to collect enough load metrics.
	OperationWaitingForMonitor OperationPhase = "WaitingForMonitor"
	// OperationSettling waits for Cruise Control to observe the latest cluster change.
	OperationSettling OperationPhase = "Settling"
	// OperationProposing waits for the proposal.
	OperationProposing OperationPhase = "Proposing"
	// OperationAwaitingApproval waits for a user to approve the proposal.
	OperationAwaitingApproval OperationPhase = "AwaitingApproval"
	// OperationSubmitting is being sent to Cruise Control.
	OperationSubmitting OperationPhase = "Submitting"
	// OperationExecuting is moving data.
	OperationExecuting OperationPhase = "Executing"
	// OperationStopping waits for Cruise Control to stop moving data.
	OperationStopping OperationPhase = "Stopping"
	// OperationRecovering determines what Cruise Control completed before it restarted.
	OperationRecovering OperationPhase = "Recovering"
	// OperationCleaning removes what the operation left in Kafka, such as throttles.
	OperationCleaning OperationPhase = "Cleaning"
	// OperationVerifying checks with Kafka that all replicas have moved.
	OperationVerifying OperationPhase = "Verifying"
	// OperationBackingOff waits before the next attempt.
	OperationBackingOff OperationPhase = "BackingOff"
	// OperationSucceeded is complete, as confirmed by Kafka.
	OperationSucceeded OperationPhase = "Succeeded"
	// OperationProposalOnly is a finished dry run.
	OperationProposalOnly OperationPhase = "ProposalOnly"
	// OperationCancelled was cancelled.
	OperationCancelled OperationPhase = "Cancelled"
	// OperationFailed has failed and is not retried.
	OperationFailed OperationPhase = "Failed"
)

// IsFinished reports whether the phase is terminal.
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
	// ConditionMonitorReady is False while Cruise Control is unreachable or still collecting load metrics.
	ConditionMonitorReady = "MonitorReady"
	// ConditionSettled is False until Cruise Control has observed the latest cluster change.
	ConditionSettled = "Settled"
	// ConditionProposalReady is True when there is a proposal.
	ConditionProposalReady = "ProposalReady"
	// ConditionApproved is True when the proposal is approved.
	ConditionApproved = "Approved"
	// ConditionExecuting is True while data moves.
	ConditionExecuting = "Executing"
	// ConditionThrottled is False while data moves and another throttle overrides the operation's, and Unknown while a broker has not
	// reported its own rates. Otherwise it is absent.
	ConditionThrottled = "Throttled"
	// ConditionStalled is True when a new replica is not catching up, or no data has moved for a long time.
	ConditionStalled = "Stalled"
	// ConditionClean is False while the operation has something to clean up in Kafka, such as a throttle.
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

	// The engine that runs the operation: BuiltIn or CruiseControl. It does not change during an attempt.
	// +optional
	Engine Engine `json:"engine,omitempty"`

	// One-line summary for `kubectl get`.
	// +optional
	Summary *OperationSummary `json:"summary,omitempty"`

	// Detailed state of the operation. Complete or Failed becomes True when it finishes.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// The movements that the engine proposes.
	// +optional
	Proposal *OperationProposal `json:"proposal,omitempty"`

	// The current or most recent attempt.
	// +optional
	Task *OperationTask `json:"task,omitempty"`

	// When the cluster last changed. Cruise Control must observe the change before it computes a proposal.
	// +optional
	ChangedAt *metav1.MicroTime `json:"changedAt,omitempty"`

	// How much data has moved.
	// +optional
	Progress *OperationProgress `json:"progress,omitempty"`

	// The replication throttle currently set in Kafka.
	// +optional
	Throttle *OperationThrottle `json:"throttle,omitempty"`

	// What the operation still has to clean up in Kafka and Cruise Control.
	// +optional
	Leftovers *OperationLeftovers `json:"leftovers,omitempty"`

	// Number of retries after failures.
	// +optional
	Retries int32 `json:"retries,omitempty"`
	// Number of retries after Cruise Control restarts.
	// +optional
	Restarts int32 `json:"restarts,omitempty"`

	// When the next attempt starts.
	// +optional
	RetryAt *metav1.Time `json:"retryAt,omitempty"`

	// The most recent attempts.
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

// OperationSummary is a one-line summary of an operation.
type OperationSummary struct {
	// Percentage complete, such as 42%.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	Progress string `json:"progress,omitempty"`
	// Data moved out of the total, such as 5.0/17.8 GiB.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Moved string `json:"moved,omitempty"`
	// Estimated time remaining, such as 12m.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	ETA string `json:"eta,omitempty"`
	// What the operation is waiting for, or its result.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}

// OperationProposal summarizes the movements that the engine proposes.
type OperationProposal struct {
	// Hash of the proposal. Copy it to spec.approvedProposal to approve it.
	// +kubebuilder:validation:MaxLength=64
	Hash string `json:"hash"`
	// When the proposal was computed.
	ComputedAt metav1.Time `json:"computedAt"`
	// Number of partitions with replicas to move between brokers.
	// +optional
	ReplicaMovements int32 `json:"replicaMovements"`
	// Data to move between brokers, in bytes.
	// +optional
	DataToMove int64 `json:"dataToMove"`
	// Number of replicas to move between volumes of the same broker.
	// +optional
	IntraBrokerReplicaMovements int32 `json:"intraBrokerReplicaMovements"`
	// Data to move between volumes of the same broker, in bytes.
	// +optional
	IntraBrokerDataToMove int64 `json:"intraBrokerDataToMove"`
	// Number of partitions whose leader changes. Cruise Control counts only those whose replicas stay on their brokers.
	// +optional
	LeaderMovements int32 `json:"leaderMovements"`
	// Balancedness score before the operation, from 0 to 100.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	BalancednessBefore string `json:"balancednessBefore,omitempty"`
	// Expected balancedness score after the operation, from 0 to 100.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	BalancednessAfter string `json:"balancednessAfter,omitempty"`
	// Goals that the proposal does not meet.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=128
	// +listType=set
	// +optional
	ViolatedGoals []string `json:"violatedGoals,omitempty"`
	// Whether Cruise Control considers the cluster right-sized, under-provisioned or over-provisioned.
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
	// Each broker's load before and after the operation. Only the built-in engine reports it.
	// +kubebuilder:validation:MaxItems=1000
	// +listType=atomic
	// +optional
	Brokers []BrokerLoadChange `json:"brokers,omitempty"`
}

// BrokerLoadChange is the effect of a proposal on one broker.
type BrokerLoadChange struct {
	// Broker ID.
	ID int32 `json:"id"`
	// Load when the proposal was computed.
	Before BrokerLoad `json:"before"`
	// Expected load after the operation.
	After BrokerLoad `json:"after"`
}

// BrokerLoad is a broker's data and traffic. Traffic is absent until it has been measured.
type BrokerLoad struct {
	// Size of its replicas, in bytes.
	Bytes int64 `json:"bytes"`
	// Number of replicas.
	Replicas int32 `json:"replicas"`
	// Number of partitions that it leads.
	Leaders int32 `json:"leaders"`
	// Bytes per second that it receives from producers and from other leaders.
	// +optional
	BytesInPerSecond int64 `json:"bytesInPerSecond,omitempty"`
	// Bytes per second that it sends to consumer groups and followers.
	// +optional
	BytesOutPerSecond int64 `json:"bytesOutPerSecond,omitempty"`
}

// OperationTask is one attempt of an operation.
type OperationTask struct {
	// Attempt number, starting at 1.
	Attempt int32 `json:"attempt"`
	// Proposal number within the attempt, starting at 1.
	// +optional
	Proposal int32 `json:"proposal,omitempty"`
	// ID of the Cruise Control task that is computing the proposal, if any.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ProposalTaskID string `json:"proposalTaskID,omitempty"`
	// When Cruise Control started computing the proposal.
	// +optional
	ProposingSince *metav1.MicroTime `json:"proposingSince,omitempty"`
	// Whether recently removed brokers may receive replicas, because Cruise Control found no proposal without them.
	// +optional
	IncludeRecentlyRemoved bool `json:"includeRecentlyRemoved,omitempty"`
	// The reason string that Koperator sends with the request and later uses to find the task.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	CorrelationID string `json:"correlationID,omitempty"`
	// ID of the Cruise Control task that moves the data.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	UserTaskID string `json:"userTaskID,omitempty"`
	// The Cruise Control process that received the request, as in the KafkaCluster's status.cruiseControl.instance.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Instance string `json:"instance,omitempty"`
	// When Koperator decided to send the request.
	// +optional
	IntentAt *metav1.MicroTime `json:"intentAt,omitempty"`
	// When Koperator sent the request.
	// +optional
	SubmittedAt *metav1.Time `json:"submittedAt,omitempty"`
	// When data started moving.
	// +optional
	ExecutingSince *metav1.Time `json:"executingSince,omitempty"`
	// Hash of the proposal that Cruise Control is executing.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ExecutedProposal string `json:"executedProposal,omitempty"`
	// When Koperator last asked Cruise Control to stop.
	// +optional
	StopAskedAt *metav1.MicroTime `json:"stopAskedAt,omitempty"`
	// When Cruise Control first reported the task as complete. Koperator waits for a second report.
	// +optional
	CompletedSeenAt *metav1.MicroTime `json:"completedSeenAt,omitempty"`
	// Why the attempt was stopped, such as Cancelled, Interrupted or Deadline.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	StopReason string `json:"stopReason,omitempty"`
	// Result of the attempt: Completed, NothingToDo, Incomplete, Stopped, Failed, TaskLost or Restarted. Empty until
	// the attempt ends.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Outcome string `json:"outcome,omitempty"`
	// Category of the failure.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ErrorClass string `json:"errorClass,omitempty"`
	// Error message from Cruise Control.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	ErrorMessage string `json:"errorMessage,omitempty"`
}

// OperationProgress reports how much data has moved.
type OperationProgress struct {
	// What the engine is doing: Planning, InterBroker, IntraBroker or
	// Leadership.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Phase string `json:"phase,omitempty"`
	// Percentage complete across all phases. It reaches 100 when Kafka confirms the result.
	Percent int32 `json:"percent"`
	// Data moved, in bytes.
	// +optional
	DataMoved int64 `json:"dataMoved"`
	// Total data to move, in bytes. It follows the partitions' current sizes.
	// +optional
	DataTotal int64 `json:"dataTotal"`
	// Number of partitions moved.
	// +optional
	PartitionsFinished int32 `json:"partitionsFinished"`
	// Number of partitions currently moving.
	// +optional
	PartitionsInProgress int32 `json:"partitionsInProgress"`
	// Total number of partitions to move.
	// +optional
	PartitionsTotal int32 `json:"partitionsTotal"`
	// Number of leaders moved.
	// +optional
	LeadersFinished int32 `json:"leadersFinished"`
	// Total number of leaders to move.
	// +optional
	LeadersTotal int32 `json:"leadersTotal"`
	// Rate at which the new replicas catch up, in bytes per second.
	// +optional
	Rate int64 `json:"rate"`
	// Estimated seconds remaining at the current rate. Absent if unknown.
	// +optional
	ETASeconds *int64 `json:"etaSeconds,omitempty"`
	// When the operation last made progress.
	// +optional
	LastAdvance *metav1.Time `json:"lastAdvance,omitempty"`
}

// OperationThrottle is the replication throttle currently set in Kafka.
type OperationThrottle struct {
	// Limit per broker, in bytes per second, not counting the moving partitions' own traffic.
	Rate int64 `json:"rate"`
	// Number of throttled topics.
	// +optional
	Topics int32 `json:"topics"`
}

// OperationLeftovers is what an operation still has to clean up.
type OperationLeftovers struct {
	// Number of partitions that Kafka is still reassigning.
	// +optional
	Reassignments int32 `json:"reassignments"`
	// Number of throttle properties still set in Kafka.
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

// OperationAttempt is a finished attempt.
type OperationAttempt struct {
	// Attempt number, starting at 1.
	Attempt int32 `json:"attempt"`
	// ID of the Cruise Control task.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	UserTaskID string `json:"userTaskID,omitempty"`
	// When the attempt started.
	// +optional
	Start *metav1.Time `json:"start,omitempty"`
	// When the attempt ended.
	// +optional
	End *metav1.Time `json:"end,omitempty"`
	// Result: Completed, NothingToDo, Incomplete, Stopped, Failed, TaskLost or
	// Restarted.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Outcome string `json:"outcome,omitempty"`
	// Category of the failure.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ErrorClass string `json:"errorClass,omitempty"`
	// Error message from Cruise Control.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}
