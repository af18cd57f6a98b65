package cluster

import (
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Engine is the engine that moves the cluster's data; empty if there is none.
func Engine(kc *v1beta1.KafkaCluster) v1beta1.Engine {
	switch {
	case kc.Spec.CruiseControl != nil:
		return v1beta1.EngineCruiseControl
	case kc.Spec.Rebalancing != nil:
		return v1beta1.EngineBuiltIn
	}
	return ""
}

// Automation is what moves automatically, with either engine.
func Automation(kc *v1beta1.KafkaCluster) v1beta1.Automation {
	automation, _ := AutomationAndPath(kc)
	return automation
}

// AutomationAndPath also names the field of the spec that has the settings. The API allows only one of the two to differ from the
// defaults.
func AutomationAndPath(kc *v1beta1.KafkaCluster) (automation v1beta1.Automation, path string) {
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
	return areAllOn && a.Approval != v1beta1.ApprovalManual &&
		a.FixOfflineReplicas == nil && a.Rebalance == nil && a.MaxDataToMove == nil && a.OperationPace == v1beta1.OperationPace{}
}
