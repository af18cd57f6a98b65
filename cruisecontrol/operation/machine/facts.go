// Package machine is the pure state machine of a CruiseControlOperation. Next runs the current phase's handler and returns the new status and
// at most one action. Package operation performs the action, adds the result to the facts and calls Next again. An attempt queues, proposes,
// awaits approval, takes the grant (the cluster's disruption Lease), executes, cleans up and verifies the result in Kafka.
package machine

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/cruisecontrol/internal/progress"
	"koperator.dev/koperator/cruisecontrol/internal/throttle"
	"koperator.dev/koperator/cruisecontrol/rebalancer"
	"koperator.dev/koperator/internal/grant"
	"koperator.dev/koperator/internal/kafka"
)

// Facts are the input of one pass over one operation.
type Facts struct {
	Now time.Time
	// Operation carries the most recently decided status.
	Operation *v1beta1.CruiseControlOperation
	// Record is the state persisted outside the status; nil if there is none.
	Record  *Record
	Cluster Cluster
	// Windows are when an attempt may begin; none if it may at any time.
	Windows []v1beta1.Window
	// Ahead is the operation at the head of the queue; empty if this one may proceed.
	Ahead string
	// Queue are the cluster's runnable operations, which must not be modified.
	Queue []*v1beta1.CruiseControlOperation
	// Emptied are the brokers of the spec that other operations keep empty.
	Emptied []int32
	// Spared are the brokers that are down and keep their replicas, because a volume is full or a user cancelled their FixOfflineReplicas.
	Spared []int32
	// Seen is Cruise Control's reported state.
	Seen Seen
	// Kafka is nil if it was not queried, or if the query failed with KafkaError.
	Kafka      *kafka.Cluster
	KafkaError error
	// Away are the brokers of the spec that are down, and since when.
	Away map[int32]time.Time
	// Recovering are those of them that are recovering their logs.
	Recovering []int32
	// LogDirs of the brokers whose volumes matter.
	LogDirs      map[int32][]kafka.LogDir
	LogDirsError error
	// Copies is what the log sizes have shown during this attempt; zero if this pass does not have them.
	Copies progress.Reading
	// Throttles are the throttles set in Kafka; nil if they were not read.
	Throttles *Throttles
	// ThrottlesError says why they could not be read, although Kafka has described the cluster.
	ThrottlesError error
	// ChangedAt is when the cluster was last seen to change.
	ChangedAt time.Time
	// Granted says that the operation has the grant of the cluster; Released that it certainly does not.
	Granted, Released bool
	// Disturbed is the grant's other holder, in phases that need to know it.
	Disturbed grant.Grant
	// Answer is the result of the previous action; nil at first.
	Answer *Answer
}

// Cluster is the part of the KafkaCluster that operations depend on.
type Cluster struct {
	// Problem says why no operation can run; empty if one can. Gone means that there is nothing to clean up either.
	Problem string
	Gone    bool
	// Engine is the one that the spec asks for; empty if there is none.
	Engine v1beta1.Engine
	// Volumes are those of the spec. Only the built-in engine needs them.
	Volumes rebalancer.Volumes
	// Ending: the KafkaCluster is being deleted, and its nodes are stopping.
	Ending bool
	// Removed: Cruise Control is no longer in the spec, and only Kafka can be asked.
	Removed bool
	// External: Koperator does not run Cruise Control.
	External bool
	// Former says what to wait for if the spec has replaced the Cruise Control that received the attempt and may still execute it.
	Former string
	// Instance identifies the oldest Cruise Control process; empty while there is none.
	Instance string
	// InstanceSince is when that process started; zero if unknown.
	InstanceSince time.Time
	// Destinations are the brokers of the spec that stay.
	Destinations []int32
	// Patience is how long a broker may be down before it is treated as failed.
	Patience time.Duration
	// KeepsReplicas: self-healing is off, so a failed broker's replicas move only on a user's request.
	KeepsReplicas bool
	// SharesRacks: the operation changes a replication factor, and its goals allow several replicas in one rack.
	SharesRacks bool
	// Healthy are the nodes that broker-manager reports as healthy.
	Healthy []int32
	// LeavingVolumes are the draining volumes.
	LeavingVolumes []Volume
	// Grows: a volume is expanding or about to be mounted, which adds capacity.
	Grows bool
	// Outdated says why Cruise Control has to restart before it plans; empty if it does not.
	Outdated string
}

// Seen is Cruise Control's reported state, and the time of the query.
type Seen struct {
	At       time.Time
	Instance string
	Executor *client.ExecutorState
	Monitor  *client.MonitorState
	// Asked is the task that was asked for. Task is nil if Cruise Control does not know it, or if its list is not Complete.
	Asked    client.TaskID
	Task     *client.UserTask
	Complete bool
	Err      error
}

