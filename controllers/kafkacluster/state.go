package kafkacluster

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/quorum"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// stateOf is what state a node is in, as far as Kubernetes knows, and Kafka, if it has been asked.
func (s *scope) stateOf(m *member) nodestate.State {
	facts := nodestate.Facts{Now: s.now, Pod: m.pod, Member: s.asMember(m)}
	if m.pod == nil {
		facts.Idle, facts.Problem, facts.Awaits = s.whyIdle(m), m.problem, m.awaits
		if s.hasNeverRun(m) {
			facts.Refused = s.shared.whyRefused(m.id)
		}
		return nodestate.Of(facts)
	}
	facts.Machine, facts.SilentFor = s.nodes[m.pod.Spec.NodeName], s.silentFor(m)
	if nodestate.IsOver(m.pod) {
		facts.Kept = m.whyDiskIsLost()
	}
	if m.pod.Spec.NodeName == "" {
		facts.Unbound = m.unboundVolumes()
	}
	state := nodestate.Of(facts)
	if state.Serves() && s.kafkaErr != nil && s.quorum == nil && s.isLockedOut(m) {
		return nodestate.State{Kind: nodestate.Broken, Reason: codeExpired, Message: "the certificate has expired that it was started with, so that nobody connects to it"}
	}
	return state
}

// hasNeverRun tells whether Kafka does not know a node. The others wait for one that has run before, also if its Pod is refused: theirs
// might be refused, too.
func (s *scope) hasNeverRun(m *member) bool {
	if s.kafkaCluster == nil || s.quorum == nil || s.isRegistered(m) {
		return false
	}
	return !slices.ContainsFunc(slices.Concat(s.quorum.Voters, s.quorum.Observers), func(r kafka.QuorumReplica) bool { return r.ID == m.id })
}

// whyIdle says why a node is not to have a Pod now.
func (s *scope) whyIdle(m *member) nodestate.Idle {
	paused, lost := s.whyPaused(m), s.whyVolumeLost(m)
	switch {
	case s.cluster.Spec.Stopped:
		return nodestate.Idle{Reason: nodestate.ReasonStopped, Message: "spec.stopped is true"}
	case !m.wantsPod():
		return nodestate.Idle{Reason: nodestate.ReasonRemoved, Message: "the node is being removed"}
	case m.foreign != "":
		return nodestate.Idle{Reason: codeForeign, Message: "one of its volumes belongs to another Kafka cluster"}
	case s.wouldGuessID(m):
		return nodestate.Idle{Reason: codeForeign, Message: "nothing says which Kafka cluster its volumes belong to: copy cluster.id from their meta.properties into the annotation " + v1beta1.AnnotationClusterID + " of the claims"}
	case s.awaitsControllers(m) && m.lastPod() == nil:
		return nodestate.Idle{Reason: codeRebuild, Message: "it waits for the claims of the controllers: see the condition SpecAccepted"}
	case s.isCopy():
		return nodestate.Idle{Reason: codeForeign, Message: whyCopyStaysDown}
	case m.config == nil && s.whyUnreadable() != "":
		return nodestate.Idle{Reason: codeVersion, Message: s.whyUnreadable()}
	case paused != "" && m.config == nil && len(m.claims) == 0:
		return nodestate.Idle{Reason: nodestate.ReasonPaused, Message: "the node is new, and " + paused}
	case lost != "":
		return nodestate.Idle{Reason: codeRebuild, Message: lost}
	}
	return nodestate.Idle{}
}

// awaitsControllers tells whether a node gets nothing new until a controller has its claim again. The notes on that say which volumes
// a broker had, and whether it may start here at all.
func (s *scope) awaitsControllers(m *member) bool {
	return s.metadataLost && (m.controller || m.lastPod() == nil)
}

const whyCopyStaysDown = "the volumes of the controllers are copies from another namespace, whose cluster these nodes would join: restore them into that namespace. " +
	"If that cluster is gone, correct the namespace in the annotation " + v1beta1.AnnotationInitialControllers + " of their claims"

// isCopy tells whether the first controllers of the cluster had their host names in another namespace.
func (s *scope) isCopy() bool {
	return s.established && !strings.Contains(s.initialControllers, "."+s.cluster.Namespace+".svc")
}

// asMember is what Kafka says of a broker.
func (s *scope) asMember(m *member) *nodestate.Member {
	if s.kafkaCluster == nil || !m.broker {
		return nil
	}
	isFenced := !s.kafkaCluster.Serves(m.id)
	return &nodestate.Member{
		Fenced: isFenced, Lag: s.lags[m.id],
		FencedFor: s.lasts(s.memory.fencedSince, m.id, isFenced && s.isPastRecovery(m)),
	}
}

