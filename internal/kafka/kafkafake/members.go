package kafkafake

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/internal/kafka"
)

// Members implements kafka.Admin.
func (k *Kafka) Members(ctx context.Context) (kafka.Members, error) {
	var members kafka.Members
	err := k.call(ctx, "Members", "", func() error {
		if k.state.Quorum.Leader < 0 {
			return kafka.ErrUnreachable
		}
		members = k.members()
		return nil
	})
	return members, err
}

func (k *Kafka) members() kafka.Members {
	quorum := k.state.Quorum
	quorum.Observers = slices.Clone(quorum.Observers)
	brokers := map[int32]kafka.Member{}
	for id, b := range k.state.Brokers {
		brokers[id] = kafka.Member{Epoch: k.epochs[id], Fenced: b.Fenced, Rack: b.Rack}
		isListed := slices.ContainsFunc(slices.Concat(quorum.Voters, quorum.Observers), func(r kafka.QuorumReplica) bool { return r.ID == id })
		if k.serving(id) && !isListed && !slices.Contains(k.state.Unheard, id) {
			quorum.Observers = append(quorum.Observers, kafka.QuorumReplica{ID: id})
		}
	}
	members := kafka.NewMembers(brokers, quorum)
	for _, p := range k.state.Partitions {
		name := kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}
		members.Partitions = append(members.Partitions, kafka.InSync{TopicPartition: name, ISR: slices.Clone(p.ISR), Replicas: len(p.Replicas)})
	}
	return members
}

// Heartbeat implements kafka.Admin.
func (k *Kafka) Heartbeat(ctx context.Context, h kafka.Heartbeat) (isFenced bool, _ error) {
	err := k.call(ctx, "Heartbeat", fmt.Sprintf("%d fence=%t", h.Broker, h.Fence), func() error {
		if _, isRegistered := k.state.Brokers[h.Broker]; !isRegistered || h.Epoch != k.epochs[h.Broker] {
			return kerr.StaleBrokerEpoch
		}
		if h.Fence && k.serving(h.Broker) {
			k.fence(h.Broker, false)
			k.fencedByHeartbeat = append(k.fencedByHeartbeat, h.Broker)
		}
		isFenced = !k.serving(h.Broker)
		return nil
	})
	return isFenced, err
}

// Rejoin makes the brokers that a Heartbeat has fenced turn out to be alive.
func (k *Kafka) Rejoin() {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, id := range k.fencedByHeartbeat {
		k.unfence(id)
	}
	k.fencedByHeartbeat = nil
}
