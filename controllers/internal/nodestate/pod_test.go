package nodestate

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestLastWordsAreTheErrorAndNotItsStack(t *testing.T) {
	log := "[x] ERROR Encountered fatal fault\njava.lang.IllegalStateException: Expected to be Follower\n" + strings.Repeat("\tat org.apache.kafka.Raft(Raft.java:1)\n", 60)
	if got, want := LastWords(log), "[x] ERROR Encountered fatal fault\njava.lang.IllegalStateException: Expected to be Follower"; got != want {
		t.Errorf("last words are %q, want %q", got, want)
	}
}

func TestLastWordsInJSON(t *testing.T) {
	log := `{"message":"Fatal fault","exception":"java.io.IOException: No space left\n` + strings.Repeat(`\tat org.apache.kafka.Raft(Raft.java:1)\n`, 40) + `"}`
	if got := LastWords(log); !strings.Contains(got, "No space left") || strings.Contains(got, "Raft.java") {
		t.Errorf("last words are %q", got)
	}
}

func TestContainersThatCannotStart(t *testing.T) {
	waits := func(name, reason, message string) corev1.ContainerStatus {
		return corev1.ContainerStatus{Name: name, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}}
	}
	after := func(log string, status corev1.ContainerStatus) corev1.ContainerStatus {
		status.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, Message: log}
		return status
	}
	refused, initializing := waits("kafka", "ImageInspectError", "short name"), waits("kafka", "PodInitializing", "")
	running := corev1.ContainerStatus{Name: "kafka", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
	crashing := after("no such plugin", waits("plugins", "CrashLoopBackOff", "back-off"))
	for name, test := range map[string]struct {
		init, kafka corev1.ContainerStatus
		want        State
	}{
		"a short name":        {kafka: refused, want: State{Broken, "ImageInspectError", "short name", true}},
		"after a reboot":      {kafka: after("shut down", refused), want: State{Broken, "ImageInspectError", "short name", true}},
		"the JMX exporter":    {waits("jmx-exporter", "ImageInspectError", "short name"), initializing, State{Broken, "ImageInspectError", "the JMX exporter could not be copied: short name", true}},
		"a user's container":  {crashing, initializing, State{Broken, "CrashLoopBackOff", "init container plugins fails: no such plugin", true}},
		"a sidecar beside it": {crashing, running, State{}},
	} {
		pod := &corev1.Pod{Status: corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{test.init}, ContainerStatuses: []corev1.ContainerStatus{test.kafka}}}
		if got := notRunning(pod, LoggedCauses{}); got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}
