// Package machine decides what is done next with a CruiseControlOperation. It is a function of facts: it reads nothing, writes
// nothing and has no clock. The package operation carries out each action, adds the answer to the facts, and asks again until
// there is nothing left to do.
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
	"koperator.dev/koperator/cruisecontrol/rebalancer"
	"koperator.dev/koperator/internal/grant"
	"koperator.dev/koperator/internal/kafka"
)

// Facts are what is known in one pass over one operation.
type Facts struct {
	Now time.Time
	// Operation, with its status as it was decided last.
	Operation *v1beta1.CruiseControlOperation
	// Record is what is kept of the operation beside its status; nil if nothing is.
	Record  *Record
	Cluster Cluster
	// Windows are when an attempt may begin; none if it may at any time.
	Windows []v1beta1.Window
	// Ahead is the operation that goes first; empty if this one may go on.
	Ahead string
	// Emptied are the brokers of the spec that other operations keep empty.
	Emptied []int32
	// Spared are the brokers that are down and keep their replicas, because a person has cancelled their repair.
	Spared []int32
	// Seen is what Cruise Control says.
	Seen Seen
	// Kafka is nil if nobody asked, or if it could not answer; KafkaError says why.
	Kafka      *kafka.Cluster
	KafkaError error
	// Away are the brokers of the spec that are down, and since when.
	Away map[int32]time.Time
	// LogDirs of the brokers whose volumes matter.
	LogDirs      map[int32][]kafka.LogDir
	LogDirsError error
	// Throttles are the throttles that are set in Kafka; nil if nobody looked.
	Throttles *Throttles
	// ThrottlesError says why they could not be read, although Kafka has described the cluster.
	ThrottlesError error
	// ChangedAt is when the cluster was last seen to change.
	ChangedAt time.Time
	// Granted says that the operation has the grant of the cluster; Released that it certainly does not.
	Granted, Released bool
	// Disturbed is who has the grant instead, if that matters now.
	Disturbed grant.Grant
	// Answer is that of the action that was just carried out; nil at first.
	Answer *Answer
}

// Cluster is what matters of the KafkaCluster.
type Cluster struct {
	// Problem says why no operation can be worked on; empty if one can. Gone: there is nothing to clean either.
	Problem string
	Gone    bool
	// Engine is the one that the spec asks for; empty if there is none.
	Engine v1beta1.Engine
	// Volumes are those of the spec. Only the built-in engine needs them.
	Volumes rebalancer.Volumes
	// Ending: it is being deleted, and its nodes stop.
	Ending bool
	// Removed: Cruise Control is no longer in the spec, and only Kafka can be asked.
	Removed bool
	// External: Koperator does not run Cruise Control.
	External bool
	// Former says what to wait for if the spec has replaced the Cruise Control that got the attempt: that one goes on with it.
	Former string
	// Instance is the process of Cruise Control, the oldest of several; empty while there is none.
	Instance string
	// InstanceSince is when that process started; zero if nobody knows.
	InstanceSince time.Time
	// Destinations are the brokers of the spec that stay.
	Destinations []int32
	// Patience is how long a broker may be down before others get its replicas.
	Patience time.Duration
	// KeepsReplicas: however long it is down, they get them only if a person asks for that.
	KeepsReplicas bool
	// SharesRacks: the operation changes a replication factor, and its goals allow several replicas in one rack.
	SharesRacks bool
	// Healthy are the nodes with which broker-manager has found nothing wrong.
	Healthy []int32
	// LeavingVolumes are volumes that are being emptied.
	LeavingVolumes []Volume
	// Grows: a volume is growing or about to be mounted, and Cruise Control will have more room to plan with.
	Grows bool
	// Outdated says why Cruise Control has to restart before it plans; empty if it does not.
	Outdated string
}

// Seen is what Cruise Control said, and when it was asked.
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

// Throttles are the dynamic properties of throttled replication that are set in Kafka.
type Throttles struct {
	// Cluster are those of all brokers.
	Cluster map[string]string
	Topics  map[string]map[string]string
}