// Throttles are the replication throttles in Kafka's dynamic configuration.
type Throttles struct {
	// Cluster holds the cluster-wide broker defaults.
	Cluster map[string]string
	Topics  map[string]map[string]string
}

// Record is the state that must survive the loss of an operation's status. It is written ahead of the actions that it describes.
type Record struct {
	// Engine made the plan. It is empty for Cruise Control.
	Engine v1beta1.Engine `json:"engine,omitempty"`
	// MovedBefore is how many bytes earlier attempts of the built-in engine have moved. They count against maxDataToMove.
	MovedBefore int64 `json:"movedBefore,omitempty"`
	// Attempt is the number of the last attempt. No number is used twice.
	Attempt  int32 `json:"attempt"`
	Retries  int32 `json:"retries,omitempty"`
	Restarts int32 `json:"restarts,omitempty"`
	// Hash and Moves are the plan of that attempt.
	Hash  string `json:"hash,omitempty"`
	Moves []Move `json:"-"`
	// MovesLost: the record or a part of it was deleted, and Moves is empty until Cruise Control returns a plan again.
	MovesLost bool `json:"movesLost,omitempty"`
	// ApprovedAs is the hash of the approved proposal, and ApprovedMoves the number of partitions that it moves between brokers. Drift is
	// an upper bound, in percent, on how much the plan differs from it.
	ApprovedAs    string  `json:"approvedAs,omitempty"`
	ApprovedMoves int     `json:"approvedMoves,omitempty"`
	Drift         float64 `json:"drift,omitempty"`
	// DataMB is how much the plan moves, and ApprovedDataMB how much the approved proposal does. Both are rounded up, so that 0
	// means a record of an earlier version.
	DataMB         int64 `json:"dataMB,omitempty"`
	ApprovedDataMB int64 `json:"approvedDataMB,omitempty"`
	// Excess is what Cruise Control does beyond what was approved: it has to be stopped.
	Excess string `json:"excess,omitempty"`
	// Brokers and Concurrency are the attempt's request parameters. Cruise Control returns a task's result only for an identical request.
	Brokers
	Concurrency *v1beta1.OperationConcurrency `json:"concurrency,omitempty"`
	// Adjusted is the concurrency sent to Cruise Control since then; nil if none was sent, and empty if the value is unknown.
	Adjusted *v1beta1.OperationConcurrency `json:"adjusted,omitempty"`
	// Throttle is what may be set for the operation in Kafka.
	Throttle *Throttle `json:"throttle,omitempty"`
	// Finished is how the operation ended, and Message what its status said.
	Finished v1beta1.OperationPhase `json:"finished,omitempty"`
	Message  string                 `json:"message,omitempty"`
}

// RecordName is the name of the ConfigMap with the record of an operation.
func RecordName(uid types.UID) string { return "cco-" + string(uid) }

// Move is the reassignment of one partition.
type Move = rebalancer.Move

// Step is what is done next.
type Step struct {
	// Status is the operation's new status.
	Status v1beta1.CruiseControlOperationStatus
	// Action is the next side effect, or nil. Its result becomes Facts.Answer.
	Action Action
	// Durable: Status has to be written before the action is carried out.
	Durable bool
	// After is the requeue delay; zero to wait for a watch event.
	After time.Duration
	// Throttled: Kafka's throttle was seen to match the spec.
	Throttled bool
}

// Action is a side effect for the controller to perform.
type Action interface{ isAction() }

// Answer is the result of an action. Err is the error from Cruise Control or Kafka.
type Answer struct {
	To  Action
	Err error
	// Plan is the answer to Plan, Submit and Fetch.
	Plan client.Answer[client.Plan]
	// Tasks is the answer to Find.
	Tasks client.UserTasks
	// Grant is the answer to TakeGrant.
	Grant grant.Grant
	// LogDirs is the answer to ReadLogDirs.
	LogDirs map[int32][]kafka.LogDir
}

