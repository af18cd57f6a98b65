package operation

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/test/cruisecontrol/backend"
)

// stop does what a user and broker-manager do to take a broker out of service.
func (w *builtInWorld) stop(id int32) {
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) { spec.Nodes = []v1beta1.Node{{ID: id, Stopped: true}} })
	kc := w.Cluster("orders")
	kc.Status.Nodes = []v1beta1.NodeStatus{{ID: id, Phase: v1beta1.NodeStopped}}
	w.Must(w.Client.Status().Update(w, kc))
	w.kafka.StopBroker(w, id)
}

func awaitsStoppedBroker(op *operation) bool {
	return op.Status.Summary != nil && strings.Contains(op.Status.Summary.Message, "waiting for broker 1, which is stopped by spec.nodes[1].stopped")
}

func TestOperationGivesWayToAStop(t *testing.T) {
	w := newBuiltInWorld(t)
	w.start("down", slowRemoval())
	w.until("down", hasMoved)
	w.stop(1)
	w.until("down", awaitsStoppedBroker)
	if moving, rate := w.moving(), w.rate(); len(moving) > 0 || rate != "" {
		t.Errorf("%v still move, with the throttle %q", moving, rate)
	}

	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) { spec.Nodes = nil })
	w.kafka.StartBroker(w, 1)
	w.finish("down", v1beta1.OperationSucceeded)
	w.wantReplicas([4]int{0, 8, 8, 8})
}

func TestStoppedBrokerNeverCountsAsFailed(t *testing.T) {
	w := newBuiltInWorld(t)
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rebalancing.FixOfflineReplicas = &v1beta1.FixOfflineReplicasAutomation{After: &metav1.Duration{Duration: time.Minute}}
	})
	w.stop(1)
	w.start("fix", operationSpec{Type: v1beta1.FixOfflineReplicas})
	for minute := range 10 {
		if minute == 5 {
			w.restart()
		}
		w.Clock.Step(time.Minute)
		if op, _ := w.pass("fix"); !awaitsStoppedBroker(op) {
			t.Fatalf("after %d minutes it is %s: %+v", minute, op.Status.Phase, op.Status.Summary)
		}
	}
	w.wantReplicas([4]int{8, 8, 8, 0})
}

func TestRecoveryGoesOnBesideAStoppedBroker(t *testing.T) {
	w := newBuiltInWorld(t)
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rebalancing.FixOfflineReplicas = &v1beta1.FixOfflineReplicasAutomation{After: &metav1.Duration{Duration: time.Minute}}
	})
	w.kafka.CreateTopic(w, "beside", 1<<20, []int32{0, 1, 2})
	w.stop(1)
	w.kafka.StopBroker(w, 2)
	w.start("fix", operationSpec{Type: v1beta1.FixOfflineReplicas})
	w.Clock.Step(2 * time.Minute)
	w.until("fix", func(*operation) bool {
		replicas, _ := w.counts()
		return replicas[3] == 5 && len(w.moving()) == 0 // the partitions that have lost both replicas stay
	})
	w.wantReplicas([4]int{9, 9, 4, 5})
}

func TestRecoveryEndsBesideAStoppedBroker(t *testing.T) {
	w := newBuiltInWorld(t)
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rebalancing.FixOfflineReplicas = &v1beta1.FixOfflineReplicasAutomation{After: &metav1.Duration{Duration: time.Minute}}
	})
	w.kafka.CreateTopic(w, "beside", 1<<20, []int32{0, 3})
	w.stop(3)
	w.kafka.StopBroker(w, 2)
	w.start("fix", operationSpec{Type: v1beta1.FixOfflineReplicas})
	w.Clock.Step(2 * time.Minute)
	w.until("fix", func(op *operation) bool { return op.Status.Phase == v1beta1.OperationSucceeded })
	if replicas, _ := w.counts(); replicas[2] != 0 || replicas[3] != 1 {
		t.Errorf("the brokers have %v replicas", replicas)
	}
}

func (w *builtInWorld) startAutomaticRemoval() {
	op := &operation{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "down", Labels: map[string]string{v1beta1.LabelOrigin: v1beta1.OriginPlanner}}}
	op.Spec = operationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{0}}
	op.Spec.ClusterRef.Name = "orders"
	w.Must(w.Client.Create(w, op))
}

func TestAutomaticMovesAreThrottledByDefault(t *testing.T) {
	w := newBuiltInWorld(t)
	w.startAutomaticRemoval()
	w.until("down", func(*operation) bool { return len(w.moving()) > 0 })
	if rate := w.rate(); rate != fmt.Sprint(50<<20) {
		t.Errorf("the throttle is %q", rate)
	}
}

func TestDefaultThrottleWaitsForNoOtherClient(t *testing.T) {
	w := newBuiltInWorld(t)
	w.Must(w.kafka.AlterConfig(w, backend.Resource{}, map[string]string{backend.FollowerRate: "123456789"}, nil))
	w.startAutomaticRemoval()
	w.until("down", func(op *operation) bool { return op.Status.Phase == v1beta1.OperationSucceeded })
}
