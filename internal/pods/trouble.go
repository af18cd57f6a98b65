// Package pods reads the status of a Pod: since when it is ready, or why it does not run, which Kubernetes spreads over several places.
package pods

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/internal/reconcile"
)

// maxLastWords leaves room for other messages beside it.
const maxLastWords = 500

// Trouble says why a Pod does not run; empty if it runs, or is about to.
func Trouble(pod *corev1.Pod) string {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodScheduled && condition.Status == corev1.ConditionFalse {
			return condition.Message
		}
	}
	for _, container := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if trouble := containerTrouble(&container); trouble != "" {
			return trouble
		}
	}
	return ""
}

func containerTrouble(container *corev1.ContainerStatus) string {
	ended, waiting := cmp.Or(container.State.Terminated, container.LastTerminationState.Terminated), container.State.Waiting
	switch {
	case container.Ready, container.State.Terminated != nil && ended.ExitCode == 0:
		return ""
	case ended != nil && !WaitsForImage(container):
		return fmt.Sprintf("container %s ended with exit code %d (%s)", container.Name, ended.ExitCode, cmp.Or(lastWords(ended.Message), ended.Reason))
	case waiting != nil && waiting.Reason != "ContainerCreating" && waiting.Reason != "PodInitializing":
		return strings.TrimSuffix(waiting.Reason+": "+waiting.Message, ": ")
	}
	return ""
}

// imageFailures are the kubelet's reasons for an image that it cannot get. CRI-O reports a name without a registry as ImageInspectError.
var imageFailures = []string{
	"ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName", "ImageInspectError", "RegistryUnavailable", "SignatureValidationFailed",
}

// WaitsForImage reports whether a container cannot start because the kubelet cannot get its image.
func WaitsForImage(container *corev1.ContainerStatus) bool {
	return container.State.Waiting != nil && slices.Contains(imageFailures, container.State.Waiting.Reason)
}

// WithoutImage names the containers and init containers of a Pod that wait for their images.
func WithoutImage(pod *corev1.Pod) []string {
	var names []string
	for _, statuses := range [][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range statuses {
			if WaitsForImage(&statuses[i]) {
				names = append(names, statuses[i].Name)
			}
		}
	}
	return names
}

// lastWords is the last line of a log that is not a part of a stack trace: programs say there what they do not accept.
func lastWords(log string) string {
	for _, line := range slices.Backward(strings.Split(log, "\n")) {
		text := strings.TrimSpace(line)
		if text != "" && !strings.HasPrefix(text, "at ") && !strings.HasPrefix(text, "... ") {
			return reconcile.Shorten(text, maxLastWords)
		}
	}
	return ""
}
