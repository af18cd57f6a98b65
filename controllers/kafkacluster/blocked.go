package kafkacluster

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/rollout"
	"koperator.dev/koperator/controllers/internal/storage"
	"koperator.dev/koperator/internal/reconcile"
)

// maxBlockedBy is a bound of the schema.
const maxBlockedBy = 64

// action is a pending change, as status names it.
type action string

const (
	actionReconcile    action = "Reconcile"
	actionStart        action = "Start"
	actionRestart      action = "Restart"
	actionEvict        action = "Evict"
	actionRemove       action = "Remove"
	actionRebuild      action = "Rebuild"
	actionClaimVolume  action = "ClaimVolume"
	actionRemoveVolume action = "RemoveVolume"
	actionConfigure    action = "Configure"
	actionUpgrade      action = "UpgradeMetadata"
	actionCordon       action = "Cordon"
	actionChangeQuorum action = "ChangeQuorum"
	actionOpenListener action = "OpenListener"
	actionReplicate    action = "ChangeReplicationFactor"
)

// of is the action on a node in words, such as "restart of broker 101". That a node does not run needs none, nor does a
// step that failed: their messages speak for themselves.
func (a action) of(title string) string {
	words := map[action]string{
		actionRestart: "restart", actionEvict: "eviction", actionRemove: "removal", actionRebuild: "rebuild", actionClaimVolume: "new volume", actionRemoveVolume: "removal of a volume",
		actionConfigure: "change of a property", actionUpgrade: "upgrade of metadata.version", actionCordon: "cordon", actionChangeQuorum: "change of the quorum", actionOpenListener: "new listener", actionReplicate: "change of a replication factor",
	}[a]
	if words == "" || title == "" {
		return words + title
	}
	return words + " of " + title
}

// wait reports that something blocks a change of a node, or of the whole cluster if m is nil.
func (s *scope) wait(m *member, action action, reason, format string, args ...any) {
	s.waits = append(s.waits, blocked(m, action, reason, fmt.Sprintf(format, args...)))
}

func blocked(m *member, action action, reason, message string) v1beta1.BlockedBy {
	b := v1beta1.BlockedBy{Action: string(action), Reason: reason, Message: shorten(message)}
	if m != nil {
		b.Node = &m.id
	}
	return b
}

// blockedBy is every pending change, with what blocks it and since when. Causes come before what follows from them.
func (s *scope) blockedBy(old []v1beta1.BlockedBy) []v1beta1.BlockedBy {
	all := slices.Concat(s.failed(), s.unhealthy(), s.waits)
	slices.SortStableFunc(all, func(a, b v1beta1.BlockedBy) int { return rankOf(a) - rankOf(b) })
	old = slices.Clone(old)
	all = all[:min(len(all), maxBlockedBy)]
	for i := range all {
		all[i].Since = metav1.NewTime(s.now.Truncate(time.Second))
		// A node can have several that differ in nothing but the message, which changes: one for each of its volumes, say.
		if at := slices.IndexFunc(old, func(o v1beta1.BlockedBy) bool { return isSame(o, all[i]) }); at >= 0 {
			all[i].Since = reconcile.NotInTheFuture(old[at].Since, s.now)
			old = slices.Delete(old, at, at+1)
		}
	}
	return all
}

func isSame(a, b v1beta1.BlockedBy) bool {
	return a.Action == b.Action && (a.Node == nil) == (b.Node == nil) && (a.Node == nil || *a.Node == *b.Node)
}

// Reasons that often follow from others: a node that starts may wait for one that crashes, and a restart may wait for both.
var (
	symptoms     = []string{nodestate.ReasonStarting, nodestate.ReasonStopping, nodestate.ReasonFenced}
	consequences = []string{
		rollout.WaitRestartInProgress, rollout.WaitControllersFirst, rollout.WaitActiveControllerLast, rollout.WaitLastKnown, rollout.WaitQueued,
		storage.CodeRestart, storage.CodeNotRunning, codeWouldNotStart,
	}
)

func rankOf(b v1beta1.BlockedBy) int {
	switch {
	case action(b.Action) == actionReconcile:
		return 0
	case action(b.Action) == actionStart && !slices.Contains(symptoms, b.Reason):
		return 1
	case action(b.Action) == actionStart:
		return 2
	case isIntended(b):
		return 4
	case slices.Contains(consequences, b.Reason):
		return 5
	}
	return 3
}

// isIntended tells whether a restart waits because the spec says so, or an eviction that nobody may have asked for yet. That does not explain
// why a cluster is not ready.
func isIntended(b v1beta1.BlockedBy) bool {
	return action(b.Action) == actionEvict || action(b.Action) == actionRestart && slices.Contains([]string{codeManual, codeWindow, codePaused}, b.Reason)
}

// failed are the steps of this pass that failed.
func (s *scope) failed() []v1beta1.BlockedBy {
	var all []v1beta1.BlockedBy
	for _, failure := range slices.Concat(s.shared.reported(), s.Failures) {
		all = append(all, blocked(nil, actionReconcile, "Error", failure.Error()))
	}
	return all
}

// unhealthy are the nodes that do not run as they should. Of those that leave, only the broken and the lost ones matter: their data cannot leave,
// or they cannot stop.
func (s *scope) unhealthy() []v1beta1.BlockedBy {
	var all []v1beta1.BlockedBy
	for _, m := range s.members {
		if trouble := m.trouble(); trouble.reason != "" && (!m.leaving() || m.state.Kind == nodestate.Lost || m.state.Kind == nodestate.Broken && m.wantsPod()) {
			all = append(all, blocked(m, actionStart, trouble.reason, trouble.message))
		}
		if lost := m.whyDiskIsLost(); lost != "" {
			if s.cluster.Spec.Stopped && m.holdsUpStop() {
				lost = "no node stops, because " + lost + ". Unset spec.stopped for that, or delete the Pod to give up its data"
			}
			all = append(all, blocked(m, actionClaimVolume, codeClaimTerminating, lost))
		}
	}
	return all
}

// summaryOf is a blocked change in one line.
func (s *scope) summaryOf(b v1beta1.BlockedBy) string {
	title := ""
	if b.Node != nil {
		title = s.titleOf(*b.Node)
	}
	if change := action(b.Action).of(title); change != "" {
		return shorten(change + ": " + b.Message)
	}
	return b.Message
}
