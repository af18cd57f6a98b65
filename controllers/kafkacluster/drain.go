package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/rollout"
	"koperator.dev/koperator/internal/pods"
)

// drainTaints are those of autoscalers that are about to remove a machine.
var drainTaints = []string{"ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted"}

// isDrained tells whether a machine is being emptied.
func isDrained(node *corev1.Node) bool {
	return node != nil && (node.Spec.Unschedulable || slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool { return slices.Contains(drainTaints, t.Key) }))
}

// releasable are the nodes on a machine that is being emptied, as far as they may stop together. A broker with a local disk cannot come
// back before its machine does, so to wait for the first would hold up the drain for ever.
func (s *scope) releasable() []int32 {
	machine := s.machineToEmpty()
	if machine == "" {
		return nil
	}
	isThere := func(m *member) bool { return m.machine() == machine }
	plan := s.planEvictions(isThere)
	var ids []int32
	// The restart that such a controller waits for could wait for a broker that is evicted meanwhile.
	if !slices.ContainsFunc(plan.Waits, func(w rollout.Wait) bool { return w.Code == rollout.WaitLastKnown }) {
		for _, step := range plan.Restart {
			ids = append(ids, step.ID)
		}
	}
	for _, m := range s.members {
		// Kubernetes does not evict a Pod that keeps crashing, either, while the budget has none to spare.
		if isThere(m) && m.state.Stopped && m.whyDiskIsLost() == "" && !s.mayRestoreQuorum(m) {
			ids = append(ids, m.id)
		}
	}
	if s.isAnotherStopping() {
		return slices.DeleteFunc(ids, func(id int32) bool { return s.member(id).notes.isReady })
	}
	return ids
}

// planEvictions treats the eviction of some nodes like their restart.
func (s *scope) planEvictions(goes func(*member) bool) rollout.Plan {
	facts := s.rolloutFacts()
	facts.MaxUnavailable, facts.AddressesPending = len(facts.Nodes), ""
	for i := range facts.Nodes {
		n, m := &facts.Nodes[i], s.members[i]
		n.Reason, n.Has, n.Next, n.Attempt, n.Untried, n.Unreached, n.Held = "", "same", "same", "", false, "", rollout.Hold{}
		// Who catches up could be needed by the time that it is evicted. The other brokers wait for it.
		if goes(m) && !s.catchesUp(m) && !s.awaitsNeighbour(m) {
			n.Reason = "its machine is being emptied"
		}
		if lost := m.whyDiskIsLost(); lost != "" {
			n.Held = rollout.Hold{Code: codeClaimTerminating, Message: lost}
		}
	}
	return rollout.Next(facts)
}

// awaitsNeighbour tells whether a controller would take the quorum with it while a broker is left on a machine that is being emptied.
// That one could neither follow nor shut down.
func (s *scope) awaitsNeighbour(m *member) bool {
	isNeighbour := func(other *member) bool {
		return isPureBroker(other) && other.pod != nil && other.pod.Spec.NodeName == m.machine()
	}
	return m.controller && m.state.Serves() && isDrained(s.nodes[m.machine()]) && s.count(isController) <= 2 && slices.ContainsFunc(s.members, isNeighbour)
}

// lastingWaits can hold up a drain until somebody acts. Any other one passes, or has its cause in the status anyway.
var lastingWaits = []string{rollout.WaitMinInSyncReplicas, rollout.WaitNoLeader, rollout.WaitUnprotected, rollout.WaitQuorumMajority, rollout.WaitCatchingUp}

// reportEvictions says why a drain waits. kubectl only names the disruption budget.
func (s *scope) reportEvictions() {
	isDrainedOff := func(m *member) bool { return isDrained(s.nodes[m.machine()]) }
	if !slices.ContainsFunc(s.members, isDrainedOff) {
		return
	}
	for _, m := range s.members {
		if isDrainedOff(m) && s.catchesUp(m) {
			s.wait(m, actionEvict, rollout.WaitCatchingUp, "%s", m.state.Message)
		}
	}
	for _, w := range s.planEvictions(isDrainedOff).Waits {
		if m := s.member(w.ID); isDrainedOff(m) && slices.Contains(lastingWaits, w.Code) {
			s.wait(m, actionEvict, w.Code, "%s", w.Message)
		}
	}
}

