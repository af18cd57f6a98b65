package plan

import (
	"strconv"

	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// ThrottleUpdate passes the cluster's throttle on to an automatic operation.
type ThrottleUpdate struct {
	Operation *v1beta1.CruiseControlOperation
	// Throttle is nil for none. Inherited is the new value of AnnotationInheritedThrottle.
	Throttle  *resource.Quantity
	Inherited string
}

// ThrottleUpdates returns an update for each unfinished automatic operation whose inherited throttle is outdated.
func ThrottleUpdates(kc *v1beta1.KafkaCluster, operations []*v1beta1.CruiseControlOperation) []ThrottleUpdate {
	throttle := cluster.Automation(kc).ReplicationThrottle
	wanted := inheritedThrottle(throttle)
	var updates []ThrottleUpdate
	for _, op := range operations {
		isAutomatic := op.Labels[v1beta1.LabelOrigin] != "" && belongsTo(op, kc) && op.Spec.Type != v1beta1.DemoteBrokers
		isOutdated := !op.Status.Phase.IsFinished() && op.Annotations[v1beta1.AnnotationInheritedThrottle] != wanted
		if isAutomatic && isOutdated && inheritsThrottle(op, wanted) {
			updates = append(updates, ThrottleUpdate{Operation: op, Throttle: throttle, Inherited: wanted})
		}
	}
	return updates
}

// inheritsThrottle is false if a user has set the operation's throttle. An operation that v0.3.0 or earlier has stored lacks the
// annotation. It inherits if it has the cluster's throttle, or could have none.
func inheritsThrottle(op *v1beta1.CruiseControlOperation, ofCluster string) bool {
	own := inheritedThrottle(op.Spec.ReplicationThrottle)
	if inherited, ok := op.Annotations[v1beta1.AnnotationInheritedThrottle]; ok {
		return own == inherited
	}
	isForVolumes := op.Spec.Type == v1beta1.RebalanceDisks || op.Spec.Type == v1beta1.RemoveDisks
	return own == ofCluster || isForVolumes && op.Spec.ReplicationThrottle == nil
}

// inheritedThrottle is a value of AnnotationInheritedThrottle.
func inheritedThrottle(throttle *resource.Quantity) string {
	if throttle == nil {
		return "none"
	}
	return strconv.FormatInt(throttle.Value(), 10)
}
