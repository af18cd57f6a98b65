package decision

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/internal/plan"
	"koperator.dev/koperator/cruisecontrol/internal/rebalancer"
	"koperator.dev/koperator/cruisecontrol/internal/traffic"
	"koperator.dev/koperator/cruisecontrol/operation/internal/throttle"
	"koperator.dev/koperator/internal/ccclient"
	"koperator.dev/koperator/internal/disruptionlock"
	"koperator.dev/koperator/internal/kafka"
)

// Needs says what the controller must read before a decision.
type Needs struct {
	Kafka bool
	// Grant asks who holds the cluster's Lease.
	Grant bool
	// LogDirs names the brokers whose log directories to read. AllLogDirs asks every broker.
	LogDirs    []int32
	AllLogDirs bool
	// Copies adds the brokers that send or receive a copy. LogDirs then omit fenced brokers, and may be from an earlier pass.
	Copies bool
	// SpareRate asks the controller to watch for replicas that fall behind.
	SpareRate bool
	// Throttles that are set in Kafka.
	Throttles bool
	// CruiseControl asks for its state, no older than MaxAge, and the status of Task.
	CruiseControl bool
	MaxAge        time.Duration
	Task          ccclient.TaskID
}

// Facts are the input of one pass over one operation.
type Facts struct {
	Now time.Time
	// Operation carries the most recently decided status.
	Operation *v1beta1.CruiseControlOperation
	// Record is the state persisted outside the status; nil if there is none.
	Record  *Record
	Cluster Cluster
	// Windows are when an attempt may begin; without any, it may begin at any time.
	Windows []v1beta1.Window
	// Ahead is the operation at the head of the queue; empty if this one may proceed.
	Ahead string
	// Queue lists the cluster's runnable operations, which must not be modified.
	Queue []*v1beta1.CruiseControlOperation
	// Emptied lists the brokers that other operations keep empty.
	Emptied []int32
	// Spared lists the brokers that are down and keep their replicas, because a volume is full or a user cancelled their FixOfflineReplicas.
	Spared []int32
	// Seen is Cruise Control's reported state.
	Seen ccclient.Snapshot
	// Kafka is nil if it was not queried, or if the query failed with KafkaError.
	Kafka      *kafka.Cluster
	KafkaError error
	// Traffic is empty until the built-in engine has measured it.
	Traffic traffic.Rates
	// WithoutCPU lists the brokers whose CPU use the operation's goals need, and that the built-in reporter could not measure.
	WithoutCPU []int32
	// Away says since when each of the spec's brokers has been down.
	Away map[int32]time.Time
	// Recovering lists the brokers that are recovering their logs.
	Recovering []int32
	// LogDirs of the brokers whose volumes matter.
	LogDirs      map[int32][]kafka.LogDir
	LogDirsError error
	// Copies is what the log sizes have shown during this attempt; zero if this pass does not have them.
	Copies throttle.Progress
	// SpareRate limits the copies since other replicas have fallen behind; 0 if none has.
	SpareRate int64
	// RecentAllowance is the most traffic that the throttle has lately had to allow for.
	RecentAllowance throttle.Allowance
	// Throttles are the throttles set in Kafka; nil if they were not read.
	Throttles *throttle.Config
	// ThrottlesError says why they could not be read, although Kafka has described the cluster.
	ThrottlesError error
	// ChangedAt is when the cluster was last seen to change.
	ChangedAt time.Time
	// HoldsLease means that the operation holds the cluster's disruption Lease, and Released that it certainly does not.
	HoldsLease, Released bool
	// LeaseHolder is whoever else holds the Lease, in phases that need to know it.
	LeaseHolder disruptionlock.Grant
	// Answer is the result of the previous action; nil at first.
	Answer *Answer
}

