// Package machine is the released interface to the state machine of a CruiseControlOperation.
//
// Deprecated: use package operation, which runs the state machine. This package only forwards to cruisecontrol/internal.
package machine

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/cruisecontrol/internal/decision"
	"koperator.dev/koperator/cruisecontrol/internal/engine"
	"koperator.dev/koperator/cruisecontrol/internal/engine/remote"
	"koperator.dev/koperator/cruisecontrol/internal/queue"
	"koperator.dev/koperator/cruisecontrol/internal/throttle"
	"koperator.dev/koperator/internal/grant"
	"koperator.dev/koperator/internal/kafka"
)

const (
	LeaderRate, FollowerRate         = throttle.LeaderRate, throttle.FollowerRate
	LeaderReplicas, FollowerReplicas = throttle.LeaderReplicas, throttle.FollowerReplicas
	AllReplicas                      = throttle.AllReplicas
	SettleTime                       = remote.SettleTime
)

type (
	Cluster             = decision.Cluster
	Volume              = decision.Volume
	Seen                = decision.Seen
	Throttles           = decision.Throttles
	Throttle            = decision.Throttle
	Record              = decision.Record
	Brokers             = decision.Brokers
	Move                = decision.Move
	Needs               = decision.Needs
	Step                = decision.Step
	Answer              = decision.Answer
	Request             = decision.Request
	Action              = decision.Action
	KeepRecord          = decision.KeepRecord
	Protect             = decision.Protect
	Unprotect           = decision.Unprotect
	Plan                = decision.Plan
	Submit              = decision.Submit
	Fetch               = decision.Fetch
	Find                = decision.Find
	Stop                = decision.Stop
	Admin               = decision.Admin
	SetThrottle         = decision.SetThrottle
	RemoveThrottle      = decision.RemoveThrottle
	CancelReassignments = decision.CancelReassignments
	ReadLogDirs         = decision.ReadLogDirs
	Send                = decision.Send
	TakeGrant           = decision.AcquireLease
	ReleaseGrant        = decision.ReleaseLease
)

// Facts are the input of Next.
type Facts struct {
	Now               time.Time
	Operation         *v1beta1.CruiseControlOperation
	Record            *Record
	Cluster           Cluster
	Windows           []v1beta1.Window
	Ahead             string
	Emptied, Spared   []int32
	Seen              Seen
	Kafka             *kafka.Cluster
	KafkaError        error
	Away              map[int32]time.Time
	LogDirs           map[int32][]kafka.LogDir
	LogDirsError      error
	Throttles         *Throttles
	ThrottlesError    error
	ChangedAt         time.Time
	Granted, Released bool
	Disturbed         grant.Grant
	Answer            *Answer
}

// Next decides an operation's next step.
func Next(f Facts) Step {
	return engine.Next(decision.Facts{
		Now: f.Now, Operation: f.Operation, Record: f.Record, Cluster: f.Cluster, Windows: f.Windows, Ahead: f.Ahead, Emptied: f.Emptied, Spared: f.Spared,
		Seen: f.Seen, Kafka: f.Kafka, KafkaError: f.KafkaError, Away: f.Away, LogDirs: f.LogDirs, LogDirsError: f.LogDirsError, Throttles: f.Throttles,
		ThrottlesError: f.ThrottlesError, ChangedAt: f.ChangedAt, HoldsLease: f.Granted, Released: f.Released, LeaseHolder: f.Disturbed, Answer: f.Answer,
	})
}

func NeedsOf(op *v1beta1.CruiseControlOperation, record *Record, throttled bool) Needs {
	return engine.NeedsOf(&decision.Facts{Operation: op, Record: record}, throttled)
}

func Queue(all []v1beta1.CruiseControlOperation, leavingVolumes []Volume, now time.Time) []*v1beta1.CruiseControlOperation {
	return queue.Runnable(all, leavingVolumes, now)
}

func StepsAside(op *v1beta1.CruiseControlOperation, leavingVolumes []Volume, now time.Time) bool {
	return queue.StepsAside(op, leavingVolumes, now)
}

func RestoredRecord(status *v1beta1.CruiseControlOperationStatus, topics map[string]map[string]string) Record {
	return decision.RestoredRecord(status, topics)
}

func ConcurrencyOf(c *v1beta1.OperationConcurrency) client.Concurrency {
	return remote.ConcurrencyOf(c)
}

func IsCommitted(op *v1beta1.CruiseControlOperation) bool { return queue.IsCommitted(op) }
func LeavingVolumes(kc *v1beta1.KafkaCluster) []Volume    { return queue.LeavingVolumes(kc) }
func RecordName(uid types.UID) string                     { return decision.RecordName(uid) }
func TopicPattern(names []string) string                  { return decision.TopicPattern(names) }
