package simulation

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// On a real cluster, one look at Kafka can wait through a whole election, which is long enough for a controller to restart.
func TestWitnessNoticesAPodThatWasNotReadyBetweenTwoLooks(t *testing.T) {
	w := &Witness{nodes: map[int32]*observation{}}
	lookAtPodReadySince := func(since time.Time) {
		w.lookAtPod(&corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{v1beta1.LabelNodeID: "2"}},
			Status: corev1.PodStatus{Conditions: []corev1.PodCondition{
				{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(since)},
			}},
		})
	}
	start := time.Unix(1000, 0)
	lookAtPodReadySince(start)
	lookAtPodReadySince(start)
	if w.nodes[2].wasNotReady {
		t.Fatal("a Pod that stayed ready is reported as not ready")
	}
	lookAtPodReadySince(start.Add(time.Minute))
	if !w.nodes[2].wasNotReady {
		t.Error("a Pod that became ready again is not reported")
	}
}