// Cluster is the part of the KafkaCluster that operations depend on.
type Cluster struct {
	// Problem says why no operation can run; empty if one can. Gone means that there is nothing to clean up either.
	Problem string
	Gone    bool
	// Resource is nil if the cluster is gone. It must not be modified.
	Resource *v1beta1.KafkaCluster
	// Engine is the one that the spec asks for; empty if the cluster is gone.
	Engine v1beta1.Engine
	// Volumes are those of the spec.
	Volumes rebalancer.Volumes
	// DiskThreshold is how full Cruise Control's proposals may make a broker.
	DiskThreshold float64
	// Ending means that the KafkaCluster is being deleted, and its nodes are stopping.
	Ending bool
	// Removed means that Cruise Control is no longer in the spec, and only Kafka can be asked.
	Removed bool
	// External means that Koperator does not run Cruise Control.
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
	// KeepsReplicas means that self-healing is off, so a failed broker's replicas move only on a user's request.
	KeepsReplicas bool
	// SharesRacks means that the operation changes a replication factor, and its goals allow several replicas in one rack.
	SharesRacks bool
	// Stops are the requests to take nodes out of service. YieldsTo lists the brokers whose stop has begun, or waits for a reassignment.
	Stops    map[int32]*v1beta1.StopRequest
	YieldsTo []int32
	// Healthy lists the nodes that broker-manager reports as healthy, and Unhealthy those for which it reports a problem.
	Healthy, Unhealthy []int32
	// LeavingVolumes are the draining volumes.
	LeavingVolumes []plan.LeavingVolume
	// Grows means that a volume is expanding or about to be mounted, which adds capacity.
	Grows bool
	// Refusal says why Cruise Control cannot run this operation; empty if it can.
	Refusal string
	// Outdated says why Cruise Control has to restart before it plans; empty if it does not.
	Outdated string
}

// DefaultEngine applies where none is named, as in the statuses and records of v0.3.0 or earlier, which had only one.
const DefaultEngine = v1beta1.EngineCruiseControl

// NextEngine returns the engine for a new attempt. Cruise Control would take a stopped broker for dead and move its replicas too, so the
// built-in engine recovers beside one.
func (f *Facts) NextEngine() v1beta1.Engine {
	if f.RecoversBesideStop() && rebalancer.Check(f.Spec()) == nil {
		return v1beta1.EngineBuiltIn
	}
	return cmp.Or(f.Cluster.Engine, DefaultEngine)
}

// RecoversBesideStop reports whether the operation recreates lost replicas while another broker is stopped. It does not wait for that one,
// because the partitions that are on both may be unwritable.
func (f *Facts) RecoversBesideStop() bool {
	removesDead := f.Spec().Type == v1beta1.RemoveBrokers && !slices.ContainsFunc(f.Spec().Brokers, func(id int32) bool { return !slices.Contains(f.Cluster.Unhealthy, id) })
	isRecovery := f.Spec().Type == v1beta1.FixOfflineReplicas || removesDead
	return isRecovery && slices.ContainsFunc(f.Cluster.YieldsTo, f.IsExpected)
}

func (f *Facts) Spec() *v1beta1.CruiseControlOperationSpec { return &f.Operation.Spec }

// IsCancelled reports whether a user has cancelled or deleted the operation.
func (f *Facts) IsCancelled() bool { return f.Spec().Cancel || !f.Operation.DeletionTimestamp.IsZero() }

// HasFinalizer reports whether the operation is protected from deletion.
func (f *Facts) HasFinalizer() bool {
	return slices.Contains(f.Operation.Finalizers, v1beta1.FinalizerOperation)
}

// defaultRate leaves clients most of a small cloud disk's bandwidth.
const defaultRate = 50 << 20

// Rate returns the lower of the operation's throttle and SpareRate, or 0 if there is neither.
func (f *Facts) Rate() int64 {
	limit := f.limit()
	if limit > 0 && f.SpareRate > 0 {
		return min(limit, f.SpareRate)
	}
	return max(limit, f.SpareRate)
}

// limit has a default for the copies that nobody has asked for. Unlike the user's throttle, that does not wait for another client's.
func (f *Facts) limit() int64 {
	if throttle := f.Spec().ReplicationThrottle; throttle != nil {
		return throttle.Value()
	}
	isAutomatic := f.Operation.Labels[v1beta1.LabelOrigin] != ""
	if isAutomatic && f.MovesData() && f.Operation.Status.Engine == v1beta1.EngineBuiltIn {
		return defaultRate
	}
	return 0
}

// MovesData is false for a demotion, which has to work while a broker is too slow to report its log directories.
func (f *Facts) MovesData() bool { return f.Spec().Type != v1beta1.DemoteBrokers }

