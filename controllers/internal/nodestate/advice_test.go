package nodestate

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestOOMKillNamesHeapAndLimit(t *testing.T) {
	pod := &corev1.Pod{}
	pod.Spec.Containers = []corev1.Container{{Name: "kafka", Env: []corev1.EnvVar{{Name: "KAFKA_HEAP_OPTS", Value: "-Xmx1024m"}}}}
	pod.Spec.Containers[0].Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("512Mi")}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: "kafka", LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "OOMKilled"}},
	}}
	if said := notRunning(pod, LoggedCauses{}).Message; !strings.Contains(said, "heap of 1Gi leaves too little of the memory limit of 512Mi") {
		t.Error(said)
	}
}

func TestSlowStopNamesTheSidecar(t *testing.T) {
	start, pod := time.Now(), &corev1.Pod{}
	pod.Spec.Containers = []corev1.Container{{Name: "shipper"}, {Name: "kafka"}}
	pod.DeletionTimestamp, pod.DeletionGracePeriodSeconds = new(metav1.NewTime(start.Add(330*time.Second))), new(int64(330))
	for after, want := range map[time.Duration]bool{time.Second: false, time.Minute: true} {
		if said := stopping(Facts{Pod: pod, Now: start.Add(after)}).Message; strings.Contains(said, "shipper") != want {
			t.Errorf("after %s: %s", after, said)
		}
	}
}
