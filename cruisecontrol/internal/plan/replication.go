package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/reconcile"
)

// Replications is the plan that gives topics the replication factor of their KafkaTopics.
type Replications struct {
	Create   []Creation
	Withdraw []Withdrawal
	// Delete are finished operations that are no longer needed.
	Delete []*v1beta1.CruiseControlOperation
	// Again is the requeue delay; zero for none.
	Again time.Duration
}

const (
	// gatherTopics is how long an operation waits for more topics: they are often changed together.
	gatherTopics = 10 * time.Second
	// gatherLongest is the longest that the first topic waits.
	gatherLongest = time.Minute
	// statusLag is how long a KafkaTopic may take to show what an operation has done, while broker-manager starts again for example.
	statusLag = 10 * time.Minute
	// maxTopics is how many topics the API allows in one operation.
	maxTopics = 1000
	// maxNames limits the total bytes of topic names: Cruise Control reads 200,000 bytes of a form, and an escaped dot takes four.
	maxNames = 45_000
	// maxFactor is the largest replication factor that the API allows.
	maxFactor = 16
)

// topicPlanner holds the state of one ReplicationsOf call.
type topicPlanner struct {
	Facts
	// own are the operations that this planner has created, the oldest first.
	own []*v1beta1.CruiseControlOperation
	// last is the latest operation for each topic.
	last map[string]*v1beta1.CruiseControlOperation
	// topics are the KafkaTopics by the names of their topics.
	topics map[string]*v1beta1.KafkaTopic
}

// ReplicationsOf plans one operation for all topics that need the same replication factor. A failed operation is not repeated until a
// user deletes it.
func ReplicationsOf(f Facts, topics []*v1beta1.KafkaTopic) Replications {
	p := newTopicPlanner(f, topics)
	plan := Replications{Withdraw: p.unwanted(), Delete: p.old()}
	v, _ := read(f)
	byFactor, brokers := map[int32][]*v1beta1.KafkaTopic{}, len(v.runningBrokers())
	for _, topic := range p.topics {
		factor := reconcile.DesiredFactor(topic)
		if factor == 0 || int(factor) > brokers {
			continue // Cruise Control refuses more replicas than there are brokers
		}
		if isCovered, until := p.isCovered(topic); !isCovered {
			byFactor[factor] = append(byFactor[factor], topic)
		} else if !until.IsZero() {
			plan.Again = sooner(plan.Again, until.Sub(f.Now))
		}
	}
	for factor := range int32(maxFactor + 1) {
		waiting := byFactor[factor]
		if len(waiting) == 0 {
			continue
		}
		if left := gatherUntil(waiting).Sub(f.Now); left > 0 && left <= gatherLongest { // a longer wait means clock skew
			plan.Again = sooner(plan.Again, left)
			continue
		}
		names := namesOf(waiting)
		plan.Create = append(plan.Create, Creation{
			Operation: p.replication(factor, names),
			Why:       fmt.Sprintf("%d KafkaTopics need replication factor %d", len(names), factor),
		})
	}
	return plan
}

func newTopicPlanner(f Facts, topics []*v1beta1.KafkaTopic) *topicPlanner {
	p := &topicPlanner{Facts: f, last: map[string]*v1beta1.CruiseControlOperation{}, topics: map[string]*v1beta1.KafkaTopic{}}
	for _, topic := range topics {
		// If several KafkaTopics name one topic, only its owner reports a replication factor.
		if factorOf(topic) > 0 {
			p.topics[topic.Status.TopicName] = topic
		}
	}
	for _, op := range createdFor(f, v1beta1.OriginTopics) {
		if op.Spec.Topics == nil {
			continue
		}
		p.own = append(p.own, op)
		for _, name := range op.Spec.Topics.Names {
			p.last[name] = op
		}
	}
	return p
}

// factorOf is the replication factor that a topic is about to get, or has got; zero if its replicas are to be left alone. The spec has to
// agree, since broker-manager may be down. A status shows the partition with the fewest replicas, so that number alone proves nothing.
func factorOf(topic *v1beta1.KafkaTopic) int32 {
	isManaged := ptr.Deref(topic.Status.Managed, true) // a status that v0.2.0 has stored lacks the field
	wanted := cmp.Or(topic.Spec.ReplicationFactor, topic.Status.InheritedReplicationFactor)
	if topic.Spec.Paused || !isManaged || cmp.Or(topic.Status.DesiredReplicationFactor, topic.Status.ReplicationFactor) != wanted {
		return 0
	}
	return wanted
}

