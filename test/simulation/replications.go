package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/test/simulation/apiserver"
)

// With Cruise Control, topics get their replicas from operations.

// operationFor is the last operation that was made for a topic, if it is to give it so many replicas; nil otherwise.
func (r *run) operationFor(topic string, factor int32, except types.UID) *v1beta1.CruiseControlOperation {
	var last *v1beta1.CruiseControlOperation
	for _, op := range r.operations() {
		if isFor(op, topic) && op.UID != except && (last == nil || last.UID < op.UID) { // here, uids count up
			last = op
		}
	}
	if last == nil || last.Spec.Topics.ReplicationFactor != factor || isWithdrawn(last) {
		return nil
	}
	return last
}

// whyNeedless names a topic of an operation that does not ask for it any more; empty if there is none.
func (r *run) whyNeedless(op *v1beta1.CruiseControlOperation) string {
	if op.Labels[v1beta1.LabelOrigin] != v1beta1.OriginTopics || op.Status.Phase.IsFinished() || op.Spec.Cancel || op.DeletionTimestamp != nil {
		return ""
	}
	for _, name := range op.Spec.Topics.Names {
		if !slices.ContainsFunc(r.rivalsFor(name), func(t *v1beta1.KafkaTopic) bool {
			factor := op.Spec.Topics.ReplicationFactor
			isManaged := !t.Spec.Paused && wantedFactor(t) == factor && ptr.Deref(t.Status.Managed, false)
			return isManaged && cmp.Or(t.Status.DesiredReplicationFactor, t.Status.ReplicationFactor) == factor
		}) {
			return name
		}
	}
	return ""
}

// withdraws: an operation ends soon if one of its topics does not need it any more.
func (r *run) withdraws() {
	for _, op := range r.operations() {
		c, topic, kc := r.check(withOperations), r.whyNeedless(op), r.cluster()
		isLate := topic != "" && kc != nil && !c.excused(rebalancerDisturbed, r.Programs[1].CalmFor() <= recovery)
		if c.lasts(isLate, fmt.Sprint("operation ", op.UID), time.Minute) {
			c.breaks("%s goes on, although %s does not need it", op.Name, topic)
		}
	}
}

const withOperations = "topics get their replicas from few operations"

// operates looks at what cruisecontrol-manager does with the operations of topics, while it knows how things are.
func (r *run) operates(c apiserver.Change, op *v1beta1.CruiseControlOperation) {
	r.noteNeedless()
	rule := r.check(withOperations)
	if r.cluster() == nil || rule.excused(rebalancerDisturbed, r.Programs[1].CalmFor() < recovery) || rule.excused(recentEdit, r.isRecent(r.wantedAt)) {
		return
	}
	old, _ := c.Old.(*v1beta1.CruiseControlOperation)
	isDeleted := old != nil && old.DeletionTimestamp == nil && (c.New == nil || op.DeletionTimestamp != nil)
	var why string
	switch {
	case old == nil:
		why = r.whyNotCreated(rule, op)
	case old.Status.Phase.IsFinished():
		why = unless(!isDeleted || !r.isMissed(op), "is deleted, although it tells that a topic cannot get its replicas")
	case isDeleted || op.Spec.Cancel && !old.Spec.Cancel:
		why = unless(r.needless[op.UID], "is withdrawn, although all its topics need it")
	}
	if why != "" {
		rule.breaks("%s %s", op.Name, why)
	}
}

// whyNotCreated: an operation waits a moment for more topics, and does not repeat one that is at work or has failed.
func (r *run) whyNotCreated(c check, op *v1beta1.CruiseControlOperation) string {
	hasWaited := false
	for _, name := range op.Spec.Topics.Names {
		before := r.operationFor(name, op.Spec.Topics.ReplicationFactor, op.UID)
		if before != nil && before.Status.Phase != v1beta1.OperationSucceeded && before.DeletionTimestamp == nil && !before.CreationTimestamp.Before(&r.cluster().CreationTimestamp) {
			return "repeats " + before.Name
		}
		hasWaited = hasWaited || !slices.ContainsFunc(r.rivalsFor(name), func(t *v1beta1.KafkaTopic) bool {
			return t.Status.DesiredReplicationFactor > 0 && r.Now().Sub(verdictOf(t).LastTransitionTime.Time) < 5*time.Second
		})
	}
	return unless(hasWaited || c.excused(clockSkew, r.Programs[0].MostWrong+r.Programs[1].MostWrong > 0), "has not waited for more topics")
}

// isMissed reports whether an operation has failed, and a topic still waits for what it was to do.
func (r *run) isMissed(op *v1beta1.CruiseControlOperation) bool {
	if op.Status.Phase == v1beta1.OperationSucceeded || isWithdrawn(op) {
		return false
	}
	return slices.ContainsFunc(r.topics(), func(t *v1beta1.KafkaTopic) bool {
		isLater := func(other *v1beta1.CruiseControlOperation) bool {
			return other.UID > op.UID && isFor(other, nameInKafka(t))
		}
		return isFor(op, nameInKafka(t)) && t.Status.DesiredReplicationFactor == op.Spec.Topics.ReplicationFactor && !slices.ContainsFunc(r.operations(), isLater)
	})
}

func isFor(op *v1beta1.CruiseControlOperation, topic string) bool {
	return op.Labels[v1beta1.LabelOrigin] == v1beta1.OriginTopics && slices.Contains(op.Spec.Topics.Names, topic)
}

func isWithdrawn(op *v1beta1.CruiseControlOperation) bool {
	return metav1.HasAnnotation(op.ObjectMeta, v1beta1.AnnotationWithdrawn)
}

// lacksOperation reports whether a topic waits for an operation that could exist.
func (r *run) lacksOperation(c check, kc *v1beta1.KafkaCluster, t *v1beta1.KafkaTopic) bool {
	factor := t.Status.DesiredReplicationFactor
	return factor > 0 && r.operationFor(nameInKafka(t), factor, "") == nil &&
		!c.excused(rebalancerDisturbed, r.Programs[1].CalmFor() <= recovery) && !c.excused("the cluster is not ready", r.notReady(kc) != "") &&
		!c.excused("a broker is stopped, and the status says what to do", explainsStop(kc, t))
}

// explainsStop reports whether a KafkaTopic names a stopped broker, or a problem that comes first.
func explainsStop(kc *v1beta1.KafkaCluster, t *v1beta1.KafkaTopic) bool {
	verdict := verdictOf(t)
	hasOtherProblem := verdict.Status == metav1.ConditionFalse && verdict.Reason != "ChangingReplicationFactor"
	return slices.ContainsFunc(cluster.Brokers(kc), func(id int32) bool {
		return cluster.IsOutOfService(kc, id) && (hasOtherProblem || mentions(verdict, fmt.Sprint(id)))
	})
}

// hasFailedToReplicate reports whether the operation for a topic's replication factor ended without success, which needs manual action.
func (r *run) hasFailedToReplicate(t *v1beta1.KafkaTopic) bool {
	op := r.operationFor(nameInKafka(t), t.Status.DesiredReplicationFactor, "")
	return op != nil && op.Status.Phase.IsFinished() && op.Status.Phase != v1beta1.OperationSucceeded
}
