package kafkacluster_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
)

func TestFailureOfCruiseControlIsInTheMessage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.CruiseControl = &v1beta1.CruiseControl{Image: "cc"}
	w.Start(kc)
	for _, step := range []struct{ reason, want string }{{"PodFailing", "Cruise Control is not ready: exit code 1"}, {"Loading", ""}} {
		before, after := w.Cluster("orders"), w.Cluster("orders")
		w.ChangeStatus(after, func() {
			meta.SetStatusCondition(&after.Status.Conditions, metav1.Condition{
				Type: v1beta1.ConditionCruiseControlReady, Status: metav1.ConditionFalse, Reason: step.reason, Message: "exit code 1",
			})
		})
		if !kafkacluster.ClusterMatters(before, after) {
			t.Errorf("%s starts no pass", step.reason)
		}
		w.Pass("orders")
		if got := w.Cluster("orders").Status.Summary.Message; got != step.want {
			t.Errorf("%s: got %q, want %q", step.reason, got, step.want)
		}
	}
}

// What each program writes into status stays when the other one writes, and only the other one's is worth a pass.
func TestStatusHasTwoWriters(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartExternal()
	before := w.Cluster("orders")
	w.Edit("orders", harness.SetConfig("num.partitions", "4"))
	w.Pass("orders")
	after := w.Cluster("orders")
	if len(after.Status.ExternalListeners) != 1 || w.Condition("orders", v1beta1.ConditionExternalAccessReady).Message == "" {
		t.Errorf("broker-manager has taken envoy-manager's part of status away: %+v", after.Status)
	}
	wakes := func(before, after *v1beta1.KafkaCluster) bool {
		return kafkacluster.ClusterMatters(before, after)
	}
	before.Generation = after.Generation // that the spec has changed is another matter
	if wakes(before, after) {
		t.Error("broker-manager wakes itself up")
	}
	w.Envoy.Accepted = []int32{100}
	w.PlayEnvoyManager()
	again := w.Cluster("orders")
	if !wakes(after, again) {
		t.Error("broker-manager sleeps while proxies accept a broker")
	}
	if len(again.Status.Nodes) != 6 {
		t.Errorf("envoy-manager has taken broker-manager's part of status away: %+v", again.Status)
	}
	w.PassUntilIdle("orders")
	w.Writes = nil
	w.Pass("orders")
	if len(w.Writes) > 0 {
		t.Errorf("a pass that changes nothing writes: %v", w.Writes)
	}
}
