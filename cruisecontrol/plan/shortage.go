package plan

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/cruisecontrol/rebalancer"
	"koperator.dev/koperator/internal/placement"
)

// Shortages maps operations that Cruise Control could not plan to the cluster's capacity at that time, in bytes. It is zero if the
// replicas did not fit at all.
type Shortages map[types.UID]float64

// shortagePause is the least time between a failure and the next operation.
const shortagePause = time.Minute

var (
	shortageClasses = []string{
		string(placement.TooFewBrokers), string(placement.TooFewRacks), string(placement.TooFewVolumes), string(placement.NotEnoughRoom),
		string(client.Unsatisfiable), string(client.EmptyRack),
	}
	// Rebalances are left to their next run.
	retriedOrigins = []string{v1beta1.OriginPlanner, v1beta1.OriginTopics, v1beta1.OriginInternalTopics}
)

// shortOfCapacity returns the automatic operations that have failed for lack of brokers or room, unless a user has cancelled them since.
func shortOfCapacity(p *planner) []*operation {
	return slices.DeleteFunc(slices.Clone(p.operations), func(op *operation) bool {
		isAutomatic := slices.Contains(retriedOrigins, op.Labels[v1beta1.LabelOrigin]) && belongsTo(op, p.Cluster)
		isShort := op.Status.Phase == v1beta1.OperationFailed && op.Status.Task != nil && slices.Contains(shortageClasses, op.Status.Task.ErrorClass)
		return !isAutomatic || !isShort || op.withdrawn || op.Spec.Cancel || !op.DeletionTimestamp.IsZero()
	})
}

// retryShortages withdraws the failed operations that have become possible, so that they are planned again. A trial proposal of the
// built-in engine decides. Cruise Control has more goals, so its operation is retried only if that trial used to fail too, or if capacity
// has been added.
func retryShortages(p *planner) {
	failed := shortOfCapacity(p)
	if len(failed) == 0 || !isAtRest(p) {
		return
	}
	destinations, _ := p.eligibleBrokers()
	facts := rebalancer.Facts{Kafka: p.Kafka, LogDirs: p.LogDirs, Volumes: rebalancer.VolumesOf(p.Cluster), Destinations: destinations}
	for id := range p.replicas {
		if !p.Kafka.Serves(id) {
			facts.Failed = append(facts.Failed, id)
		}
	}
	capacity := p.capacity(slices.DeleteFunc(slices.Clone(destinations), p.isDead))
	p.plan.Shortages = Shortages{}
	for _, op := range failed {
		before, isKnown := p.Shortages[op.UID]
		isRecent := op.Status.CompletionTime != nil && p.Now.Sub(op.Status.CompletionTime.Time).Abs() < shortagePause
		switch {
		case !isPossible(facts, &op.Spec):
			before = 0
		case !isKnown && !p.isBuiltIn():
			before = capacity
		case !isRecent && (p.isBuiltIn() || capacity > before):
			p.withdraw(op, "the cluster has more brokers or room now")
		}
		p.plan.Shortages[op.UID] = before
	}
}

// isAtRest reports whether no replica is moving, and every broker has either reported its volumes or failed.
func isAtRest(p *planner) bool {
	return !p.isMoving() && !slices.ContainsFunc(p.brokerIDs(), func(id int32) bool {
		return p.LogDirs[id] == nil && (!p.isDead(id) || whyExpectedBack(p, id) != "")
	})
}

func isPossible(facts rebalancer.Facts, spec *v1beta1.CruiseControlOperationSpec) bool {
	isNamed := func(topic string) bool { return slices.Contains(spec.Topics.Names, topic) }
	_, err := rebalancer.Propose(facts, rebalancer.Request{Spec: spec, IsNamed: isNamed, MayBeGone: true})
	return err == nil
}
