package tenants

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv"
)

func TestMain(m *testing.M) { testenv.Main(m) }

// A pass for another reason does not put off the next look at the labels.
func TestLabelsAreReadEveryMinute(t *testing.T) {
	w := testenv.New(t)
	kc := &v1beta1.KafkaCluster{Spec: v1beta1.KafkaClusterSpec{AllowedNamespaces: []v1beta1.AllowedNamespaces{
		{Selector: v1beta1.NamespaceSelector{MatchLabels: map[string]v1beta1.LabelValue{"team": "payments"}}},
	}}}
	var namespaces Namespaces
	begin := w.Clock.Now()
	pass := func(after time.Duration) (isAdmitted bool, next time.Duration) {
		rights, _ := namespaces.RightsOf(w, w.Client, kc, w.Namespace, begin.Add(after))
		return rights.Admitted, after + namespaces.Settle(begin.Add(after))
	}
	pass(0)
	w.Must(w.Client.Update(w, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.Namespace, Labels: map[string]string{"team": "payments"}}}))
	_, next := pass(59 * time.Second)
	if isAdmitted, _ := pass(next); !isAdmitted || next > time.Minute {
		t.Errorf("after %s, the namespace is admitted: %t", next, isAdmitted)
	}
}