// Record is what has to be known of an operation even if its status is lost. It is written before it takes effect.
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
	// MovesLost: somebody has deleted the record or a part of it, and Moves is empty until Cruise Control has told a plan again.
	MovesLost bool `json:"movesLost,omitempty"`
	// ApprovedAs is the proposal that a person approved, ApprovedMoves how many partitions that one brings to other brokers, and Drift by
	// how many percent, at most, the plan differs from it.
	ApprovedAs    string  `json:"approvedAs,omitempty"`
	ApprovedMoves int     `json:"approvedMoves,omitempty"`
	Drift         float64 `json:"drift,omitempty"`
	// DataMB is how much the plan moves, and ApprovedDataMB how much the approved proposal does. Both are rounded up, so that 0
	// means a record of an earlier version.
	DataMB         int64 `json:"dataMB,omitempty"`
	ApprovedDataMB int64 `json:"approvedDataMB,omitempty"`
	// Excess is what Cruise Control does beyond what was approved: it has to be stopped.
	Excess string `json:"excess,omitempty"`
	// Brokers and Concurrency are what the requests of the attempt say. Cruise Control answers a request for a task only if it is the
	// same to the letter.
	Brokers
	Concurrency *v1beta1.OperationConcurrency `json:"concurrency,omitempty"`
	// Adjusted is the concurrency that Cruise Control was told since; nil if none, and empty if it may have been told any.
	Adjusted *v1beta1.OperationConcurrency `json:"adjusted,omitempty"`
	// Throttle is what may be set for the operation in Kafka.
	Throttle *Throttle `json:"throttle,omitempty"`
	// Finished is how the operation ended, and Message what its status said.
	Finished v1beta1.OperationPhase `json:"finished,omitempty"`
	Message  string                 `json:"message,omitempty"`
}

// RecordName is the name of the ConfigMap with the record of an operation.
func RecordName(uid types.UID) string { return "cco-" + string(uid) }

// Move is a partition that gets other replicas.
type Move = rebalancer.Move

// Step is what is done next.
type Step struct {
	// Status is that of the operation from now on.
	Status v1beta1.CruiseControlOperationStatus
	// Action is what is to be done; nil if there is nothing now. Its answer is the next fact.
	Action Action
	// Durable: Status has to be written before the action is carried out.
	Durable bool
	// After is when the operation should be looked at again; zero if an event will say so.
	After time.Duration
	// Throttled: Kafka was seen to have the throttle that is wanted, or none if none is.
	Throttled bool
}

// Action is something to be done.
type Action interface{ isAction() }

// Answer is what came of an action. Err is what Cruise Control or Kafka said against it.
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
	// KeepRecord keeps what must not get lost.
	KeepRecord struct{ Record Record }
	// Protect keeps the operation from being deleted while something of it may be in progress; Unprotect ends that.
	Protect   struct{}
	Unprotect struct{}
	// TakeGrant takes the grant of the cluster, ReleaseGrant gives it back.
	TakeGrant    struct{ What string }
	ReleaseGrant struct{}
	// Plan has a plan made, or asks how far the task is that makes it.
	Plan struct {
		Request Request
		Token   string
		Task    client.TaskID
	}
	// Submit has a plan made and executed.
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
	// Stop has the present execution stopped.
	Stop struct{ Token string }
	// Admin changes what Cruise Control has in memory: the concurrency of the present execution, or the brokers that it
	// remembers as removed or demoted.
	Admin struct {
		client.AdminParameters
		Token string
	}
	// SetThrottle sets a throttle, RemoveThrottle removes what is left of one.
	SetThrottle    struct{ Throttle Throttle }
	RemoveThrottle struct {
		Rates  []string
		Topics map[string][]string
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
	// IncludeRemoved lets brokers that were removed lately get some.
	IncludeRemoved bool `json:"includeRemoved,omitempty"`
	// SharesRacks lets a partition that gets more replicas have several in one rack.
	SharesRacks bool `json:"sharesRacks,omitempty"`
}

func (b Brokers) equal(other Brokers) bool {
	return slices.Equal(b.Gone, other.Gone) && slices.Equal(b.Destinations, other.Destinations) &&
		b.IncludeRemoved == other.IncludeRemoved && b.SharesRacks == other.SharesRacks
}

// Tokens are the reasons of requests, by which Cruise Control's tasks are found again. Each begins with the operation's UID, so
// that all of its attempts are found even if nothing else is known of them. The last letter keeps attempt 1 from being found in
// attempt 10, and an execution from being taken for a dry run of its plan.

func prefixOf(uid types.UID) string { return "cco-" + string(uid) + "-" }

func executionToken(uid types.UID, attempt int32) string {
	return fmt.Sprintf("%s%d-x", prefixOf(uid), attempt)
}

func planToken(uid types.UID, attempt, plan int32) string {
	return fmt.Sprintf("%s%d-%dd", prefixOf(uid), attempt, plan)
}

// stopToken, forgetToken and paceToken are for requests that make no task that anybody looks for.
func stopToken(uid types.UID, attempt int32) string {
	return fmt.Sprintf("%s%d-s", prefixOf(uid), attempt)
}

func forgetToken(uid types.UID, attempt int32) string {
	return fmt.Sprintf("%s%d-f", prefixOf(uid), attempt)
}

func paceToken(uid types.UID, attempt int32, c client.Concurrency) string {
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