// isPastRecovery does not believe a Pod that was ready only in the past: a kubelet that restarts calls it so for a moment. A broker that
// recovers its logs follows the quorum, and one that is frozen does not.
func (s *scope) isPastRecovery(m *member) bool {
	return m.notes.isReady || nodestate.HasBeenReady(m.pod) && (s.quorum == nil || !quorum.Follows(s.quorum, m.id))
}

// silentFor is how long a controller has not followed the leader, nor come any closer. A combined node is judged by its broker.
func (s *scope) silentFor(m *member) time.Duration {
	if m.broker || s.quorum == nil {
		return 0
	}
	if s.quorum.Leader < 0 || !nodestate.HasBeenReady(m.pod) || quorum.Follows(s.quorum, m.id) {
		delete(s.memory.behind, m.id)
		return 0
	}
	closest, isKnown := s.memory.behind[m.id]
	if !isKnown {
		closest = distance{map[string]int64{}, s.now}
	}
	for directory, lag := range s.quorum.LagsOf(m.id) {
		if least, isKnown := closest.lags[directory]; !isKnown || lag < least {
			closest.lags[directory], closest.since = lag, s.now
		}
	}
	s.memory.behind[m.id] = closest
	return s.now.Sub(closest.since)
}

// lasts is how long something has been seen to be true of a node. since has when that began, by node.
func (s *scope) lasts(since map[int32]time.Time, id int32, isTrue bool) time.Duration {
	if !isTrue {
		delete(since, id)
		return 0
	}
	if _, known := since[id]; !known {
		since[id] = s.now
	}
	return s.now.Sub(since[id])
}

// findStates finds out what state every node is in.
func (s *scope) findStates() {
	for _, m := range s.members {
		m.state = s.stateOf(m)
	}
}

// assess determines the phase of each node, after all steps of the pass.
func (s *scope) assess() {
	s.findStates()
	for _, m := range s.members {
		m.phase = m.phaseNow()
	}
}

func (m *member) phaseNow() v1beta1.NodePhase {
	switch {
	case m.leaving() && (m.removing || !m.broker): // a controller holds no data
		return v1beta1.NodeRemoving
	case m.leaving():
		return v1beta1.NodeDraining
	}
	switch m.state.Kind {
	case nodestate.Running, nodestate.CatchingUp:
		return v1beta1.NodeRunning
	case nodestate.Stopping:
		return v1beta1.NodeRestarting
	case nodestate.Broken:
		switch m.state.Reason {
		case nodestate.ReasonUnschedulable, nodestate.ReasonExternalAddress, nodestate.ReasonPaused, nodestate.ReasonStopped:
			return v1beta1.NodePending
		case nodestate.ReasonStillStarting:
			return v1beta1.NodeJoining
		}
		return v1beta1.NodeFailed
	case nodestate.Lost:
		return v1beta1.NodeFailed
	case nodestate.Starting, nodestate.Hanging:
	}
	if m.pod == nil || !nodestate.HasProcess(m.pod) {
		return v1beta1.NodePending
	}
	return v1beta1.NodeJoining
}

// trouble is what is wrong with a node, as one word and as a sentence; empty if nothing is.
func (m *member) trouble() verdict {
	switch {
	case m.problem != "":
		return verdict{nodestate.ReasonSpec, m.problem}
	case m.state.Serves() && m.state.Reason != nodestate.ReasonContainer:
		return verdict{}
	case m.state.Kind == nodestate.Broken && m.attempt() != "":
		return verdict{m.state.Reason, fmt.Sprintf("it does not run since a change of %s: %s", reconcile.Shorten(m.attempt(), longestAttempt), m.state.Message)}
	}
	return verdict{m.state.Reason, m.state.Message}
}

// longestAttempt leaves room for what is wrong.
const longestAttempt = 200

// unboundVolumes names the claims that a Pod is waiting for, because the scheduler's message does not.
func (m *member) unboundVolumes() string {
	var unbound []string
	for _, name := range m.volumes() {
		claim := m.claims[name]
		if claim == nil || claim.Status.Phase == corev1.ClaimBound {
			continue
		}
		class := "the default StorageClass"
		if claim.Spec.StorageClassName != nil {
			class = "StorageClass " + *claim.Spec.StorageClassName
		}
		unbound = append(unbound, fmt.Sprintf("volume %s (claim %s, %s)", name, claim.Name, class))
	}
	if len(unbound) == 0 {
		return ""
	}
	return "; not bound: " + strings.Join(unbound, ", ")
}

// see takes what Kafka says of its brokers and partitions.
func (s *scope) see(described *kafka.Cluster) {
	s.kafkaCluster, s.lags, s.failedDisks = described, nodestate.Lags(described), nodestate.FailedDisks(described)
	s.shared.runsWith(described.MetadataVersion)
}
