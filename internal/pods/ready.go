package pods

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

// ReadySince is when a Pod became ready, or ceased to be, according to its condition, which also survives a restart of this program.
func ReadySince(pod *corev1.Pod) time.Time {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodReady {
			return condition.LastTransitionTime.Time
		}
	}
	return time.Time{}
}
