package simulation

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/test/simulation/world"
)

// wantedFactor is the replication factor that a KafkaTopic names or inherits; zero for none.
func wantedFactor(t *v1beta1.KafkaTopic) int32 {
	return cmp.Or(t.Spec.ReplicationFactor, t.Status.InheritedReplicationFactor)
}

// noteReplicas remembers what a KafkaTopic says about the replicas of its topic.
func (r *run) noteReplicas(w *wish, t *v1beta1.KafkaTopic) {
	if !t.Spec.Paused {
		w.factors[int(wantedFactor(t))] = r.Now()
	}
	owns := r.owns(t)
	w.hasOwned = w.hasOwned || owns || r.createdFor[w.topic] == t.UID // previous labels count for a minute
	w.mayLeaveLow = w.mayLeaveLow || w.hasOwned && !owns || t.Spec.Config[minInSync] == "1"
	w.tookDefault = w.tookDefault || t.Spec.Config[minInSync] == ""
}

// election is how long it takes at least until another process leads.
const election = 15 * time.Second

// noteLateRequest records a stale leader's request. Kafka accepts it, so it can set a property that the current leader has reverted.
func (r *run) noteLateRequest(topic string) {
	if r.Programs[0].HeldUp() <= election {
		return
	}
	for _, w := range r.wishesFor(topic) {
		w.mayLeaveLow = true
		clear(w.had)
	}
}

// wishesFor are all KafkaTopics that have ever named a topic, in no order.
func (r *run) wishesFor(topic string) []*wish {
	return slices.DeleteFunc(slices.Collect(maps.Values(r.wishes)), func(w *wish) bool { return w.topic != topic })
}

// noteNeedless remembers the operations that a topic has stopped needing.
func (r *run) noteNeedless() {
	for _, op := range r.operations() {
		if r.whyNeedless(op) != "" {
			r.needless[op.UID] = true
		}
	}
}

const (
	hasWantedFactor = "topics get the replicas that somebody wants"
	staysWritable   = "a topic accepts writes while it gets more replicas"
)

// keepsFactor checks that a replication factor changes only to what a KafkaTopic or a user asks for.
func (r *run) keepsFactor(p *world.Partition, target []int32) {
	if growsInternalTopic(p, target) {
		return
	}
	wishes := r.wishesFor(p.Topic)
	isWanted := slices.ContainsFunc(wishes, func(w *wish) bool { return r.isRecent(w.factors[len(target)]) })
	isCurrent := func(t *v1beta1.KafkaTopic) bool {
		return !t.Spec.Paused && int(wantedFactor(t)) == len(target)
	}
	isBeingStopped := func(op *v1beta1.CruiseControlOperation) bool { // Cruise Control can ignore a stop before it has begun
		return isWithdrawn(op) && !op.Status.Phase.IsFinished() && asksForFactor(op, len(target))
	}
	isAsked := func(op *v1beta1.CruiseControlOperation) bool {
		origin := op.Labels[v1beta1.LabelOrigin]
		return (origin == "" || origin == v1beta1.OriginInternalTopics) && asksForFactor(op, len(target))
	}
	// Cruise Control has planned for a deleted topic of the same name, or for replicas that a user has changed since, or is changing.
	isResized := p.IsMoving() && slices.Equal(p.Target(), r.resized[p])
	isMistaken := r.sentBefore(latest(p.Created, p.Reassigned)) != nil || isResized && r.sentBefore(r.Now()) != nil
	if c := r.check(hasWantedFactor); len(wishes) > 0 && len(target) != p.Factor() && !slices.ContainsFunc(r.rivalsFor(p.Topic), isCurrent) && !slices.ContainsFunc(r.operations(), isAsked) &&
		!c.excused("a KafkaTopic asked for it until recently", isWanted) && !c.excused(operationStops, slices.ContainsFunc(r.operations(), isBeingStopped)) &&
		!c.excused(outdatedPlan, isMistaken) {
		c.breaks("%s-%d goes from %v to %v", p.Topic, p.Partition, p.Replicas, target)
	}
}

