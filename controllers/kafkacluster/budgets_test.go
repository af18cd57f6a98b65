package kafkacluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
)

// budgetPods returns, for each budget, how many Pods it requires and how many it selects.
func (w *world) budgetPods() string {
	list, counts := &policyv1.PodDisruptionBudgetList{}, []string{}
	w.Must(w.Client.List(w, list, client.InNamespace(w.Namespace)))
	for _, b := range list.Items {
		selector, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
		w.Must(err)
		selected := &corev1.PodList{}
		w.Must(w.Client.List(w, selected, client.InNamespace(w.Namespace), client.MatchingLabelsSelector{Selector: selector}))
		counts = append(counts, fmt.Sprintf("%s of %d", b.Spec.MinAvailable, len(selected.Items)))
	}
	return strings.Join(counts, ", ")
}

// Karpenter taints only workers whose budgets allow an eviction. Two open budgets would let two replicas of a partition go.
func TestCombinedNodesAndBrokersShareOneOpenBudget(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startCombined()
	w.Must(w.Client.Apply(w, desired.BrokersBudget(w.Cluster("orders"), 3), client.FieldOwner(v1beta1.OwnerBroker))) // as v0.3.0 left it
	w.pass("orders")
	if got := w.budgetPods(); got != "5 of 6" {
		t.Errorf("a healthy cluster requires %s Pods", got)
	}
	w.crashLoop(w.pod("orders-100"))
	w.pass("orders")
	if got := w.budgetPods(); got != "6 of 6" {
		t.Errorf("with a broker down, the cluster requires %s Pods", got)
	}
}

func TestBudgetsCanBeDisabled(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	for _, want := range []string{"", "2 of 3, 2 of 3"} {
		w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
			spec.DisruptionBudgets = &v1beta1.DisruptionBudgets{Enabled: new(want != "")}
		})
		w.cycles(2)
		if got := w.budgetPods(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRemovingReplicasClosesTheBudget(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.orders()
	kc.Spec.Rollout = &v1beta1.Rollout{UnprotectedPartitions: v1beta1.UnprotectedBlock}
	w.start(kc)
	w.kafka.AddTopic("clicks", 2, []int32{100, 101, 102})
	w.desireReplicas("clicks", 2)
	replicas, first := w.replicasAfterPass(), w.left("orders-brokers")
	w.pass("orders")
	if next := w.left("orders-brokers"); first != next {
		t.Errorf("with replicas %v, minAvailable is %d, and %d only a pass later", replicas, first, next)
	}
}

func TestCombinedNodeOnACordonedWorkerIsExempt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startCombined()
	w.moveTo("zone-b", "orders-1")
	w.Clock.Step(whileWaiting)
	w.cordon("zone-b")
	w.pass("orders")
	if got := w.released(); !slices.Equal(got, []string{"orders-1"}) || w.budgetPods() != "6 of 5" {
		t.Errorf("%v are exempt, and the budget requires %s Pods", got, w.budgetPods())
	}
}
