package kafkacluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/removal"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// removeNodes takes the next step for each node that is no longer in the spec. Such a node keeps running until Kafka
// itself reports nothing on it.
func (s *scope) removeNodes(ctx context.Context) error {
	logDirs := s.logDirsOf(ctx, actionRemove, (*member).leaving)
	var failures []error
	for _, m := range s.members {
		if m.leaving() {
			if err := s.removeMember(ctx, m, logDirs[m.id]); err != nil {
				failures = append(failures, fmt.Errorf("%s: %w", m.title(), err))
			}
		}
	}
	return errors.Join(failures...)
}

// logDirsOf reads the log directories of brokers. Those that do not answer are missing in the result.
func (s *scope) logDirsOf(ctx context.Context, action action, which func(*member) bool) map[int32][]kafka.LogDir {
	if s.kafkaCluster == nil {
		return nil
	}
	var ids []int32
	for _, m := range s.members {
		if which(m) && (m.broker || s.isRegistered(m)) && m.notes.isReady {
			ids = append(ids, m.id)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	dirs, err := s.admin.LogDirs(ctx, ids)
	if err != nil {
		s.wait(nil, action, "LogDirsUnknown", "the log directories could not be read: %v", err)
	}
	return dirs
}

func (s *scope) removeMember(ctx context.Context, m *member, dirs []kafka.LogDir) error {
	if m.foreign != "" {
		s.wait(m, actionRemove, codeForeign, "one of its volumes belongs to another Kafka cluster, %s: delete its claims if nobody needs their data", m.foreign)
		return nil
	}
	if paused := s.whyPaused(m); paused != "" {
		s.wait(m, actionRemove, codePaused, "%s", paused)
		return nil
	}
	step := removal.Next(s.removalFacts(m, dirs))
	m.removing = step.Removing()
	if step.Message != "" {
		s.wait(m, actionRemove, step.Code, "%s%s%s", s.steadyMessage(m, step), s.engineHint(step.Code == removal.CodeReplicas), m.forSuccessor())
	}
	switch step.Action {
	case removal.Keep:
		return s.release(ctx, m, "")
	case removal.DeletePod:
		return s.stopForGood(ctx, m, dirs)
	case removal.Release:
		return s.release(ctx, m, "without a Pod")
	case removal.Unregister:
		if err := s.admin.UnregisterBroker(ctx, m.id); err != nil {
			return fmt.Errorf("unregistering: %w", err)
		}
	case removal.DeleteClaims:
		return s.deleteClaims(ctx, m)
	case removal.Done:
		// The registration of a controller would block later upgrades of metadata.version.
		if m.controller && s.canUnregisterControllers() {
			if err := s.admin.UnregisterController(ctx, m.id); err != nil {
				return err
			}
		}
		return s.deleteRest(ctx, m)
	case removal.Wait:
	}
	return nil
}

// steadyMessage keeps the count of replicas in a message for a while. Otherwise the whole status would be written for each one that moves.
// All brokers get their new counts in the same pass.
func (s *scope) steadyMessage(m *member, step removal.Step) string {
	if step.Code != removal.CodeReplicas {
		return step.Message
	}
	counts := s.memory.counts.Of(s.now.Truncate(whileWaiting).UTC().String(), func() map[int32]string { return map[int32]string{} })
	counts[m.id] = cmp.Or(counts[m.id], step.Message)
	return counts[m.id]
}

// engineHint tells a user how to have the replicas moved that a broker or volume waits for, if nothing would move them.
func (s *scope) engineHint(holdsReplicas bool) string {
	if !holdsReplicas || cluster.Engine(s.cluster) != "" {
		return ""
	}
	return "; to have Koperator move them, add `rebalancing: {}` to the spec"
}

// forSuccessor says who waits for the end of a node.
func (m *member) forSuccessor() string {
	if m.successor == "" {
		return ""
	}
	return fmt.Sprintf(". The node with the same id that is to be a %s starts after that", m.successor)
}

// stopForGood stops a node that Kafka has nothing on. The claims are released after that and not before, so that a Pod that is lost in
// between comes back.
func (s *scope) stopForGood(ctx context.Context, m *member, dirs []kafka.LogDir) error {
	if s.disrupted {
		return nil
	}
	if err := s.recallFailedStop(m); err != nil {
		return err
	}
	if granted, err := s.takeGrant(ctx, m, actionRemove); err != nil || !granted {
		return err
	}
	if err := s.markToStop(ctx, m); err != nil {
		return err
	}
	if fresh, err := s.specIsAsSeen(ctx); err != nil || !fresh {
		return err
	}
	// It may have got a replica since. Other Pods do not matter to a node that has none.
	if err := s.askKafka(ctx); err != nil || removal.Next(s.removalFacts(m, dirs)).Action != removal.DeletePod {
		return err
	}
	s.disrupted = true
	s.eventWith(s.podOf(m.id), corev1.EventTypeNormal, "Removing", "Remove", "stopping %s, which holds no replicas any more", m.title())
	if err := s.deletePod(ctx, m); err != nil {
		return s.noteFailedStop(m, err)
	}
	return s.release(ctx, m, string(m.pod.UID))
}

// release notes on the claims of a leaving node that it needs no Pod any more, or, without a reason, that it does.
func (s *scope) release(ctx context.Context, m *member, reason string) error {
	for _, name := range m.claimed() {
		if claim := m.claims[name]; (releasedBy(claim) == "") != (reason == "") {
			if err := s.markReleased(ctx, claim, reason); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *scope) removalFacts(m *member, dirs []kafka.LogDir) removal.Facts {
	facts := removal.Facts{
		ID: m.id, Controller: m.controller, Broker: m.broker,
		PodExists:   m.pod != nil,
		ClaimsExist: len(m.claims) > 0,
		Released:    !m.wantsPod(),
		KafkaKnown:  s.kafkaCluster != nil,
		QuorumKnown: s.quorum != nil && s.quorum.Leader >= 0,
	}
	if m.pod != nil {
		facts.PodTerminating = !m.pod.DeletionTimestamp.IsZero()
		facts.PodStopped = m.state.Stopped || m.state.Kind == nodestate.Hanging || m.state.Reason == nodestate.ReasonStillStarting
	}
	if facts.QuorumKnown {
		facts.Voter = slices.ContainsFunc(s.quorum.Voters, func(v kafka.QuorumReplica) bool { return v.ID == m.id })
	}
	if facts.KafkaKnown {
		s.addBrokerFacts(&facts)
	}
	if dirs != nil {
		facts.LogDirsKnown, facts.LogDirReplicas = true, countReplicas(dirs)
	}
	return facts
}

func (s *scope) addBrokerFacts(facts *removal.Facts) {
	broker, registered := s.kafkaCluster.Brokers[facts.ID]
	facts.Registered, facts.Fenced = registered, broker.Fenced
	facts.LastBroker = true
	for id, other := range s.kafkaCluster.Brokers {
		if id != facts.ID && !other.Fenced {
			facts.LastBroker = false
		}
	}
	for i := range s.kafkaCluster.Partitions {
		if slices.Contains(s.kafkaCluster.Partitions[i].Replicas, facts.ID) {
			facts.Replicas++
		}
	}
}

// countReplicas counts the replicas in readable log directories. A failed volume does not count, or its broker could never
// be removed; the metadata still does.
func countReplicas(dirs []kafka.LogDir) int {
	replicas := 0
	for _, dir := range dirs {
		if dir.Err == nil {
			replicas += dir.Replicas
		}
	}
	return replicas
}

// deleteClaims deletes the volumes of a member, on the proof that removal.Next asks for.
func (s *scope) deleteClaims(ctx context.Context, m *member) error {
	for _, name := range slices.Sorted(maps.Keys(m.claims)) {
		if err := s.deleteClaim(ctx, m, name); err != nil {
			return err
		}
	}
	return nil
}

// deleteClaim deletes the claim of one volume. Nothing else in this program deletes claims, and this needs the proof that
// removal.Next or storage.Next asks for.
func (s *scope) deleteClaim(ctx context.Context, m *member, name string) error {
	for _, other := range m.copies {
		if other.Labels[v1beta1.LabelVolume] == name { // it would be the next to go, and Kafka has never seen it
			if err := s.setAside(ctx, other); err != nil {
				return err
			}
		}
	}
	claim := m.claims[name]
	if !claim.DeletionTimestamp.IsZero() {
		return nil
	}
	err := s.Client.Delete(ctx, claim, client.Preconditions{UID: &claim.UID, ResourceVersion: &claim.ResourceVersion})
	if apierrors.IsConflict(err) {
		return nil // the proof is about an older version of it: the next pass looks again
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("deleting claim of volume %s: %w", name, err)
	}
	s.eventWith(claim, corev1.EventTypeNormal, "ClaimDeleted", "Remove", "deleted claim %s of %s: Kafka reports no replicas on it", claim.Name, m.title())
	return nil
}

// deleteRest deletes the objects of a node that hold no data.
func (s *scope) deleteRest(ctx context.Context, m *member) error {
	secret, err := s.secret(ctx, m.secret)
	if err != nil {
		return err
	}
	var rest []client.Object
	if secret != nil && (metav1.GetControllerOf(secret) == nil || metav1.IsControlledBy(secret, s.cluster)) { // proxies of another cluster can have that name
		rest = append(rest, secret)
	}
	if m.config != nil {
		rest = append(rest, m.config)
	}
	for _, obj := range rest {
		if err := s.Client.Delete(ctx, obj); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting %s: %w", obj.GetName(), err)
		}
	}
	s.eventWith(s.podOf(m.id), corev1.EventTypeNormal, "Removed", "Remove", "removed %s", m.title())
	return s.strikeFromRecord(ctx, m)
}
