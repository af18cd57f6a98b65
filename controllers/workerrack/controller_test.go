package workerrack

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	ctrl "sigs.k8s.io/controller-runtime"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/podtemplate"
	"koperator.dev/koperator/internal/testenv"
)

func TestMain(m *testing.M) { testenv.Main(m) }

func TestScheduledWorkerLearnsItsRack(t *testing.T) {
	w := testenv.New(t)
	w.Must(w.Client.Create(w, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: w.Namespace, Labels: map[string]string{"row": "7"}}}))
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "worker", Annotations: map[string]string{podtemplate.AnnotationRackLabel: "row"}}}
	pod.Spec = corev1.PodSpec{NodeName: w.Namespace, Containers: []corev1.Container{{Name: "worker", Image: "worker"}}}
	w.Must(w.Client.Create(w, pod))
	_, err := (&Reconciler{Client: w.Client, Pods: w.Client}).Reconcile(w, ctrl.Request{NamespacedName: w.Key("worker")})
	w.Must(err)
	if got := testenv.Get(w, "worker", &corev1.Pod{}).Annotations; got[v1beta1.AnnotationRack] != "7" || got[v1beta1.AnnotationNode] != w.Namespace {
		t.Errorf("got %v", got)
	}
}
