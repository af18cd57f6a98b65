package kafkacluster_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/reconcile"
)

func TestAdjustmentThatNeedsApprovalIsInTheMessage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Alerts = &v1beta1.Alerts{Mode: v1beta1.AlertsManual} })
	a := &v1beta1.KafkaAdjustment{ObjectMeta: metav1.ObjectMeta{Name: "more", Namespace: w.Namespace}}
	a.Spec.ClusterRef.Name, a.Spec.RemoveNode = "orders", &v1beta1.RemoveNode{Node: 102}
	w.Must(w.Client.Create(w, a))
	for reason, want := range map[string]string{"AwaitingApproval": "kubectl koperator approve adjustment more -n " + w.Namespace, "DryRun": ""} {
		w.ChangeStatus(a, func() {
			a.Status.Phase = v1beta1.AdjustmentProposed
			reconcile.Conditions{List: &a.Status.Conditions, Now: w.Clock.Now()}.Set(v1beta1.ConditionReady, metav1.ConditionFalse, reason, "waiting")
		})
		w.idle(1)
		w.requireApplied("AsWanted", want)
	}
}
