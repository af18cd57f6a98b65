package pods

import (
	"slices"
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

// ContainerReadySince tells whether one container is ready in a Pod that is not being deleted, and since when. Only the condition of the Pod
// has that time, and shows a machine that does not answer. Where a sidecar in trouble changes it too, the start of the container has to do.
func ContainerReadySince(pod *corev1.Pod, name string) (since time.Time, isReady bool) {
	if !pod.DeletionTimestamp.IsZero() {
		return time.Time{}, false
	}
	isReady = slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
	all := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
	own := slices.IndexFunc(all, func(c corev1.ContainerStatus) bool { return c.Name == name && c.Ready && c.State.Running != nil })
	isInTrouble := func(c corev1.ContainerStatus) bool {
		return c.Name != name && (!c.Ready || isReady && c.RestartCount > 0 && c.State.Terminated == nil)
	}
	if own >= 0 && slices.ContainsFunc(all, isInTrouble) {
		return all[own].State.Running.StartedAt.Time, true
	}
	return ReadySince(pod), isReady
}