// isCovered reports whether an operation for the topic's replication factor is running, has failed, or has just succeeded. A success
// counts for statusLag.
func (p *topicPlanner) isCovered(topic *v1beta1.KafkaTopic) (isCovered bool, until time.Time) {
	op := p.last[topic.Status.TopicName]
	if op == nil || isWithdrawn(op) || op.Spec.Topics.ReplicationFactor != topic.Status.DesiredReplicationFactor {
		return false, time.Time{}
	}
	if end := op.Status.CompletionTime; op.Status.Phase == v1beta1.OperationSucceeded && end != nil {
		until = end.Add(statusLag)
	}
	return until.IsZero() || p.Now.Before(until), until
}

func (p *topicPlanner) replication(factor int32, names []string) *v1beta1.CruiseControlOperation {
	count, bytes := 0, 0
	for count < min(len(names), maxTopics) && bytes+len(names[count]) <= maxNames {
		bytes += len(names[count])
		count++
	}
	topics := v1beta1.TopicReplication{Names: names[:count], ReplicationFactor: factor}
	return newReplication(p.Facts, v1beta1.OriginTopics, fmt.Sprintf("%d/%s", factor, topics.Names), topics, p.own)
}

// newReplication builds a ChangeReplicationFactor whose name depends on the key and on the last of the previous operations.
func newReplication(f Facts, origin, key string, topics v1beta1.TopicReplication, previous []*v1beta1.CruiseControlOperation) *v1beta1.CruiseControlOperation {
	before := ""
	if len(previous) > 0 {
		before = string(previous[len(previous)-1].UID)
	}
	spec := specFor(f.Cluster, v1beta1.ChangeReplicationFactor, nil)
	spec.Topics = &topics
	if origin == v1beta1.OriginInternalTopics {
		spec = unlessPending(f.Cluster, spec)
	}
	return newOperation(f, hashedName(f.Cluster, spec.Type, key+"/"+before), origin, spec)
}

// gatherUntil returns the end of batching: gatherTopics after the last change, but at most gatherLongest after the first.
func gatherUntil(topics []*v1beta1.KafkaTopic) time.Time {
	var first, last time.Time
	for _, topic := range topics {
		if ready := meta.FindStatusCondition(topic.Status.Conditions, v1beta1.ConditionReady); ready != nil {
			since := ready.LastTransitionTime.Time
			if first.IsZero() || since.Before(first) {
				first = since
			}
			if since.After(last) {
				last = since
			}
		}
	}
	return slices.MinFunc([]time.Time{last.Add(gatherTopics), first.Add(gatherLongest)}, time.Time.Compare)
}

func namesOf(topics []*v1beta1.KafkaTopic) []string {
	var names []string
	for _, topic := range topics {
		names = append(names, topic.Status.TopicName)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// unwanted returns the unfinished operations with a topic that no longer wants their replication factor. That topic would lose
// replicas, or reject writes while it gains some. The remaining topics get a new operation.
func (p *topicPlanner) unwanted() []Withdrawal {
	var withdrawals []Withdrawal
	for _, own := range p.own {
		op := operation{CruiseControlOperation: own, withdrawn: isWithdrawn(own)}
		isUnwanted := func(name string) bool {
			topic := p.topics[name]
			return topic == nil || factorOf(topic) != op.Spec.Topics.ReplicationFactor
		}
		if op.isWithdrawable() && slices.ContainsFunc(op.Spec.Topics.Names, isUnwanted) {
			withdrawals = append(withdrawals, op.withdrawal("one of its topics no longer needs this replicationFactor"))
		}
	}
	return withdrawals
}

// old returns the finished operations to delete. It keeps the latest, and failed ones that a topic is still waiting for.
func (p *topicPlanner) old() []*v1beta1.CruiseControlOperation {
	return finishedBeyond(historyLimit, slices.DeleteFunc(slices.Clone(p.own), func(op *v1beta1.CruiseControlOperation) bool {
		return op.Status.Phase != v1beta1.OperationSucceeded && slices.ContainsFunc(op.Spec.Topics.Names, func(name string) bool {
			topic := p.topics[name]
			return p.last[name] == op && topic != nil && topic.Status.DesiredReplicationFactor == op.Spec.Topics.ReplicationFactor
		})
	}))
}
