package nodestate

import (
	"cmp"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/controllers/internal/desired"
)

// AwaitedVolumes returns the full volumes that keep Kafka from starting. The container exits once to name them. Its next run waits, and
// passes the startup probe when it starts Kafka. A restarting kubelet forgets that for a moment.
func AwaitedVolumes(pod *corev1.Pod) []string {
	status := kafkaStatus(pod)
	if status == nil {
		return nil
	}
	ended := cmp.Or(status.State.Terminated, status.LastTerminationState.Terminated)
	if ended == nil || ended.ExitCode != desired.ExitFull {
		return nil
	}
	if status.State.Running != nil && (ptr.Deref(status.Started, true) || !desired.HasRoomProbe(pod) || HasBeenReady(pod)) {
		return nil
	}
	return desired.FullVolumes(ended.Message)
}

// awaitingRoom is the state of a node that waits for room; the zero value for any other.
func awaitingRoom(pod *corev1.Pod) State {
	full := AwaitedVolumes(pod)
	if len(full) == 0 {
		return State{}
	}
	return State{Broken, ReasonVolumeFull, fmt.Sprintf("volume %s is full, and Kafka starts once it has room: raise its size", strings.Join(full, " or ")), true}
}

// hasFoundRoom reports whether Kafka is starting in the container that has waited for room. Its last exit was no crash.
func hasFoundRoom(pod *corev1.Pod) bool {
	status := kafkaStatus(pod)
	if status == nil || status.State.Running == nil || status.LastTerminationState.Terminated == nil {
		return false
	}
	return status.LastTerminationState.Terminated.ExitCode == desired.ExitFull && desired.HasRoomProbe(pod) && !HasBeenReady(pod)
}
