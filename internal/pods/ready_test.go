package pods

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestContainerReadySince(t *testing.T) {
	started, changed := metav1.Unix(100, 0), metav1.Unix(200, 0)
	for name, c := range map[string]struct {
		pod                     corev1.ConditionStatus
		kafka, sidecar, deleted bool
		restarts                int32
		want                    time.Time // zero if it is not ready
	}{
		"all is well":                 {pod: corev1.ConditionTrue, kafka: true, sidecar: true, want: changed.Time},
		"the Pod is being deleted":    {pod: corev1.ConditionTrue, kafka: true, sidecar: true, deleted: true},
		"Kafka is down":               {pod: corev1.ConditionFalse},
		"the machine does not answer": {pod: corev1.ConditionFalse, kafka: true, sidecar: true, restarts: 1},
		"the sidecar is down":         {pod: corev1.ConditionFalse, kafka: true, want: started.Time},
		"the sidecar comes and goes":  {pod: corev1.ConditionTrue, kafka: true, sidecar: true, restarts: 9, want: started.Time},
	} {
		pod := &corev1.Pod{Status: corev1.PodStatus{
			Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: c.pod, LastTransitionTime: changed}},
			ContainerStatuses: []corev1.ContainerStatus{
				{Name: "kafka", Ready: c.kafka, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: started}}},
				{Name: "sidecar", Ready: c.sidecar, RestartCount: c.restarts},
			},
		}}
		if c.deleted {
			pod.DeletionTimestamp = &changed
		}
		if since, isReady := ContainerReadySince(pod, "kafka"); isReady == c.want.IsZero() || isReady && !since.Equal(c.want) {
			t.Errorf("%s: ready is %t since %s, want since %s", name, isReady, since, c.want)
		}
	}
}

// After a reboot, init containers have run twice. The time in which Kafka has recovered its logs does not count.
func TestFinishedInitContainerIsNoSidecar(t *testing.T) {
	ready := metav1.Unix(900, 0)
	pod := &corev1.Pod{Status: corev1.PodStatus{
		Conditions:            []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: ready}},
		InitContainerStatuses: []corev1.ContainerStatus{{Name: "copy", Ready: true, RestartCount: 1, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}}},
		ContainerStatuses:     []corev1.ContainerStatus{{Name: "kafka", Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Unix(100, 0)}}}},
	}}
	if since, _ := ContainerReadySince(pod, "kafka"); !since.Equal(ready.Time) {
		t.Errorf("ready since %s, want %s", since, ready)
	}
}