// isAnotherStopping tells whether a node stops that was not released. Those that are ready stay beside it.
func (s *scope) isAnotherStopping() bool {
	return slices.ContainsFunc(s.members, func(m *member) bool {
		return m.pod != nil && m.state.Kind == nodestate.Stopping && !mayBeEvicted(m.pod)
	})
}

func (s *scope) withdrawReleases(ctx context.Context) error {
	var failures []error
	for _, m := range s.members {
		if m.machine() != "" && mayBeEvicted(m.pod) && s.isReleaseOutdated(m) {
			failures = append(failures, s.label(ctx, m, false, ""))
		}
	}
	return errors.Join(failures...)
}

// isReleaseOutdated tells whether something has happened that the release of a node did not reckon with.
func (s *scope) isReleaseOutdated(m *member) bool {
	known := strings.Fields(m.pod.Annotations[v1beta1.AnnotationReleasedWithout])
	isNews := func(id string) bool { return !slices.Contains(known, id) }
	return m.whyDiskIsLost() != "" || m.notes.isReady && (s.isAnotherStopping() || slices.ContainsFunc(s.awayWith(nil), isNews))
}

// awayWith are the ids of the nodes that the cluster does without if some are evicted.
func (s *scope) awayWith(released []int32) []string {
	var ids []string
	for _, m := range s.members {
		if m.machine() == "" || !m.notes.isReady || slices.Contains(released, m.id) {
			ids = append(ids, strconv.Itoa(int(m.id)))
		}
	}
	return ids
}

// recoversWithin is how long a drain waits for a controller that keeps crashing. After that, its machine may be the cause.
const recoversWithin = 10 * time.Minute

// mayRestoreQuorum tells whether the next start of a controller that keeps crashing may be what the quorum waits for. The kubelet tries
// at any moment, and a label would stay until a pass has waited for Kafka. A quorum of one or two does not outlast a drain anyway.
func (s *scope) mayRestoreQuorum(m *member) bool {
	hasJustCrashed := m.state.Reason == nodestate.ReasonCrashing && s.now.Sub(pods.ReadySince(m.pod)) < recoversWithin
	return m.controller && hasJustCrashed && s.count(isController) > 2 && rollout.Needed(s.rolloutFacts())[m.id]
}

// stillReleasable looks at Pods, Kafka and claims once more before another node is let go, as a restart does: no budget stands between the label and
// the eviction. First those whose turn is over lose their labels and the budgets are closed, or somebody else could be evicted after the look.
func (s *scope) stillReleasable(ctx context.Context, ids []int32) ([]int32, error) {
	labelled := slices.DeleteFunc(slices.Clone(ids), func(id int32) bool { return !mayBeEvicted(s.member(id).pod) })
	if len(labelled) == len(ids) {
		return ids, nil
	}
	if err := s.prepareRelease(ctx, labelled, ids); err != nil {
		return labelled, err
	}
	if fresh, err := s.lookAgain(ctx); err != nil || !fresh {
		return labelled, err
	}
	if again := s.releasable(); !slices.Equal(again, ids) {
		return slices.DeleteFunc(labelled, func(id int32) bool { return !slices.Contains(again, id) }), nil
	}
	for _, id := range ids {
		if err := s.requireClaims(ctx, s.member(id)); err != nil {
			return nil, err
		}
	}
	// Kafka and the claims may have been slow. No budget holds back a Pod with the label, whoever has stopped meanwhile.
	if fresh, err := s.podsAreAsSeen(ctx); err != nil || !fresh {
		return labelled, err
	}
	return ids, nil
}

func (s *scope) prepareRelease(ctx context.Context, labelled, all []int32) error {
	if err := s.memory.refusedRelease.recall(s.now); err != nil {
		return err
	}
	err := s.allowEvictions(ctx, labelled, 0, 0)
	for _, id := range all {
		if err == nil && !slices.Contains(labelled, id) {
			err = s.markToStop(ctx, s.member(id))
		}
	}
	return err
}

