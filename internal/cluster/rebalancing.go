package cluster

import (
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Engine is the engine that moves the cluster's data.
func Engine(kc *v1beta1.KafkaCluster) v1beta1.Engine {
	if kc.Spec.CruiseControl != nil {
		return v1beta1.EngineCruiseControl
	}
	return v1beta1.EngineBuiltIn
}

// MayMoveUnasked is false while moves may be pending from v0.8.0 or earlier, which moved nothing by default. Those need approval,
// unless the spec asks for an engine as it did then.
func MayMoveUnasked(kc *v1beta1.KafkaCluster) bool {
	asksForBuiltIn := kc.Spec.Rebalancing != nil && kc.Spec.Rebalancing.Enabled == nil
	return asksForBuiltIn || kc.Spec.CruiseControl != nil || kc.Annotations[AnnotationMovesAllowed] != ""
}

// Automation is what moves automatically, with either engine.
func Automation(kc *v1beta1.KafkaCluster) v1beta1.Automation {
	automation, _ := AutomationAndPath(kc)
	return automation
}

// AutomationAndPath also names the field of the spec that has the settings. The API allows only one of the two to differ from the
// defaults.
func AutomationAndPath(kc *v1beta1.KafkaCluster) (automation v1beta1.Automation, path string) {
	automation, path = automationInSpec(kc)
	if !ptr.Deref(automation.Enabled, true) {
		automation.Rebalance = nil
	}
	return automation, path
}

func automationInSpec(kc *v1beta1.KafkaCluster) (automation v1beta1.Automation, path string) {
	if cc := kc.Spec.CruiseControl; cc != nil {
		automation = ptr.Deref(cc.Automation, automation)
		if kc.Spec.Rebalancing == nil || !isDefault(automation) {
			return automation, "cruiseControl.automation"
		}
	}
	return ptr.Deref(kc.Spec.Rebalancing, automation), "rebalancing"
}

func isDefault(a v1beta1.Automation) bool {
	areAllOn := ptr.Deref(a.AddBrokers, true) && ptr.Deref(a.RemoveBrokers, true) && ptr.Deref(a.RebalanceDisks, true) && ptr.Deref(a.RemoveDisks, true)
	return areAllOn && ptr.Deref(a.Enabled, true) && a.Approval != v1beta1.ApprovalManual &&
		a.FixOfflineReplicas == nil && a.Rebalance == nil && a.MaxDataToMove == nil && a.OperationPace == v1beta1.OperationPace{}
}
