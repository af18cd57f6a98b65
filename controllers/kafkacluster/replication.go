package kafkacluster

import (
	"context"

	"koperator.dev/koperator/controllers/internal/replication"
	pass "koperator.dev/koperator/internal/reconcile"
)

// changeReplication adds and removes replicas of topics that are to have another number of them. In a cluster with Cruise Control,
// cruisecontrol-manager does that.
func (s *scope) changeReplication(ctx context.Context) error {
	if s.cluster.Spec.CruiseControl != nil || s.cluster.Spec.Paused || s.kafkaCluster == nil || s.disrupted {
		return nil
	}
	factors, err := s.desiredFactors(ctx)
	if err != nil || len(factors) == 0 {
		return err
	}
	plan := replication.Next(s.replicationFacts(factors))
	if plan.Waits != "" {
		s.wait(nil, actionReplicate, "ReplicasWait", "%s", plan.Waits)
	}
	if len(plan.Reassign) == 0 {
		return nil
	}
	// A Cruise Control that has left the spec may still be moving the same partitions, and fewer replicas can leave too few in sync.
	if granted, err := s.takeGrant(ctx, nil, actionReplicate); err != nil || !granted {
		return err
	}
	if fresh, err := s.lookAgain(ctx); err != nil || !fresh || s.kafkaCluster == nil {
		return err
	}
	// That has taken time. A topic whose change was taken back meanwhile would lose replicas, or accept no writes while it gets more.
	if factors, err = s.desiredFactors(ctx); err != nil || len(factors) == 0 {
		return err
	}
	return s.admin.Reassign(ctx, replication.Next(s.replicationFacts(factors)).Reassign)
}

// desiredFactors has the topics that are to get another number of replicas.
func (s *scope) desiredFactors(ctx context.Context) (map[string]int32, error) {
	topics, err := pass.TopicsOf(ctx, s.Client, s.name())
	if err != nil {
		return nil, err
	}
	factors := map[string]int32{}
	for _, t := range topics {
		if factor := pass.DesiredFactor(t); factor > 0 {
			factors[t.Status.TopicName] = factor
		}
	}
	return factors, nil
}

func (s *scope) replicationFacts(factors map[string]int32) replication.Facts {
	facts := replication.Facts{Cluster: *s.kafkaCluster, Factors: factors, Leaving: map[int32]bool{}, Stopping: map[int32]bool{}, Doubted: map[int32]bool{}}
	isLeaderless := s.quorum == nil || s.quorum.Leader < 0 // then nobody fences a broker
	mayCountDead := isLeaderless || s.mayCountDead()
	for _, m := range s.members {
		facts.Leaving[m.id] = m.leaving()
		// A node that is released can be evicted at any moment, and a disk whose claim is deleted ends with its Pod.
		facts.Stopping[m.id] = m.pod == nil || !m.pod.DeletionTimestamp.IsZero() || mayBeEvicted(m.pod) || m.whyDiskIsLost() != ""
		// One that does not serve has just joined, or just crashed.
		facts.Doubted[m.id] = mayCountDead || !facts.Stopping[m.id] && !m.state.Serves()
	}
	return facts
}
