package plan

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/outage"
)

const (
	// reasonVolumeFull is the reason of a node's Healthy condition while Kafka waits for room to start.
	reasonVolumeFull = "VolumeFull"
	// servingAgain begins AnnotationWithdrawn on a FixOfflineReplicas that was cut short.
	servingAgain = "serving again: "
)

// isFull reports whether a broker is down only for lack of room. Its data is intact, and the other brokers are usually almost as full.
func isFull(node *v1beta1.NodeStatus) bool {
	if node == nil {
		return false
	}
	health := meta.FindStatusCondition(node.Conditions, v1beta1.ConditionNodeHealthy)
	return health != nil && health.Reason == reasonVolumeFull
}

// whyExpectedBack says why a broker keeps its replicas although it has been down for too long; empty if it does not.
func whyExpectedBack(p *planner, id int32) string {
	switch {
	case slices.Contains(p.Recovering, id):
		return "is recovering its logs, and keeps its replicas for up to " + strings.TrimSuffix(outage.MaxRecovery.String(), "0m0s")
	case isFull(p.status[id]):
		return "has a full volume, and keeps its replicas: expand the volume"
	}
	return ""
}

// returnedBrokers returns the targets of a FixOfflineReplicas that serve the replicas they have left. A failed volume also has no offline
// replicas once the last one has moved, so Kafka must report that it works.
func returnedBrokers(p *planner, op *operation, isOffline func(target) bool) []target {
	return slices.DeleteFunc(slices.Clone(op.targets), func(t target) bool {
		node := p.status[t.broker]
		hasVolumes := op.isForBrokersDown() || node != nil && p.Kafka.Brokers[t.broker].WorkingLogDirs >= max(len(node.Volumes), 1)
		return !hasVolumes || isOffline(t) || !p.Kafka.Serves(t.broker) || p.replicas[t.broker] == 0
	})
}

// hasPartlyEvacuated reports whether the operation had moved some replicas off a broker when that broker returned.
func (o *operation) hasPartlyEvacuated(t target) bool {
	hasFinishedSome := o.Status.Progress != nil && o.Status.Progress.PartitionsFinished > 0 || o.wasTriedBefore()
	return hasFinishedSome && o.isFinished() && o.wasCreatedFor(v1beta1.FixOfflineReplicas, t) &&
		strings.HasPrefix(o.Annotations[v1beta1.AnnotationWithdrawn], servingAgain)
}
