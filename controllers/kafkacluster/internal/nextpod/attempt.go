package nextpod

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/snapshot"
)

// RestartAttempt returns the attempt to store before a node is stopped for a change. It includes earlier changes that the node has not
// served with.
func RestartAttempt(n *snapshot.Node) inventory.Attempt {
	if n.Attempt.Changes == "" || n.State.Serves() {
		return attempt(n, n.Changes)
	}
	return attempt(n, inventory.AppendMissing(strings.Split(n.Attempt.Changes, ","), n.Changes))
}

// attempt keeps naming the current Pod while that is still on trial, because it may not be stopped after all. See Renewed.
func attempt(n *snapshot.Node, changes []string) inventory.Attempt {
	if n.State.Kind == nodestate.Starting && n.OnTrial() != "" {
		return inventory.NewAttempt(n.Running.Configuration, changes)
	}
	return inventory.NewAttempt(n.NextConfiguration(), changes)
}

// Renewed returns the attempt of a Pod that is created from the spec now. The spec may have changed since the node was stopped.
func Renewed(n *snapshot.Node) inventory.Attempt {
	if n.Attempt.Configuration == "" {
		return n.Attempt
	}
	return inventory.Attempt{Configuration: n.NextConfiguration(), Changes: n.Attempt.Changes}
}

// IsAttemptOver reports whether a node serves again, or has failed or been paused before it was stopped. In that case, its next Pod may
// come hours later, when changes are on hold.
func IsAttemptOver(n *snapshot.Node) bool {
	isStuck := n.State.Kind == nodestate.Lost || n.State.Kind == nodestate.Hanging || n.Paused != ""
	wasNotStopped := n.HasLivePod() && n.Attempt.Configuration != n.Running.Configuration
	return n.Attempt.Exists() && (n.State.Serves() || isStuck && wasNotStopped)
}

// addChange makes the replacement of a Pod follow the spec. A node that was down anyway blames no change if it stays down. But the
// correction of a failed change can be wrong too, and then no other node may get it.
func (p *Planner) addChange(d *Decision, n *snapshot.Node) {
	if d.Attempt = attempt(n, nil); n.Attempt.Changes != "" {
		d.Attempt = RestartAttempt(n)
	}
	isOnlyForChange := d.Why == n.Difference && !n.Running.RestartRequested
	getsChangeAnyway := isChangeDecided(n) && !nodestate.IsOver(n.Pod)
	d.DryRun, d.KeepIfRefused = !p.survey.IsInitialVoter(n.Node), isOnlyForChange || getsChangeAnyway
}

// requestedAttempt follows the spec if a user has requested the restart and then deleted the Pod. The gate never stops a starting broker,
// or a controller without a quorum, and the change may be their cure.
func (p *Planner) requestedAttempt(n *snapshot.Node) inventory.Attempt {
	isForced := n.Running.RestartRequested && isDeletedByUser(n.Pod) && n.Difference != ""
	if !isForced || n.Attempt.Exists() || !p.mayChange(n) {
		return inventory.Attempt{}
	}
	// A node that did not work may stay down for the old cause, and the next node needs the cure too. A combined node can stay ready
	// without a quorum, but cannot become ready.
	lacksQuorum := inventory.IsCombined(n.Node) && meta.IsStatusConditionFalse(p.survey.Resource.Status.Conditions, v1beta1.ConditionQuorumAvailable)
	if n.Running.Process == "" || lacksQuorum {
		return attempt(n, nil)
	}
	return attempt(n, n.Changes)
}

// isDeletedByUser excludes Pods that the gate stops, and Pods that Kubernetes evicts, perhaps together with many others.
func isDeletedByUser(pod *corev1.Pod) bool {
	isEvicted := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue
	})
	return !isEvicted && pod.Annotations[v1beta1.AnnotationStopping] == ""
}
