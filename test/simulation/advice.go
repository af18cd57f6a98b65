package simulation

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/test/simulation/world"
)

// After the last fault, a simulated user does what the status asks for. The user goes by reasons and by the model's state. A message
// matters only for the identifiers in it, such as a topic or a field, so rewording it changes no run.

// conditionOf returns a condition, or an empty one if it is absent.
func conditionOf(conditions []metav1.Condition, name string) metav1.Condition {
	return ptr.Deref(meta.FindStatusCondition(conditions, name), metav1.Condition{})
}

// mentions reports whether a condition's message contains an identifier as a whole word.
func mentions(c metav1.Condition, identifier string) bool {
	isSeparator := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("._-", r)
	}
	return slices.ContainsFunc(strings.FieldsFunc(c.Message, isSeparator), func(word string) bool {
		return strings.TrimSuffix(strings.TrimPrefix(word, "spec."), ".") == identifier
	})
}

func dataPlaced(kc *v1beta1.KafkaCluster) metav1.Condition {
	return conditionOf(kc.Status.Conditions, v1beta1.ConditionDataPlaced)
}

func partitionName(p *world.Partition) string { return fmt.Sprintf("%s-%d", p.Topic, p.Partition) }

// isBlockedFor reports whether status.blockedBy has an entry with this reason.
func isBlockedFor(kc *v1beta1.KafkaCluster, reason string) bool {
	return slices.ContainsFunc(kc.Status.BlockedBy, func(b v1beta1.BlockedBy) bool { return b.Reason == reason })
}

// giveUpLostTopics deletes a topic with a lost partition, if the status reports a wait for a leader.
func (r *run) giveUpLostTopics() {
	i := slices.IndexFunc(r.Kafka.Partitions, func(p *world.Partition) bool { return p.Lost && p.Leader < 0 })
	if kc := r.cluster(); kc != nil && i >= 0 && r.awaitsLeader(kc) {
		r.Log("a user deletes the lost topic %s", r.Kafka.Partitions[i].Topic)
		r.deleteByHand(r.Kafka.Partitions[i].Topic)
	}
}

// awaitsLeader reports whether a leaderless partition blocks a configuration change, a removal, a reassignment or a KafkaTopic.
func (r *run) awaitsLeader(kc *v1beta1.KafkaCluster) bool {
	isBlocked := func(b v1beta1.BlockedBy) bool {
		return b.Action == "Configure" && b.Reason == "NoLeader" || b.Action == "Remove" && b.Reason == "VolumeLost"
	}
	return slices.ContainsFunc(kc.Status.BlockedBy, isBlocked) ||
		slices.ContainsFunc(r.Kafka.Partitions, func(p *world.Partition) bool { return p.Leader < 0 && mentions(dataPlaced(kc), partitionName(p)) }) ||
		slices.ContainsFunc(r.topics(), func(t *v1beta1.KafkaTopic) bool { return verdictOf(t).Reason == "NoLeader" })
}

// electLastLeader ends the wait of a partition for a replica that is gone, as the status says.
func (r *run) electLastLeader() {
	kc := r.cluster()
	if kc == nil {
		return
	}
	inSync := conditionOf(kc.Status.Conditions, v1beta1.ConditionReplicasInSync)
	for _, p := range r.Kafka.Partitions {
		if p.Leader < 0 && inSync.Reason == "NoLeader" && mentions(inSync, partitionName(p)) {
			r.Kafka.ElectLastLeader(p)
		}
	}
}

const authorityName = clusterName + "-ca"

// lacksAuthority reports whether the CA was deleted, and broker-manager has ended before it could write it again.
func (r *run) lacksAuthority() bool {
	return r.backup != nil && r.API.KindOf(r.backup).Get(world.Key(authorityName)) == nil
}

// restoreAuthority does what the status says then.
func (r *run) restoreAuthority() {
	if r.lacksAuthority() && r.cluster() != nil && isBlockedFor(r.cluster(), "Error") {
		must(r.As("a person").Create(background, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: authorityName}, Data: r.backup.Data}))
	}
}

// killInPlace ends the process of brokers that would lose a disk with their Pod, if they hang, or have to try a disk again. Their kubelet
// starts them again.
func (r *run) killInPlace() {
	for _, id := range slices.Sorted(maps.Keys(r.Kafka.Nodes)) {
		n := r.Kafka.Nodes[id]
		if n.Runs() && (n.HangsFor() > 0 || n.HasFailedDisk()) && r.cluster() != nil && waitsFor(r.cluster(), id, "ClaimTerminating") {
			n.Crash()
		}
	}
}

