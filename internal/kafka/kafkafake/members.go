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
	members := kafka.Members{Brokers: map[int32]kafka.Member{}}
	err := k.call(ctx, "Members", "", func() error {
		if k.state.Quorum.Leader < 0 {
			return kafka.ErrUnreachable
		}
		members.Term = k.state.Quorum.Epoch
		for id, b := range k.state.Brokers {
			member := kafka.Member{Epoch: k.epochs[id], Fenced: b.Fenced, Rack: b.Rack}
			if slices.Contains(k.state.Unheard, id) {
				member.FetchedAgo = -1
			}
			members.Brokers[id] = member
		}
		for _, p := range k.state.Partitions {
			members.NotePartition(kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}, p.Replicas, p.ISR)
		}
		return nil
	})
	return members, err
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
