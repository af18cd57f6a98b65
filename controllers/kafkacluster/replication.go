package kafkacluster

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/replication"
	"koperator.dev/koperator/internal/cluster"
	pass "koperator.dev/koperator/internal/reconcile"
)

// changeReplication adds and removes replicas of topics that are to have another number of them. In a cluster with an engine,
// cruisecontrol-manager does that.
func (s *scope) changeReplication(ctx context.Context) error {
	if cluster.Engine(s.cluster) != "" || s.cluster.Spec.Paused || s.kafkaCluster == nil || s.disrupted {
		return nil
	}
	topics, err := pass.TopicsOf(ctx, s.Client, s.name())
	factors := desiredFactors(topics)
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
	// An engine that has left the spec may still be moving the same partitions, and fewer replicas can leave too few in sync.
	if granted, err := s.takeGrant(ctx, nil, actionReplicate); err != nil || !granted {
		return err
	}
	if fresh, err := s.lookAgain(ctx); err != nil || !fresh || s.kafkaCluster == nil {
		return err
	}
	// That has taken time. A topic whose change was taken back meanwhile would lose replicas, or accept no writes while it gets more.
	if topics, err = s.readTopicsAgain(ctx, topics, plan); err != nil {
		return err
	}
	if plan = replication.Next(s.replicationFacts(desiredFactors(topics))); len(plan.Reassign) == 0 {
		return nil
	}
	return s.admin.Reassign(ctx, plan.Reassign)
}

// readTopicsAgain reads the KafkaTopics that a plan changes past the cache.
func (s *scope) readTopicsAgain(ctx context.Context, cached []*v1beta1.KafkaTopic, plan replication.Plan) ([]*v1beta1.KafkaTopic, error) {
	changes := map[string]bool{}
	for partition := range plan.Reassign {
		changes[partition.Topic] = true
	}
	var topics []*v1beta1.KafkaTopic
	for _, known := range cached {
		if !changes[known.Status.TopicName] {
			continue
		}
		topic := &v1beta1.KafkaTopic{}
		if err := s.Reader.Get(ctx, client.ObjectKeyFromObject(known), topic); err == nil && topic.UID == known.UID {
			topics = append(topics, topic)
		} else if client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("reading KafkaTopic %s: %w", known.Name, err)
		}
	}
	return topics, nil
}

// desiredFactors has the topics that are to get another number of replicas.
func desiredFactors(topics []*v1beta1.KafkaTopic) map[string]int32 {
	factors := map[string]int32{}
	for _, t := range topics {
		if factor := pass.DesiredFactor(t); factor > 0 {
			factors[t.Status.TopicName] = factor
		}
	}
	return factors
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