// turnToEmpty is how long the nodes of one machine may go. `kubectl drain` tries again every five seconds.
const turnToEmpty = time.Minute

// machineToEmpty is the machine whose nodes may go now; empty if there is none. A machine can be cordoned for weeks before somebody
// drains it, and nothing tells when that begins. So none waits for another: while all is well, the disruption budgets let one go
// wherever it is asked for, and after that each machine has its turn.
func (s *scope) machineToEmpty() string {
	var machines []string
	for _, m := range s.members {
		if name := m.machine(); isDrained(s.nodes[name]) && !slices.Contains(machines, name) {
			machines = append(machines, name)
		}
	}
	if len(machines) == 0 || len(machines) > 1 && s.mayAnyoneGo() {
		return ""
	}
	slices.Sort(machines)
	return machines[s.now.Unix()/int64(turnToEmpty.Seconds())%int64(len(machines))]
}

// mayAnyoneGo tells whether the disruption budgets let one node go, whichever it is.
func (s *scope) mayAnyoneGo() bool {
	if slices.ContainsFunc(s.members, func(m *member) bool { return m.state.Reason == nodestate.ReasonContainer }) {
		return false // for Kubernetes, it is the one that has gone
	}
	brokers, controllers := s.evictions()
	return controllers > 0 && (brokers > 0 || !slices.ContainsFunc(s.members, isPureBroker))
}

// machine is the Kubernetes Node that a node runs on; empty if it has none or is stopping.
func (m *member) machine() string {
	if m.pod == nil || !m.pod.DeletionTimestamp.IsZero() {
		return ""
	}
	return m.pod.Spec.NodeName
}

// mayBeEvicted tells whether a Pod is out of its disruption budget.
func mayBeEvicted(pod *corev1.Pod) bool { return pod != nil && pod.Labels[v1beta1.LabelReleased] != "" }

// letGo labels the Pods of these nodes, and keeps all others. The label takes a Pod out of its disruption budget.
func (s *scope) letGo(ctx context.Context, ids []int32) error {
	without := strings.Join(s.awayWith(ids), " ")
	var failures []error
	for _, m := range s.members {
		if m.pod == nil || !m.pod.DeletionTimestamp.IsZero() {
			continue
		}
		if mayGo := slices.Contains(ids, m.id); mayGo != mayBeEvicted(m.pod) {
			failures = append(failures, s.label(ctx, m, mayGo, without))
		} else if mayGo && without != m.pod.Annotations[v1beta1.AnnotationReleasedWithout] {
			failures = append(failures, s.annotate(ctx, m.pod, v1beta1.AnnotationReleasedWithout, without))
		}
		if err := s.cancelStop(ctx, m); err != nil {
			failures = append(failures, err)
		}
	}
	return errors.Join(failures...)
}

// label releases a Pod, and notes which nodes the cluster then does without. Or it takes the release back.
func (s *scope) label(ctx context.Context, m *member, mayGo bool, without string) error {
	var value, note any
	labelled := m.pod.DeepCopy() // what comes next in this pass has to know
	delete(labelled.Labels, v1beta1.LabelReleased)
	delete(labelled.Annotations, v1beta1.AnnotationReleasedWithout)
	if mayGo {
		value, note = "true", without
		labelled.Labels[v1beta1.LabelReleased] = "true"
		metav1.SetMetaDataAnnotation(&labelled.ObjectMeta, v1beta1.AnnotationReleasedWithout, without)
	}
	metadata := map[string]any{
		"labels": map[string]any{v1beta1.LabelReleased: value}, "annotations": map[string]any{v1beta1.AnnotationReleasedWithout: note},
	}
	if m.markedVersion != "" {
		metadata["resourceVersion"] = m.markedVersion
	}
	if err := s.patch(ctx, m.pod, map[string]any{"metadata": metadata}); err != nil {
		err = fmt.Errorf("releasing %s for eviction: %w", m.title(), err)
		if m.markedVersion != "" && refusal(err) != "" {
			s.memory.refusedRelease = failedStop{s.now, err}
		}
		return err
	}
	m.pod = labelled
	return nil
}
