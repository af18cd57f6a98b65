package kafkacluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/quorum"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/pods"
)

// changeQuorum makes the controllers of the spec the voters, one change at a time (KIP-853).
func (s *scope) changeQuorum(ctx context.Context) error {
	if s.quorum == nil {
		return nil
	}
	if !s.established && s.quorum.Leader >= 0 {
		// The first start is over. It is written on the claims before anything else can be decided on it.
		return s.establish(ctx)
	}
	if s.cluster.Spec.Paused {
		return nil
	}
	plan := s.planQuorum()
	for _, w := range plan.Waits {
		s.wait(nil, actionChangeQuorum, w.Code, "%s", w.Message)
	}
	if plan.Remove != nil {
		if holds, err := s.stillRemoves(ctx, *plan.Remove); err != nil || !holds {
			return err
		}
		s.disrupted = s.disrupted || !plan.Remove.Dead
	}
	switch {
	case plan.Add != nil:
		if err := s.admin.AddVoter(ctx, *plan.Add); err != nil {
			return fmt.Errorf("adding voter %d: %w", plan.Add.ID, err)
		}
		s.event(corev1.EventTypeNormal, "VoterAdded", "Quorum", "added controller %d to the metadata quorum: %s", plan.Add.ID, plan.Reason)
	case plan.Remove != nil:
		if err := s.admin.RemoveVoter(ctx, plan.Remove.ID, plan.Remove.DirectoryID); err != nil {
			return fmt.Errorf("removing voter %d: %w", plan.Remove.ID, err)
		}
		s.event(corev1.EventTypeNormal, "VoterRemoved", "Quorum", "removed controller %d from the metadata quorum: %s", plan.Remove.ID, plan.Reason)
	}
	return nil
}

func (s *scope) planQuorum() quorum.Plan {
	facts := quorum.Facts{Established: s.established, Wanted: s.wantedVoters(), Quorum: s.quorum, Unaware: s.stranded(), Unheard: s.unheardVoters()}
	for _, m := range s.members {
		if !m.controller || !m.leaving() {
			continue
		}
		if !m.mayVote() {
			facts.Away = append(facts.Away, m.id)
		}
		if m.state.Returns() {
			facts.Returning = append(facts.Returning, m.id)
		}
	}
	return quorum.Next(facts)
}

// noteLeader counts anew after each election, also one that the same node wins. It counts from the end of a look, which can be slow.
func (s *scope) noteLeader() {
	seen := leadership{id: -1, since: s.Clock.Now()}
	if s.quorum != nil {
		seen.id, seen.epoch = s.quorum.Leader, s.quorum.Epoch
	}
	known := s.memory.leader
	if known.id != seen.id || known.epoch != seen.epoch || known.since.After(seen.since) { // a clock can be put back
		s.memory.leader = seen
		clear(s.memory.unheard) // each broker has got another session
	}
}

// unheardVoters counts anew when broker-manager starts, which only makes it wait longer.
func (s *scope) unheardVoters() map[int32]time.Duration {
	unheard := map[int32]time.Duration{}
	for _, voter := range s.quorum.Voters {
		unheard[voter.ID] = s.lasts(s.memory.voterUnheardSince, voter.ID, voter.CaughtUpAgo < 0)
	}
	maps.DeleteFunc(s.memory.voterUnheardSince, func(id int32, _ time.Time) bool { _, votes := unheard[id]; return !votes })
	return unheard
}

// mayVote is false some seconds before Kafka misses a voter. It is not the node's state: a combined node votes although its broker is fenced.
func (m *member) mayVote() bool {
	return m.pod != nil && m.pod.DeletionTimestamp.IsZero() && nodestate.HasProcess(m.pod)
}

// stillRemoves looks again right before a voter is removed. If another one has died meanwhile, or is evicted, the rest may be no majority.
// The removal of a dead voter repairs the quorum, as adding one does, so it does not wait for the grant.
func (s *scope) stillRemoves(ctx context.Context, voter quorum.RemoveVoter) (bool, error) {
	if !voter.Dead {
		if granted, err := s.takeGrant(ctx, nil, actionChangeQuorum); err != nil || !granted {
			return false, err
		}
		if err := s.closeBudgets(ctx); err != nil {
			return false, err
		}
	}
	if fresh, err := s.lookAgain(ctx); err != nil || !fresh || s.quorum == nil {
		return false, err
	}
	again := s.planQuorum()
	return again.Remove != nil && *again.Remove == voter, nil
}