// The actions.
type (
	// KeepRecord persists the record.
	KeepRecord struct{ Record Record }
	// Protect adds the operation's finalizer, and Unprotect removes it.
	Protect   struct{}
	Unprotect struct{}
	// TakeGrant acquires the cluster's grant, and ReleaseGrant releases it.
	TakeGrant    struct{ What string }
	ReleaseGrant struct{}
	// Plan starts a dry run, or polls its task.
	Plan struct {
		Request Request
		Token   string
		Task    client.TaskID
	}
	// Submit asks Cruise Control to compute and execute a plan.
	Submit struct {
		Request Request
		Token   string
	}
	// Fetch asks for the plan of a task that was submitted, or for what went wrong.
	Fetch struct {
		Request Request
		Token   string
		Task    client.TaskID
	}
	// Find lists the tasks of the operation's endpoint.
	Find struct{ Type v1beta1.OperationType }
	// Stop stops the current execution.
	Stop struct{ Token string }
	// Admin changes Cruise Control's in-memory state: the current execution's concurrency, or the recently removed or demoted brokers.
	Admin struct {
		client.AdminParameters
		Token string
	}
	// SetThrottle sets a throttle, RemoveThrottle removes what is left of one.
	SetThrottle struct {
		Throttle Throttle
		Change   throttle.Change
	}
	RemoveThrottle struct {
		Rates  []string
		Topics map[string][]string
		Change throttle.Change
	}
	// CancelReassignments cancels the reassignments of just these partitions.
	CancelReassignments struct{ Partitions []kafka.TopicPartition }
	// ReadLogDirs asks these brokers about their volumes.
	ReadLogDirs struct{ Brokers []int32 }
	// Send sends a batch of the built-in engine to Kafka.
	Send struct{ Batch rebalancer.Batch }
)

func (KeepRecord) isAction()          {}
func (Protect) isAction()             {}
func (Unprotect) isAction()           {}
func (TakeGrant) isAction()           {}
func (ReleaseGrant) isAction()        {}
func (Plan) isAction()                {}
func (Submit) isAction()              {}
func (Fetch) isAction()               {}
func (Find) isAction()                {}
func (Stop) isAction()                {}
func (Admin) isAction()               {}
func (SetThrottle) isAction()         {}
func (RemoveThrottle) isAction()      {}
func (CancelReassignments) isAction() {}
func (ReadLogDirs) isAction()         {}
func (Send) isAction()                {}

// Request is what Cruise Control is asked to plan.
type Request struct {
	Spec *v1beta1.CruiseControlOperationSpec
	Brokers
	Concurrency *v1beta1.OperationConcurrency
}

// Brokers is what a request says about brokers beyond the spec.
type Brokers struct {
	// Gone are brokers of the spec that need no removal any more. Cruise Control refuses a request that names one.
	Gone []int32 `json:"gone,omitempty"`
	// Destinations may get replicas; nil leaves it to Cruise Control.
	Destinations []int32 `json:"destinations,omitempty"`
	// IncludeRemoved lets recently removed brokers receive replicas.
	IncludeRemoved bool `json:"includeRemoved,omitempty"`
	// SharesRacks lets a partition that gets more replicas have several in one rack.
	SharesRacks bool `json:"sharesRacks,omitempty"`
}

func (b Brokers) equal(other Brokers) bool {
	return slices.Equal(b.Gone, other.Gone) && slices.Equal(b.Destinations, other.Destinations) &&
		b.IncludeRemoved == other.IncludeRemoved && b.SharesRacks == other.SharesRacks
}

// A token is a request's reason parameter, and identifies its task in Cruise Control. It starts with the operation's UID, so that all
// attempts can be found without other state. The final letter keeps attempt 1 from matching attempt 10, and an execution from matching
// its dry run.

func prefixOf(uid types.UID) string { return "cco-" + string(uid) + "-" }

func executionToken(uid types.UID, attempt int32) string {
	return fmt.Sprintf("%s%d-x", prefixOf(uid), attempt)
}

func planToken(uid types.UID, attempt, plan int32) string {
	return fmt.Sprintf("%s%d-%dd", prefixOf(uid), attempt, plan)
}

// stopToken, forgetToken and concurrencyToken are for requests whose tasks are never looked up.
func stopToken(uid types.UID, attempt int32) string {
	return fmt.Sprintf("%s%d-s", prefixOf(uid), attempt)
}

func forgetToken(uid types.UID, attempt int32) string {
	return fmt.Sprintf("%s%d-f", prefixOf(uid), attempt)
}

func concurrencyToken(uid types.UID, attempt int32, c client.Concurrency) string {
	return fmt.Sprintf("%s%d-%d-%d-%d-%d-%dc", prefixOf(uid), attempt, c.PerBroker, c.Cluster, c.IntraBroker, c.Leaders, c.LeadersPerBroker)
}

// attemptOf is the attempt of an execution of this operation, or 0.
func attemptOf(uid types.UID, token string) int32 {
	number, ok := strings.CutPrefix(token, prefixOf(uid))
	if !ok {
		return 0
	}
	if number, ok = strings.CutSuffix(number, "-x"); !ok {
		return 0
	}
	attempt, err := strconv.ParseInt(number, 10, 32)
	if err != nil {
		return 0
	}
	return int32(attempt)
}

// tokenOf is the token of what is being executed: Cruise Control adds client and date to the reason of the request.
func tokenOf(e *client.ExecutorState) string {
	if e == nil {
		return ""
	}
	token, _, _ := strings.Cut(e.TriggeredTaskReason, " ")
	return token
}
