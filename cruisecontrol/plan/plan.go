// Package plan decides which CruiseControlOperations a KafkaCluster needs. It is pure: it gets the cluster, what Kafka reports
// and the operations that exist, and returns the operations to create, to withdraw and to delete, and why data is not yet
// where the spec wants it. It remembers nothing: the operations that exist say what was done for a broker or a volume.
//
// A broker or a volume that was removed from the spec is emptied until Kafka reports no replica on it. An operation that failed
// is not repeated, because it has retried already. A broker or a volume that was added is filled once.
package plan

import (
	"cmp"
	"slices"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// Facts are what is known in a pass. The operations must be read before Kafka is asked, so that Kafka's answer includes
// whatever they have moved.
type Facts struct {
	Cluster *v1beta1.KafkaCluster
	// Operations are those of the cluster, whoever created them.
	Operations []*v1beta1.CruiseControlOperation
	// Kafka is nil if Kafka was not asked in this pass, or did not answer.
	Kafka *kafka.Cluster
	// LogDirs are the log directories of the brokers that were asked and answered in this pass.
	LogDirs map[int32][]kafka.LogDir
	// OfflineSince is when Kafka began to report offline replicas on running brokers; zero if it reports none.
	OfflineSince time.Time
	// Away are the brokers of the spec that are away, and since when.
	Away map[int32]time.Time
	// HoldsData tells which brokers and volumes held data when Kafka was last asked: it need not be asked about them again.
	HoldsData map[string]bool
	Now       time.Time
}

// Plan is what to do, in this order.
type Plan struct {
	Create   []Creation
	Withdraw []Withdrawal
	// Delete are finished operations that nobody needs any more.
	Delete []*v1beta1.CruiseControlOperation
	// Waits say why data is not where the spec wants it, the most urgent reason first. It is empty if all data is in place.
	Waits []Wait
	// Again is when to plan again even if nothing changes; zero for never.
	Again time.Duration
	// HoldsData is what this pass has learnt, for the next Facts.
	HoldsData map[string]bool
}

// Creation is an operation to create.
type Creation struct {
	Operation *v1beta1.CruiseControlOperation
	Why       string
}

// Withdrawal is an operation that Koperator created and that is no longer needed.
type Withdrawal struct {
	Operation *v1beta1.CruiseControlOperation
	// Delete it, because it has not started. An operation that has started is cancelled instead.
	Delete bool
	Why    string
}

// Wait is a reason why some data is not where the spec wants it.
type Wait struct {
	// Code is the reason in one word.
	Code    string
	Message string
}

// Codes of a Wait, the most urgent first: the first nine need a person.
const (
	// CodeFailed: an operation failed for good, or a person cancelled it.
	CodeFailed = "OperationFailed"
	// CodeTooFewBrokers: brokers cannot be removed, because too few would stay for the replicas.
	CodeTooFewBrokers = "TooFewBrokers"
	// CodeStuck: a repair waits for a reassignment that Kafka cannot finish.
	CodeStuck = "ReassignmentStuck"
	// CodeNoLeader: a broker that leaves has the only copy of a partition, and does not serve it.
	CodeNoLeader = "NoLeader"
	// CodeTooLittleRoom: brokers cannot be removed, because the volumes that stay are too small for all replicas.
	CodeTooLittleRoom = "TooLittleRoom"
	// CodeAutomationOff: a person has to create the operation.
	CodeAutomationOff = "AutomationOff"
	// CodeApproval: a person has to approve a proposal.
	CodeApproval = "AwaitingApproval"
	// CodeEmptiedByHand: a person's operation has moved all data away from a broker that stays.
	CodeEmptiedByHand = "EmptiedByHand"
	// CodeKafkaUnreachable: Kafka does not say where the replicas are.
	CodeKafkaUnreachable = "KafkaUnreachable"
	// CodeNotRunning: a volume cannot be emptied while its broker is down.
	CodeNotRunning = "BrokerNotRunning"
	// CodeOffline: a volume has failed, and may come back.
	CodeOffline = "ReplicasOffline"
	// CodeMoving: an operation is taking care of it.
	CodeMoving = "Moving"
	// CodeWithdrawing: an operation that is no longer needed is being cancelled.
	CodeWithdrawing = "Withdrawing"
	// CodeArriving: more brokers are about to join, and one operation can fill all of them.
	CodeArriving = "BrokersArriving"
	// CodeVolumesDraining: new volumes are filled once the removed ones are empty.
	CodeVolumesDraining = "VolumesDraining"
)

var urgency = []string{
	CodeFailed, CodeTooFewBrokers, CodeTooLittleRoom, CodeStuck, CodeNoLeader, CodeAutomationOff, CodeApproval, CodeEmptiedByHand, CodeKafkaUnreachable,
	CodeNotRunning, CodeOffline, CodeMoving, CodeWithdrawing, CodeArriving, CodeVolumesDraining,
}

const (
	// patience is how long an operation waits for a broker that is starting, to serve it too.
	patience = 2 * time.Minute
	// history is how many finished operations are kept, besides those that are still needed.
	history = 10
)

// Of is the plan for these facts.
func Of(f Facts) Plan {
	p := newPlanner(f)
	if cluster.Engine(f.Cluster) == "" {
		p.withdrawAll()
		return p.plan
	}
	p.withdrawUnwanted()
	p.withdrawDisallowed()
	switch {
	case f.Kafka != nil:
		p.fixOfflineReplicas()
		p.reportStuck()
		p.removeBrokers()
		p.addBrokers()
		p.removeVolumes()
		p.fillVolumes()
		p.noteData()
		p.deleteOld()
	case p.questions().Kafka:
		p.wait(CodeKafkaUnreachable, "Kafka does not answer, and Koperator moves no data until it knows where the replicas are")
	default:
		p.deleteOld()
	}
	p.growInternalTopics()
	p.reportOwn()
	slices.SortStableFunc(p.plan.Waits, func(a, b Wait) int {
		return cmp.Compare(slices.Index(urgency, a.Code), slices.Index(urgency, b.Code))
	})
	return p.plan
}

// Questions are what a plan needs to know from Kafka.
type Questions struct {
	// Kafka: the cluster must be described.
	Kafka bool
	// LogDirs are the brokers whose log directories must be described.
	LogDirs []int32
}

// QuestionsOf says what Kafka must be asked for a plan. Kafka and LogDirs of the facts are ignored.
func QuestionsOf(f Facts) Questions { return newPlanner(f).questions() }

// questions leaves out brokers and volumes that hold data or were filled already.
func (p *planner) questions() Questions {
	// The time that a broker has been back for decides whether its next outage is a new one, so its return has to be seen at once.
	q := Questions{Kafka: len(p.drainingBrokers()) > 0 || !p.OfflineSince.IsZero() || len(p.Away) > 0}
	for _, id := range p.brokerIDs() {
		if t, runs := p.running(id); runs && p.mayNeedData(v1beta1.AddBrokers, t) {
			q.Kafka = q.Kafka || !p.isFirstSpec() || p.undo(v1beta1.AddBrokers, t) != ""
		}
	}
	if p.isRemovalDue() {
		for _, id := range p.brokerIDs() {
			q.ask(id)
		}
		for _, t := range p.drainingBrokers() {
			q.ask(t.broker)
		}
	}
	for _, t := range p.volumesIn(v1beta1.VolumeDraining) {
		q.ask(t.broker)
	}
	for _, t := range p.volumesIn(v1beta1.VolumeInUse) {
		_, runs := p.running(t.broker)
		if runs && t.uid != "" && !p.isOnlyVolume(t) && p.mayNeedData(v1beta1.RebalanceDisks, t) {
			q.ask(t.broker)
		}
	}
	return q
}

func (q *Questions) ask(broker int32) {
	q.Kafka = true
	if !slices.Contains(q.LogDirs, broker) {
		q.LogDirs = append(q.LogDirs, broker)
	}
}

// mayNeedData tells whether a broker or a volume may have to be filled.
func (p *planner) mayNeedData(kind v1beta1.OperationType, t target) bool {
	if p.undo(kind, t) != "" {
		return true
	}
	if last := p.last(kind, t); last != nil {
		return p.isStillDue(last, t)
	}
	return !p.HoldsData[t.life().String()]
}

// noteData notes which brokers and volumes hold data.
func (p *planner) noteData() {
	for _, id := range p.brokerIDs() {
		if t, runs := p.running(id); runs {
			p.plan.HoldsData[t.life().String()] = p.data[id] > 0 && !p.isNearlyEmpty(id)
		}
	}
	for _, t := range p.volumesIn(v1beta1.VolumeInUse) {
		if dir, _ := p.dirOf(t); dir != nil && t.uid != "" {
			p.plan.HoldsData[t.life().String()] = dir.Replicas > 0 && !p.isNearlyEmptyVolume(t)
		}
	}
}