// losesVote tells whether a controller that leaves may still be a voter.
func (s *scope) losesVote(m *member) bool {
	isVoter := func(voter kafka.QuorumReplica) bool { return voter.ID == m.id }
	return m.controller && m.leaving() && (s.quorum == nil || slices.ContainsFunc(s.quorum.Voters, isVoter))
}

// missingVoter is a controller of the spec that runs, and whose vote has not counted since, or lately; nil if there is none. One with a
// blank volume is ready at once, while Kafka still lists its former volume as the voter.
func (s *scope) missingVoter() *member {
	for _, m := range s.members {
		if s.quorum == nil || !m.controller || m.leaving() || !m.state.Serves() {
			continue
		}
		counts := func(voter kafka.QuorumReplica) bool {
			wasHeard := voter.CaughtUpAgo >= 0 && voter.CaughtUpAgo < s.now.Sub(pods.ReadySince(m.pod)) && quorum.Follows(s.quorum, m.id)
			return voter.ID == m.id && (quorum.IsVoterCaughtUp(s.quorum, voter) || wasHeard && !s.observes(m))
		}
		if !slices.ContainsFunc(s.quorum.Voters, counts) {
			return m
		}
	}
	return nil
}

// observes tells whether a node follows the quorum without a vote, or has done so lately.
func (s *scope) observes(m *member) bool {
	return slices.ContainsFunc(s.quorum.Observers, func(r kafka.QuorumReplica) bool { return r.ID == m.id })
}

// establish notes on the claims that the first start of the cluster is over, before anything else can be decided on it. From then on
// no blank volume is formatted as that of an initial voter.
func (s *scope) establish(ctx context.Context) error {
	// A cluster that starts now has had its authorizer from the beginning.
	if err := s.noteOnControllers(ctx, v1beta1.AnnotationAuthorizer, authorizerEnforced); err != nil {
		return err
	}
	if err := s.noteOnControllers(ctx, v1beta1.AnnotationQuorumEstablished, "true"); err != nil {
		return err
	}
	s.established = true
	s.event(corev1.EventTypeNormal, "QuorumEstablished", "Start", "the metadata quorum has %d voters, led by controller %d", len(s.quorum.Voters), s.quorum.Leader)
	return nil
}

// noteOnControllers writes an annotation on the claims of all controllers, which outlive everything else.
func (s *scope) noteOnControllers(ctx context.Context, annotation, value string) error {
	for _, m := range s.members {
		for _, name := range m.claimed() {
			if claim := m.claims[name]; m.controller && m.foreign == "" && claim.Annotations[annotation] != value {
				if err := s.annotate(ctx, claim, annotation, value); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// stranded are the brokers that run, and would not find the controllers without those that leave.
func (s *scope) stranded() []quorum.Broker {
	var stranded []quorum.Broker
	for _, m := range s.members {
		if m.broker && m.state.Kind != nodestate.Broken && s.whyStranded(m) != "" && !s.isEmptied(m) {
			stranded = append(stranded, quorum.Broker{Title: m.title(), Knows: m.notes.controllers, Votes: m.controller})
		}
	}
	return stranded
}

// isEmptied tells whether a broker leaves and has no replicas any more. Its removal may wait for the quorum, and its restart for the removal.
func (s *scope) isEmptied(m *member) bool {
	return m.leaving() && s.kafkaCluster != nil &&
		!slices.ContainsFunc(s.kafkaCluster.Partitions, func(p kafka.Partition) bool { return slices.Contains(p.Replicas, m.id) })
}

func (s *scope) wantedVoters() []quorum.Controller {
	var wanted []quorum.Controller
	for _, m := range s.members {
		if m.controller && !m.leaving() {
			wanted = append(wanted, quorum.Controller{
				ID: m.id, Host: cluster.BrokerHost(s.cluster.Namespace, s.cluster.Name, m.id), Port: desired.ControllerPort,
				Ready: m.state.Serves(), HalfUp: m.broker && m.state.IsHalfUp(),
			})
		}
	}
	return wanted
}