// removeThrottles removes throttles that block an operation. A cluster deleted during a reassignment leaves them behind.
func (r *run) removeThrottles() {
	for _, op := range r.operations() {
		// Not every such wait has the reason ForeignThrottle, but each one names the Kafka property.
		if op.Status.Summary != nil && op.Status.Phase != v1beta1.OperationCleaning && strings.Contains(op.Status.Summary.Message, ".replication.throttled.") {
			r.unthrottle()
		}
	}
}

// useEmptiedBrokers deletes an operation that has emptied a broker, if the status says that a removal needs that broker. An
// adjustment that adds a broker waits for it, too.
func (r *run) useEmptiedBrokers() {
	for _, op := range r.operations() {
		if r.cluster() == nil {
			return
		}
		isRemoval := op.Spec.Type == v1beta1.RemoveBrokers || op.Spec.Type == v1beta1.RemoveDisks
		hasDrained := isRemoval && op.Status.Phase.IsFinished() && op.Labels[v1beta1.LabelOrigin] != v1beta1.OriginPlanner
		if hasDrained && mentions(dataPlaced(r.cluster()), op.Name) && (r.scenario.Alerted || r.lacksBrokers(0)) {
			_ = r.As("a person").Delete(background, op)
			r.tryAgain(v1beta1.OperationFailed) // for want of that broker
		}
	}
}

// addBroker follows the advice of the status if an edit has left fewer than three.
func (r *run) addBroker() {
	kc := r.cluster()
	if kc == nil || len(cluster.Brokers(r.wanted())) >= 3 || !r.lacksBrokers(len(cluster.Brokers(r.wanted()))) {
		return
	}
	r.edit(Event{Set: []Change{changeTo("spec.nodeGroups.1.ids", append(slices.Clone(kc.Spec.NodeGroups[1].IDs), 200+int32(kc.Generation)))}})
}

// growCombinedNodes enlarges their small volume if a removal has failed for lack of room, as the status says.
func (r *run) growCombinedNodes() {
	lacksRoom := slices.ContainsFunc(r.operations(), func(op *v1beta1.CruiseControlOperation) bool {
		return op.Spec.Type == v1beta1.RemoveBrokers &&
			slices.ContainsFunc(op.Status.Conditions, func(c metav1.Condition) bool { return c.Reason == "NotEnoughRoom" })
	})
	if kc := r.cluster(); kc != nil && lacksRoom && slices.Contains(kc.Spec.NodeGroups[0].Roles, v1beta1.RoleBroker) {
		r.edit(Event{Set: []Change{changeTo("spec.nodeGroups.0.volumes.0.size", "20Gi")}})
	}
}

// lacksBrokers reports whether the status refuses a removal for a topic with more than this many replicas.
func (r *run) lacksBrokers(replicas int) bool {
	return slices.ContainsFunc(r.Kafka.Partitions, func(p *world.Partition) bool { return p.Factor() > replicas && blocksRemoval(r.cluster(), p.Topic) })
}

// blocksRemoval reports whether the status names a topic for which too few brokers would remain. OperationFailed hides other reasons.
func blocksRemoval(kc *v1beta1.KafkaCluster, topic string) bool {
	placed := dataPlaced(kc)
	return (placed.Reason == "TooFewBrokers" || placed.Reason == "OperationFailed") && mentions(placed, topic)
}

// saveStranded replaces a broker whose restart is needed, but would lose a disk.
func (r *run) saveStranded() {
	kc := r.cluster()
	if kc == nil {
		return
	}
	ids := slices.Clone(kc.Spec.NodeGroups[1].IDs)
	at := slices.IndexFunc(ids, func(id int32) bool {
		n, external := r.Kafka.Nodes[id], conditionOf(kc.Status.Conditions, v1beta1.ConditionExternalAccessReady)
		isAwaited := waitsFor(kc, id, "RestartNeeded") ||
			isBlockedFor(kc, "BrokersFirst") && n.Runs() && n.CanMissQuorum(cluster.Controllers(kc)) ||
			external.Reason == "AddressLost" && mentions(external, fmt.Sprint(id))
		return waitsFor(kc, id, "ClaimTerminating") && isAwaited
	})
	if at >= 0 {
		ids[at] = 200 + int32(kc.Generation)
		r.edit(Event{Set: []Change{changeTo("spec.nodeGroups.1.ids", ids)}})
	}
}

