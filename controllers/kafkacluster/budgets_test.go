package kafkacluster_test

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
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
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
	w.StartCombined()
	w.Must(w.Client.Apply(w, desired.BrokersBudget(w.Cluster("orders"), 3), client.FieldOwner(v1beta1.OwnerBroker))) // as v0.3.0 left it
	w.Pass("orders")
	if got := w.budgetPods(); got != "5 of 6" {
		t.Errorf("a healthy cluster requires %s Pods", got)
	}
	w.CrashLoop(w.Pod("orders-100"))
	w.Pass("orders")
	if got := w.budgetPods(); got != "6 of 6" {
		t.Errorf("with a broker down, the cluster requires %s Pods", got)
	}
}

func TestBudgetsCanBeDisabled(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	for _, want := range []string{"", "2 of 3, 2 of 3"} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
			spec.DisruptionBudgets = &v1beta1.DisruptionBudgets{Enabled: new(want != "")}
		})
		w.Cycles(2)
		if got := w.budgetPods(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCombinedNodeOnACordonedWorkerIsExempt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartCombined()
	w.MoveTo("zone-b", "orders-1")
	w.Clock.Step(harness.WhileWaiting)
	w.Cordon("zone-b")
	w.Pass("orders")
	if got := w.Released(); !slices.Equal(got, []string{"orders-1"}) || w.budgetPods() != "6 of 5" {
		t.Errorf("%v are exempt, and the budget requires %s Pods", got, w.budgetPods())
	}
}
