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
	for _, container := range pod.Status.ContainerStatuses {
		if ended := container.LastTerminationState.Terminated; ended != nil && !container.Ready {
			return fmt.Sprintf("container %s ended with exit code %d (%s)", container.Name, ended.ExitCode, cmp.Or(lastWords(ended.Message), ended.Reason))
		}
		if waiting := container.State.Waiting; waiting != nil && waiting.Reason != "ContainerCreating" && waiting.Reason != "PodInitializing" {
			return strings.TrimSuffix(waiting.Reason+": "+waiting.Message, ": ")
		}
	}
	return ""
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