// endStarts deletes the Pods of nodes that never end starting, as the status says.
func (r *run) endStarts() {
	for _, id := range slices.Sorted(maps.Keys(r.Kafka.Nodes)) {
		if r.cluster() != nil && waitsFor(r.cluster(), id, "StillStarting") {
			r.deletePod(id)
		}
	}
}

// freeDisks restarts one of the brokers that have each lost a disk and wait for each other, as the status says.
func (r *run) freeDisks() {
	for _, id := range slices.Sorted(maps.Keys(r.Kafka.Nodes)) {
		if r.cluster() != nil && waitsFor(r.cluster(), id, "FailedDisks") {
			r.deletePod(id)
			return
		}
	}
}

// takeDisksBack asks for the restart of brokers whose empty disks work again, as the status says.
func (r *run) takeDisksBack() {
	kc := r.cluster()
	if kc == nil {
		return
	}
	for _, n := range kc.Status.Nodes {
		isOffline := func(p *world.Partition) bool { return slices.Contains(r.Kafka.Offline(p), n.ID) }
		hasFailed := conditionOf(n.Conditions, v1beta1.ConditionNodeHealthy).Reason == v1beta1.ReasonDiskFailed
		if hasFailed && !slices.ContainsFunc(r.Kafka.Partitions, isOffline) && r.Kafka.Nodes[n.ID].HasRepairedDisk() {
			r.askToRestart(Event{Node: &n.ID})
		}
	}
}

// freeVoters restarts a combined node that hangs, if its restart and the rebuild of another one wait for each other, as the status says.
func (r *run) freeVoters() {
	kc := r.cluster()
	if kc == nil {
		return
	}
	for _, b := range kc.Status.BlockedBy {
		if b.Reason == "QuorumMajority" && b.Node != nil && r.Kafka.Nodes[*b.Node].HangsFor() > 0 && r.blocksRebuild(kc, *b.Node) {
			r.deletePod(*b.Node)
			return
		}
	}
}

// blocksRebuild reports whether a node that has lost a volume waits for a replica on this broker.
func (r *run) blocksRebuild(kc *v1beta1.KafkaCluster, id int32) bool {
	return slices.ContainsFunc(kc.Status.Nodes, func(n v1beta1.NodeStatus) bool {
		p := r.partitionAtRisk(n.ID)
		return waitsFor(kc, n.ID, "VolumeLost") && p != nil && slices.Contains(completeReplicas(p, n.ID), id)
	})
}

// restartFrozen restarts controllers that hang while the quorum has no leader, which alone could tell Koperator.
func (r *run) restartFrozen() {
	for _, id := range slices.Sorted(maps.Keys(r.Kafka.Nodes)) {
		if n := r.Kafka.Nodes[id]; n.IsFrozen() && n.IsController() && !r.Kafka.HasMajority() {
			n.Crash()
		}
	}
}

func (r *run) deleteClaims(id int32) {
	for _, claim := range r.API.KindOf(&corev1.PersistentVolumeClaim{}).All() {
		if idOf(claim) == id {
			_ = r.As("a person").Delete(background, claim)
		}
	}
}

func (r *run) acceptEmptyVolumes(id int32) {
	for _, claim := range r.API.KindOf(&corev1.PersistentVolumeClaim{}).All() {
		if idOf(claim) == id {
			r.givenUp[asBroker(claim)] = true
			changed := claim.(*corev1.PersistentVolumeClaim).DeepCopy()
			delete(changed.Annotations, v1beta1.AnnotationFormatted)
			must(r.As("a person").Update(background, changed))
		}
	}
}

func (r *run) deletePod(id int32) {
	_ = r.As("a person").Delete(background, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: cluster.PodName(clusterName, id)}})
}

// followAdvice takes the manual steps that Koperator waits for, such as approvals and accepting data loss.
func (r *run) followAdvice() {
	for _, op := range r.operations() {
		r.approve(op)
	}
	r.tryAgain(v1beta1.OperationCancelled) // a cancellation can take long to finish
	r.removeThrottles()
	r.useEmptiedBrokers()
	r.giveUpRack()
	r.restoreAuthority()
	r.saveData()
	r.giveUpLostTopics()
	r.confirmDeletions()
	r.electLastLeader()
	r.killInPlace()
	r.endStarts()
	r.freeDisks()
	r.takeDisksBack()
	r.freeVoters()
	r.restartFrozen()
	r.keepBrokers()
	r.addBroker()
	r.growCombinedNodes()
	r.saveStranded()
	r.giveUpWideTopics()
	r.endTransition()
}