// growsInternalTopic reports whether a move adds replicas that follow the cluster's spec, and no KafkaTopic.
func growsInternalTopic(p *world.Partition, target []int32) bool {
	return kafka.IsInternal(p.Topic) && len(target) > p.Factor()
}

func asksForFactor(op *v1beta1.CruiseControlOperation, factor int) bool {
	return op.Spec.Topics != nil && int(op.Spec.Topics.ReplicationFactor) == factor
}

// hasDeletedClaim reports whether a disk ends with its Pod.
func (r *run) hasDeletedClaim(pod *corev1.Pod) bool {
	return slices.ContainsFunc(world.ClaimNames(pod), func(name string) bool {
		claim := r.API.KindOf(&corev1.PersistentVolumeClaim{}).Get(world.Key(name))
		return claim == nil || claim.GetDeletionTimestamp() != nil
	})
}

func (r *run) countRacks(replicas []int32) map[string]int {
	inRack := map[string]int{}
	for _, id := range replicas {
		inRack[r.Kafka.RackOf(id)]++
	}
	return inRack
}

// acceptsWrites: a topic that Koperator has created stays writable while its only replica is copied. Kafka counts the new replicas from the
// beginning, so min.insync.replicas has to be 1, and not the 2 that Koperator gives a cluster by default.
func (r *run) acceptsWrites() {
	before := r.unwritable
	r.unwritable = map[string]time.Time{}
	const tolerance = 40 * time.Second // Cruise Control can begin to copy when it has just been told to stop
	for _, p := range r.Kafka.Partitions {
		if _, isCreated := r.createdFor[p.Topic]; !isCreated || !p.GetsFirstCopy() {
			continue
		}
		c := r.check(staysWritable)
		if c.excused(brokerManagerDown, !r.Programs[0].Runs()) {
			continue
		}
		_, config, _ := r.Kafka.Topic(p.Topic)
		wishes := r.wishesFor(p.Topic)
		if slices.ContainsFunc(wishes, func(w *wish) bool {
			return c.excused(newKafkaCluster, w.leftInHaste) ||
				c.excused("another KafkaTopic set min.insync.replicas", config[minInSync] != "" && (len(wishes) > 1 || w.wasReplaced))
		}) {
			continue // Koperator keeps a previous KafkaTopic's settings, and blocks no namespace deletion
		}
		if least := cmp.Or(config[minInSync], r.Kafka.DynamicConfig(kafka.ClusterWide)[minInSync], "2"); least != "1" {
			r.unwritable[p.Topic] = cmp.Or(before[p.Topic], r.Now())
			if c.isOverdue(r.unwritable[p.Topic], tolerance) {
				c.breaks("%s has one in sync, and needs %s", p.Topic, least)
			}
		}
	}
}

// leftLowered: a topic gets its min.insync.replicas back, also if its KafkaTopic is paused or gone.
func (r *run) leftLowered(*v1beta1.KafkaCluster) string {
	for _, name := range slices.Sorted(maps.Keys(r.createdFor)) {
		_, config, _ := r.Kafka.Topic(name)
		if config[minInSync] == "" && !slices.ContainsFunc(r.wishesFor(name), func(w *wish) bool { return w.tookDefault }) {
			return fmt.Sprintf("the topic %s has lost its min.insync.replicas", name)
		}
		c := r.check("the cluster settles: min.insync.replicas is restored")
		if config[minInSync] != "1" || c.excused(mayStayLowered, slices.ContainsFunc(r.wishesFor(name), func(w *wish) bool { return w.mayLeaveLow })) {
			continue
		}
		if !c.excused("status: the topic still waits for replicas", slices.ContainsFunc(r.rivalsFor(name), func(t *v1beta1.KafkaTopic) bool { return t.Status.DesiredReplicationFactor > 0 })) {
			return fmt.Sprintf("the topic %s is left with a min.insync.replicas of 1", name)
		}
	}
	return ""
}
