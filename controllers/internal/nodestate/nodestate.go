// Package nodestate says what state a node is in, and why. There is no other answer to that question: restarts, removals, the
// quorum, the grant, disruption budgets and status all use this one. It is pure: facts in, a state with its reason out.
package nodestate

import (
	"cmp"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Kind is a state as one word.
type Kind string

const (
	// Running: a member of the cluster that has all the data that it should have.
	Running Kind = "Running"
	// CatchingUp: a broker that serves, and is not in sync with all its partitions yet.
	CatchingUp Kind = "CatchingUp"
	// Starting: on its way back. It may be recovering its logs: who stops it only makes it begin again.
	Starting Kind = "Starting"
	// Stopping: its Pod is terminating, and the next one follows.
	Stopping Kind = "Stopping"
	// Hanging: its process runs, but the controllers have heard nothing of it for minutes. Only a restart brings it back.
	Hanging Kind = "Hanging"
	// Broken: it does not run until somebody changes something.
	Broken Kind = "Broken"
	// Lost: the Kubernetes Node that it is on is gone, does not answer, or cannot stop its Pod.
	Lost Kind = "Lost"
)

// State is what state a node is in, and why.
type State struct {
	Kind Kind
	// Reason is why, as one word, and Message as a sentence.
	Reason, Message string
	// Stopped: no process of it runs, so that to replace its Pod disrupts nobody.
	Stopped bool
}

// IsHalfUp tells whether a node has had its process for a while, and its broker does not serve. If it is a controller too, it may vote.
func (s State) IsHalfUp() bool { return s.Reason == ReasonFenced || s.Reason == ReasonStillStarting }

// Serves reports whether the node does its work, as far as Kubernetes and Kafka know.
func (s State) Serves() bool { return s.Kind == Running || s.Kind == CatchingUp }

// Returns reports whether the node is away and comes back by itself.
func (s State) Returns() bool { return s.Kind == Starting || s.Kind == Stopping }

// Reasons of a State. Others are those of the kubelet, such as ImagePullBackOff.
const (
	ReasonRunning         = "Running"
	ReasonCatchingUp      = "CatchingUp"
	ReasonStarting        = "Starting"
	ReasonStillStarting   = "StillStarting"
	ReasonStopping        = "Stopping"
	ReasonFenced          = "Fenced"
	ReasonSilent          = "Silent"
	ReasonUnschedulable   = "Unschedulable"
	ReasonSpec            = "SpecNotAccepted"
	ReasonExternalAddress = "ExternalAddress"
	ReasonCrashing        = "Crashing"
	ReasonNodeLost        = "NodeNotReady"
	ReasonEvicted         = "Evicted"
	ReasonPaused          = "Paused"
	ReasonStopped         = "Stopped"
	ReasonRemoved         = "Removed"
	ReasonNoContainer     = "ContainerNotCreated"
	ReasonRefused         = "PodRefused"
	ReasonContainer       = "ContainerNotReady"
)

// Facts are what is known of a node.
type Facts struct {
	Now time.Time
	Pod *corev1.Pod
	// Machine is the Kubernetes Node that the Pod is on; nil if there is none.
	Machine *corev1.Node
	// Problem says why no Pod can be made from the spec, and Awaits what the first one waits for; both empty if nothing.
	Problem, Awaits string
	// Refused says why the API server does not take its first Pod; empty if it does.
	Refused string
	// Idle says why the node is not to have a Pod now; the zero value if it is.
	Idle Idle
	// Kept says why a Pod that has ended is not replaced; empty if it is.
	Kept string
	// Unbound names volumes that are not bound, because the scheduler's own message does not.
	Unbound string
	// Member is what Kafka says of a broker; nil for a controller, and while Kafka cannot be asked.
	Member *Member
	// SilentFor is how long a controller has been seen neither to follow the leader of the quorum nor to catch up, after its start.
	SilentFor time.Duration
}

// Idle is why a node is not to run, as one word and as a sentence.
type Idle struct{ Reason, Message string }

// Member is a broker as the controllers see it.
type Member struct {
	// Fenced: it is not registered, or has not been heard of for a while.
	Fenced bool
	// FencedFor is how long it has been seen fenced, after its start.
	FencedFor time.Duration
	// Lag names what it is not in sync with; empty if nothing.
	Lag string
}

// fencedTooLong is how long a broker may run without being a member before only a restart helps. Log recovery is not meant: a
// broker that recovers has not opened its port yet.
const fencedTooLong = 3 * time.Minute

// silentTooLong is the same for a controller. It leaves time to fetch a large snapshot of the metadata.
const silentTooLong = 5 * time.Minute

// containerTooLong is how long the others wait for a container that the kubelet cannot create: a disk may still be attached to another
// machine, or a Secret be missing. A large image takes minutes.
const containerTooLong = 15 * time.Minute

// startTooLong is how long the others wait for a node that starts. The recovery of many logs can take longer; their partitions and the
// quorum are protected all the same.
const startTooLong = 20 * time.Minute

// stopTooLong is how long the others wait for a Pod that the kubelet should have killed.
const stopTooLong = 15 * time.Minute

// endlessCrashes is after how many crashes in a row nobody waits for a node any more.
const endlessCrashes = 3

// steadyRun is how long a process runs that ends a row of crashes. Kubernetes counts all restarts in the life of a Pod.
const steadyRun = 30 * time.Minute

const outOfService = "if it is gone for good, delete it or taint it with node.kubernetes.io/out-of-service"

// Of is the state of a node.
func Of(f Facts) State {
	switch {
	case f.Pod == nil:
		return withoutPod(f)
	case !f.Pod.DeletionTimestamp.IsZero():
		return stopping(f)
	case IsOver(f.Pod) && f.Kept != "":
		return State{Broken, ReasonEvicted, fmt.Sprintf("its Pod has ended (%s), and is not replaced: %s", f.Pod.Status.Reason, f.Kept), true}
	case IsOver(f.Pod):
		return State{Starting, ReasonEvicted, fmt.Sprintf("its Pod has ended (%s %s) and is being replaced", f.Pod.Status.Reason, f.Pod.Status.Message), true}
	case f.Pod.Spec.NodeName == "":
		return unscheduled(f)
	case isLost(f):
		return State{Lost, ReasonNodeLost, fmt.Sprintf("Kubernetes Node %s is not ready; %s", f.Pod.Spec.NodeName, outOfService), false}
	}
	return cmp.Or(hanging(f), onItsMachine(f))
}

// hanging is the state of a node that only a restart brings back; the zero value for any other.
func hanging(f Facts) State {
	isFenced := f.Member != nil && f.Member.Fenced && f.Member.FencedFor > fencedTooLong && !IsAlwaysReady(f.Pod)
	switch {
	case !isFenced && f.SilentFor <= silentTooLong, !HasBeenReady(f.Pod):
		return State{}
	case isFenced:
		return State{Hanging, ReasonFenced, fmt.Sprintf("its process runs and has been fenced for more than %s", fencedTooLong), false}
	}
	return State{Hanging, ReasonSilent, fmt.Sprintf("its process runs and has not followed the leader of the quorum for more than %s", silentTooLong), false}
}

func onItsMachine(f Facts) State {
	switch state := notRunning(f.Pod); {
	case isStillStarting(f):
		return stillStarting(f.Pod)
	case !state.Stopped && !IsReady(f.Pod) && !HasProcess(f.Pod) && f.Now.Sub(awaitsContainerSince(f)) > containerTooLong:
		return State{Broken, ReasonNoContainer, fmt.Sprintf("its container has not been created for more than %s: see the Events of Pod %s", containerTooLong, f.Pod.Name), true}
	case state.Kind != "":
		return state
	case hasStalled(f.Pod):
		return State{Starting, ReasonStarting, "Kafka has been ready, and does not accept connections now: it is restarted if it does not follow the controllers either", false}
	case !IsReady(f.Pod):
		return State{Starting, ReasonStarting, "Kafka is starting: it may be recovering its logs, or waiting for the controllers", false}
	}
	state := asMember(f.Member, f.Pod)
	if why := whyOnlyKafka(f.Pod); why != "" && state.Kind == Running {
		return State{Running, ReasonContainer, why, false}
	}
	return state
}

// awaitsContainerSince leaves out the time for which the Pod had no machine, the machine was away, or an earlier process ran.
func awaitsContainerSince(f Facts) time.Time {
	since := notReadySince(f.Pod)
	if status := kafkaStatus(f.Pod); status != nil && status.State.Terminated != nil && status.State.Terminated.FinishedAt.After(since) {
		since = status.State.Terminated.FinishedAt.Time
	}
	for _, condition := range f.Pod.Status.Conditions {
		if condition.Type == corev1.PodScheduled && condition.LastTransitionTime.After(since) {
			since = condition.LastTransitionTime.Time
		}
	}
	for _, condition := range f.Machine.Status.Conditions {
		if condition.Type == corev1.NodeReady && condition.LastTransitionTime.After(since) {
			return condition.LastTransitionTime.Time
		}
	}
	return since
}

func isStillStarting(f Facts) bool {
	return !IsReady(f.Pod) && HasProcess(f.Pod) && f.Now.Sub(startingSince(f.Pod)) > startTooLong
}

func stillStarting(pod *corev1.Pod) State {
	return State{Broken, ReasonStillStarting, fmt.Sprintf("Kafka has been starting for more than %s. See kubectl logs %s: if it neither recovers its logs nor waits for the controllers, delete the Pod", startTooLong, pod.Name), false}
}

func withoutPod(f Facts) State {
	switch {
	case f.Idle.Reason != "":
		return State{Broken, f.Idle.Reason, f.Idle.Message, true}
	case f.Problem != "":
		return State{Broken, ReasonSpec, f.Problem, true}
	case f.Awaits != "":
		return State{Broken, ReasonExternalAddress, f.Awaits, true}
	case f.Refused != "":
		return State{Broken, ReasonRefused, f.Refused, true}
	}
	return State{Starting, ReasonStarting, "its Pod is being created", true}
}

func stopping(f Facts) State {
	if isLost(f) {
		return State{Lost, ReasonStopping, fmt.Sprintf("its Pod cannot stop, because Kubernetes Node %s is not ready; %s", f.Pod.Spec.NodeName, outOfService), false}
	}
	if f.Now.Sub(f.Pod.DeletionTimestamp.Time) > stopTooLong { // that is when its grace period has ended
		return State{Lost, ReasonStopping, fmt.Sprintf("its Pod does not stop: see the Events and finalizers of Pod %s. If a disk hangs, reboot Kubernetes Node %s", f.Pod.Name, f.Pod.Spec.NodeName), false}
	}
	return State{Stopping, ReasonStopping, "its Pod is stopping", false}
}

func unscheduled(f Facts) State {
	for _, condition := range f.Pod.Status.Conditions {
		if condition.Type == corev1.PodScheduled && condition.Status == corev1.ConditionFalse && condition.Reason == corev1.PodReasonUnschedulable {
			return State{Broken, ReasonUnschedulable, condition.Message + f.Unbound, true}
		}
	}
	if f.Now.Sub(f.Pod.CreationTimestamp.Time) > containerTooLong {
		return State{Broken, ReasonNoContainer, fmt.Sprintf("no scheduler has taken its Pod for more than %s: check its schedulerName and schedulingGates", containerTooLong), true}
	}
	return State{Starting, ReasonStarting, "its Pod is being scheduled", true}
}

// isLost reports whether the Node of a Pod is gone or does not answer.
func isLost(f Facts) bool {
	if f.Pod.Spec.NodeName == "" {
		return false
	}
	if f.Machine == nil {
		return true
	}
	for _, condition := range f.Machine.Status.Conditions {
		if condition.Type == corev1.NodeReady {
			return condition.Status != corev1.ConditionTrue
		}
	}
	return false
}

// asMember is the state of a node whose Pod is ready.
func asMember(m *Member, pod *corev1.Pod) State {
	switch {
	case m == nil:
		return State{Kind: Running, Reason: ReasonRunning}
	case m.Fenced && m.FencedFor > startTooLong && IsAlwaysReady(pod):
		return stillStarting(pod)
	case m.Fenced:
		return State{Starting, ReasonFenced, "Kafka runs, but the controllers have fenced it", false}
	case m.Lag != "":
		return State{CatchingUp, ReasonCatchingUp, "it is not in sync with " + m.Lag + " yet", false}
	}
	return State{Kind: Running, Reason: ReasonRunning}
}
