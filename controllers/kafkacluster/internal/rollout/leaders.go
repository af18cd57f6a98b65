package rollout

import (
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/properties"
)

// MisplacedLeaders returns the partitions whose preferred replica is in the ISR but does not lead.
func (s *Survey) MisplacedLeaders() []kafka.TopicPartition {
	return s.misplacedLeaders(func(int32) bool { return true })
}

// ReturningLeaders returns the misplaced leaders of the brokers that became ready after since, and can take their clients back. A broker
// that is still catching up needs its bandwidth for that.
func (s *Survey) ReturningLeaders(since time.Time) []kafka.TopicPartition {
	if !s.rebalancesLeaders() {
		return nil
	}
	isBack := make(map[int32]bool, len(s.Nodes))
	for _, n := range s.Nodes {
		isReady := n.State.Kind == nodestate.Running && (since.IsZero() || n.Running.ReadySince.After(since))
		isBack[n.ID] = isReady && !n.Leaving && n.Paused == "" && s.whyUnreached(n) == ""
	}
	return s.misplacedLeaders(func(id int32) bool { return isBack[id] })
}

func (s *Survey) misplacedLeaders(of func(broker int32) bool) (partitions []kafka.TopicPartition) {
	if s.Kafka == nil {
		return nil
	}
	for i := range s.Kafka.Partitions {
		p := &s.Kafka.Partitions[i]
		if len(p.Replicas) > 0 && p.Leader != p.Replicas[0] && slices.Contains(p.ISR, p.Replicas[0]) && of(p.Replicas[0]) {
			partitions = append(partitions, kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition})
		}
	}
	return partitions
}

// rebalancesLeaders reports whether the active controller would elect the preferred leaders itself, at its next periodic check.
func (s *Survey) rebalancesLeaders() bool {
	if !s.HasLeader() || s.Node(s.Quorum.Leader) == nil {
		return false
	}
	config := properties.Values(s.Node(s.Quorum.Leader).Spec.Config)
	return !strings.EqualFold(strings.TrimSpace(config["auto.leader.rebalance.enable"]), "false")
}