// IsForVolumes reports whether the operation moves replicas only within their brokers.
func (f *Facts) IsForVolumes() bool {
	return f.Spec().Type == v1beta1.RebalanceDisks || f.Spec().Type == v1beta1.RemoveDisks
}

// VolumeBrokers returns the brokers in spec.volumes, sorted.
func (f *Facts) VolumeBrokers() (brokers []int32) {
	for _, volumes := range f.Spec().Volumes {
		brokers = append(brokers, volumes.Broker)
	}
	slices.Sort(brokers)
	return brokers
}

// Removes reports whether the operation drains a broker.
func (f *Facts) Removes(id int32) bool {
	return f.Spec().Type == v1beta1.RemoveBrokers && slices.Contains(f.Spec().Brokers, id)
}

// IsDown reports whether a broker is fenced or unknown to Kafka.
func (f *Facts) IsDown(id int32) bool { return !f.Kafka.Serves(id) }

// IsExpected reports whether a broker stays in the cluster, and may return if it is down.
func (f *Facts) IsExpected(id int32) bool {
	if !slices.Contains(f.Cluster.Destinations, id) || f.Removes(id) {
		return false
	}
	if f.Cluster.Stops[id] != nil {
		return true
	}
	since, away := f.Away[id]
	keepsReplicas := f.Cluster.KeepsReplicas || slices.Contains(f.Spared, id)
	isReturning := f.Now.Sub(since) < f.Cluster.Patience || slices.Contains(f.Recovering, id)
	return !away || isReturning || keepsReplicas && f.Spec().Type != v1beta1.FixOfflineReplicas
}

// YieldsTo reports whether a broker is stopped, and keeps its replicas.
func (f *Facts) YieldsTo(id int32) bool {
	return slices.Contains(f.Cluster.YieldsTo, id) && f.IsExpected(id)
}

// StoppedBroker names a stopped broker whose replicas must stay where they are. It is empty if there is none.
func (f *Facts) StoppedBroker() string {
	for _, id := range f.Cluster.YieldsTo {
		if f.IsExpected(id) && f.HasReplicas(id) {
			return fmt.Sprintf("broker %d, which is stopped by %s", id, f.Cluster.Stops[id].By)
		}
	}
	return ""
}

// HasReplicas reports whether a broker may hold replicas. A new broker that has never started holds none.
func (f *Facts) HasReplicas(id int32) bool {
	return f.Kafka == nil || f.Partition(func(p *kafka.Partition) bool { return slices.Contains(p.Replicas, id) }) != nil
}

// Partition returns the first matching partition; nil if there is none, or if Kafka was not queried.
func (f *Facts) Partition(is func(*kafka.Partition) bool) *kafka.Partition {
	if f.Kafka == nil {
		return nil
	}
	for i := range f.Kafka.Partitions {
		if p := &f.Kafka.Partitions[i]; is(p) {
			return p
		}
	}
	return nil
}

// PartitionNamed returns nil if its topic was deleted.
func (f *Facts) PartitionNamed(tp kafka.TopicPartition) *kafka.Partition {
	return rebalancer.FindPartition(f.Kafka, tp)
}

// NameOf returns a partition's topic and number.
func NameOf(p *kafka.Partition) kafka.TopicPartition {
	return kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}
}

// NamedTopics returns a matcher for spec.topics.names.
func (f *Facts) NamedTopics() func(topic string) bool {
	return regexp.MustCompile("^(?:" + TopicPattern(f.Spec().Topics.Names) + ")$").MatchString
}

// TopicPattern converts topic names with * wildcards to a regular expression. Internal topics match only names that start with __, so
// that lowering the replication factor of * leaves __transaction_state alone. Go and Java quote all valid characters alike.
func TopicPattern(names []string) string {
	patterns := make([]string, len(names))
	for i, name := range names {
		switch {
		case strings.HasPrefix(name, "*"):
			patterns[i] = `(?:_?|_?[^_].*)` + anyCharacters(name[1:])
		case strings.HasPrefix(name, "_*"):
			patterns[i] = `_(?:[^_].*)?` + anyCharacters(name[2:])
		default:
			patterns[i] = anyCharacters(name)
		}
	}
	return strings.Join(patterns, "|")
}

func anyCharacters(name string) string { return strings.ReplaceAll(regexp.QuoteMeta(name), `\*`, ".*") }
