package simulation

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/test/simulation/world"
)

const offsetsTopic = "__consumer_offsets"

// createOffsets creates the offsets topic as a smaller cluster would have. It inherits the cluster's min.insync.replicas.
func (r *run) createOffsets(replicas [][]int32) {
	if _, _, exists := r.Kafka.Topic(offsetsTopic); !exists {
		r.Kafka.AddTopic(offsetsTopic, 1, replicas...)
		r.Kafka.ConfigureTopic(offsetsTopic, kafka.ConfigChange{Remove: []string{minInSync}})
		r.offsets = r.Kafka.PartitionsOf(offsetsTopic)[0]
	}
}

// growsOffsets: Koperator only adds replicas to the offsets topic, and offset commits keep working meanwhile.
func (r *run) growsOffsets(p *world.Partition, target []int32) {
	if p.Topic != offsetsTopic {
		return
	}
	replicas, writes := r.check("internal topics lose no replicas"), r.check(staysWritable)
	both := checks{replicas, writes}
	switch {
	case both.excused(rebalancerDisturbed, r.Programs[1].CalmFor() < recovery):
	case both.excused("a user reassigned the partition", !r.byHand[p].at.IsZero() || r.resized[p] != nil):
	case len(target) < p.Present():
		replicas.breaks("%s-%d goes from %v to %v", p.Topic, p.Partition, p.Replicas, target)
	case p.Present() == 1 && len(target) > 1 && p.MinISR > 1 && !writes.excused(recentEdit, r.Now().Sub(r.specChangedAt) <= recovery):
		writes.breaks("%s has one in sync, and needs %d", p.Topic, p.MinISR)
	}
}

// offsetsLackReplicas: with an engine, the offsets topic ends with its replicas and its own min.insync.replicas. Without one, the status
// says what it lacks.
func (r *run) offsetsLackReplicas(kc *v1beta1.KafkaCluster) string {
	partitions := r.Kafka.PartitionsOf(offsetsTopic)
	if len(partitions) == 0 || partitions[0] != r.offsets {
		return ""
	}
	c := r.check("the cluster settles: the offsets topic is replicated")
	if c.excused("the partition's data is lost", slices.ContainsFunc(partitions, func(p *world.Partition) bool { return p.Lost })) {
		return ""
	}
	lacks := slices.ContainsFunc(partitions, func(p *world.Partition) bool { return p.Factor() < min(3, len(cluster.Brokers(kc))) })
	isReported := meta.IsStatusConditionFalse(kc.Status.Conditions, v1beta1.ConditionInternalTopicsReplicated)
	switch _, config, _ := r.Kafka.Topic(offsetsTopic); {
	case lacks != isReported:
		return fmt.Sprintf("%s lacks replicas: %t, and the status says: %t", offsetsTopic, lacks, isReported)
	case lacks && !c.excused("the cluster is paused", kc.Spec.Paused) && !c.excused("status: the operation failed", r.hasFailedForOffsets()):
		return offsetsTopic + " lacks replicas"
	case !lacks && config[minInSync] != "" && !c.excused("the cluster is paused", kc.Spec.Paused):
		return offsetsTopic + " is left with a min.insync.replicas of " + config[minInSync]
	}
	return ""
}

// hasFailedForOffsets reports whether an operation has failed, and says why, after the last fault.
func (r *run) hasFailedForOffsets() bool {
	return slices.ContainsFunc(r.operations(), func(op *v1beta1.CruiseControlOperation) bool {
		return op.Labels[v1beta1.LabelOrigin] == v1beta1.OriginInternalTopics && op.Status.Phase == v1beta1.OperationFailed
	})
}
