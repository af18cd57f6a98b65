package pods

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestTrouble(t *testing.T) {
	const refused = "org.apache.kafka.common.config.ConfigException: Invalid value 0 for configuration num.partition.metrics.windows"
	container := func(status corev1.ContainerStatus) corev1.PodStatus {
		status.Name = "main"
		return corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{status}}
	}
	ended := func(log string) corev1.PodStatus {
		return container(corev1.ContainerStatus{LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", Message: log}}})
	}
	waits := func(reason, message string) corev1.PodStatus {
		return container(corev1.ContainerStatus{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}})
	}
	initializing := func(init corev1.PodStatus) corev1.PodStatus {
		status := waits("PodInitializing", "")
		status.InitContainerStatuses = init.ContainerStatuses
		status.InitContainerStatuses[0].Name = "init"
		return status
	}
	exited := func(code int32) corev1.PodStatus {
		status := ended("an earlier attempt")
		status.ContainerStatuses[0].State.Terminated = &corev1.ContainerStateTerminated{ExitCode: code, Message: "no such jar"}
		return status
	}
	rebooted := ended("shut down")
	rebooted.ContainerStatuses[0].State = waits("ImageInspectError", "short name").ContainerStatuses[0].State
	for name, test := range map[string]struct {
		status corev1.PodStatus
		want   string
	}{
		"the image names its user": {
			waits("CreateContainerConfigError", `container has runAsNonRoot and image has non-numeric user (appuser), cannot verify user is non-root (pod: "a_b(1)", container: main)`),
			"CreateContainerConfigError: image has non-numeric user (appuser), and OpenShift has assigned no user ID: " +
				"set podTemplate.spec.securityContext.runAsUser to 1001, or use a namespace in which OpenShift assigns IDs",
		},
		"no machine takes it": {
			corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "0/3 nodes are available"}}},
			"0/3 nodes are available",
		},
		"its program says what it does not accept": {
			ended("[2030-01-01] INFO Starting\nException in thread main " + refused + "\n\tat com.linkedin.Main(Main.java:1)\n\t... 3 more\n"),
			"container main terminated with exit code 1 (Exception in thread main " + refused + ")",
		},
		"its program says nothing":            {ended("\n"), "container main terminated with exit code 1 (Error)"},
		"there is no such image":              {waits("ImagePullBackOff", "not found"), "ImagePullBackOff: not found"},
		"an init container has no image":      {initializing(waits("ErrImagePull", "denied")), "ErrImagePull: denied"},
		"an init container fails":             {initializing(exited(1)), "container init terminated with exit code 1 (no such jar)"},
		"an init container is done":           {initializing(exited(0)), ""},
		"its image is refused after a reboot": {rebooted, "ImageInspectError: short name"},
		"its containers are made":             {waits("ContainerCreating", ""), ""},
		"it has nothing to say so far":        {corev1.PodStatus{}, ""},
	} {
		if got := Trouble(&corev1.Pod{Status: test.status}); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
