package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/internal/outage"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/schedule"
)

// beforeExecution are the phases in which Cruise Control has nothing to execute.
var beforeExecution = []v1beta1.OperationPhase{
	"", v1beta1.OperationPending, v1beta1.OperationQueued, v1beta1.OperationWaitingForMonitor, v1beta1.OperationSettling,
	v1beta1.OperationProposing, v1beta1.OperationAwaitingApproval, v1beta1.OperationBackingOff,
}

// awaitsExecution is false for an operation that settles after its execution, because that may have been its last.
func (o *operation) awaitsExecution() bool {
	hasExecuted := o.Status.Phase == v1beta1.OperationSettling && o.Status.Task != nil && o.Status.Task.Outcome != ""
	return o.isWithdrawable() && slices.Contains(beforeExecution, o.Status.Phase) && !hasExecuted
}

// withdrawDisallowed withdraws automatic operations that may no longer start. They are recreated if needed once the spec allows them.
// An automatic operation can wait for hours, so the spec must still allow it when it starts.
func withdrawDisallowed(v *view, h history) decision {
	return where(h, (*operation).awaitsExecution).withdrawals(func(op *operation) string { return whyDisallowed(v.Cluster, op, v.Now) })
}

func whyDisallowed(kc *v1beta1.KafkaCluster, op *operation, now time.Time) string {
	isRebalance := isForGoals(op.CruiseControlOperation) || op.Labels[v1beta1.LabelOrigin] == v1beta1.OriginSchedule
	field, isOn := switchOf(kc, op.Spec.Type)
	switch {
	case isTooPermissive(kc, op):
		return fmt.Sprintf("%[1]s.approval or %[1]s.maxDataToMove has become stricter", automationName(kc))
	case isRebalance:
		return whyLate(kc, op.CruiseControlOperation, now)
	case op.ours && !isOn && op.Spec.ApprovedProposal == "":
		return automationName(kc) + "." + field + " is false"
	}
	return ""
}

// isTooPermissive reports whether an operation may move more data without approval than a new one could. It is false if a user has
// approved the operation or edited its limits.
func isTooPermissive(kc *v1beta1.KafkaCluster, op *operation) bool {
	automation, limit := cluster.Automation(kc), op.Spec.MaxDataToMove
	switch origin := op.Labels[v1beta1.LabelOrigin]; {
	case origin == "" && !op.ours, origin == v1beta1.OriginAlerts: // the planner would not recreate it
		return false
	case op.Annotations[v1beta1.AnnotationConsent] != consentOf(&op.Spec), op.Spec.ApprovedProposal != "", op.Spec.Approval == v1beta1.ApprovalManual:
		return false
	case automation.Approval == v1beta1.ApprovalManual:
		return true
	}
	return automation.MaxDataToMove != nil && (limit == nil || limit.Cmp(*automation.MaxDataToMove) > 0)
}

// consentOf is a value of AnnotationConsent.
func consentOf(spec *v1beta1.CruiseControlOperationSpec) string {
	consent := string(cmp.Or(spec.Approval, v1beta1.ApprovalAutomatic))
	if spec.MaxDataToMove != nil {
		consent += " " + spec.MaxDataToMove.String()
	}
	return consent
}

// switchOf returns the automation field that enables an operation type, and its value.
func switchOf(kc *v1beta1.KafkaCluster, kind v1beta1.OperationType) (field string, isOn bool) {
	automation := cluster.Automation(kc)
	if kind != v1beta1.ChangeReplicationFactor && !ptr.Deref(automation.Enabled, true) {
		return "enabled", false
	}
	var value *bool
	switch kind {
	case v1beta1.AddBrokers:
		field, value = "addBrokers", automation.AddBrokers
	case v1beta1.RemoveBrokers:
		field, value = "removeBrokers", automation.RemoveBrokers
	case v1beta1.RebalanceDisks:
		field, value = "rebalanceDisks", automation.RebalanceDisks
	case v1beta1.RemoveDisks:
		field, value = "removeDisks", automation.RemoveDisks
	case v1beta1.FixOfflineReplicas:
		return "fixOfflineReplicas.enabled", outage.IsRepaired(kc)
	}
	return field, ptr.Deref(value, true)
}

// whyLate says why a rebalance may not begin any more; empty if it may.
func whyLate(kc *v1beta1.KafkaCluster, op *v1beta1.CruiseControlOperation, now time.Time) string {
	switch automation, forGoals := ptr.Deref(cluster.Automation(kc).Rebalance, v1beta1.RebalanceAutomation{}), isForGoals(op); {
	case forGoals && automation.OnGoalViolation == nil:
		return "onGoalViolation was removed from the spec"
	case !forGoals && automation.Schedule == "":
		return "its schedule was removed from the spec"
	case op.Spec.ApprovedProposal != "": // otherwise an approval outside the window would never take effect
		return ""
	case forGoals && op.Status.Phase == v1beta1.OperationQueued && !schedule.IsOpen(automation.OnGoalViolation.Windows, now):
		return "its window has closed"
	}
	return whyIdle(kc)
}

// withdrawUnwanted withdraws operations whose brokers or volumes have returned to the spec or left it. That includes failed removals,
// so that removing the broker or volume again starts a new attempt.
func withdrawUnwanted(v *view, h history) decision {
	return where(h, func(op *operation) bool {
		return op.ours && (op.isLive() || op.isUnsuccessfulRemoval()) && op.DeletionTimestamp.IsZero()
	}).withdrawals(func(op *operation) string { return whyUnwanted(v, op) })
}

// whyUnwanted says why an operation is no longer needed; empty if it is.
func whyUnwanted(v *view, op *operation) string {
	var changed []target
	for _, t := range op.targets {
		isWanted := true
		switch op.Spec.Type {
		case v1beta1.AddBrokers, v1beta1.RebalanceDisks:
			isWanted = v.inSpec(t)
		case v1beta1.RemoveBrokers:
			isWanted = !v.inSpec(t)
		case v1beta1.RemoveDisks:
			// A removed broker is drained as a whole.
			isWanted = !v.inSpec(t) && v.inSpec(target{broker: t.broker})
		}
		if !isWanted {
			changed = append(changed, t)
		}
	}
	switch {
	case len(changed) == 0:
		return whyStalled(v, op)
	case v.inSpec(changed[0]):
		return "back in the spec: " + named(changed)
	}
	return "removed from the spec: " + named(changed)
}

// whyStalled names the dead brokers that block an operation that also has live targets. The live targets get a new operation.
func whyStalled(v *view, op *operation) string {
	if !op.isLive() || op.Spec.Type != v1beta1.AddBrokers && op.Spec.Type != v1beta1.RemoveDisks || v.Kafka == nil {
		return ""
	}
	dead := slices.DeleteFunc(slices.Clone(op.targets), func(t target) bool { return !v.isDead(t.broker) })
	if len(dead) == 0 || len(dead) == len(op.targets) {
		return ""
	}
	return "down for too long: " + named(dead)
}

// automationName is the last element of the automation settings' path in the spec.
func automationName(kc *v1beta1.KafkaCluster) string {
	_, path := cluster.AutomationAndPath(kc)
	return strings.TrimPrefix(path, "cruiseControl.")
}
