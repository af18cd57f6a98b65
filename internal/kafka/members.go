package kafka

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/kafka/metadatalog"
)

// Members is what the active controller knows of the brokers' processes.
type Members struct {
	// Term is the quorum's epoch, which grows with each election.
	Term    int32
	Brokers map[int32]Member
	// MissingVoters have not fetched in this term.
	MissingVoters []int32
	// Partitions are in no order.
	Partitions []InSync
}

// InSync is a partition's ISR, which must not be modified.
type InSync struct {
	TopicPartition
	ISR []int32
	// Replicas is how many it has.
	Replicas int
}

// fetchWait is how long the active controller holds a fetch for which it has nothing new (KafkaRaftClient.MAX_FETCH_WAIT_MS).
const fetchWait = 500 * time.Millisecond

// Member is a registered broker.
type Member struct {
	// Epoch identifies the process: each one registers with a higher epoch.
	Epoch  int64
	Fenced bool
	Rack   string
	// FetchedAgo is the age of its last metadata fetch, on the controller's clock. It is negative if there was none in this term.
	FetchedAgo time.Duration
	// UnheardFor is how long ago it sent that fetch, at most. It is negative if FetchedAgo is.
	UnheardFor time.Duration
}

// Heartbeat is one that is sent in a broker's name.
type Heartbeat struct {
	Broker int32
	Epoch  int64
	// Fence ends the broker's session. Otherwise the heartbeat renews it.
	Fence bool
}

// Members implements Admin.
func (c *describer) Members(ctx context.Context) (Members, error) {
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	members, at, err := c.log.members(ctx)
	c.watcher.keep(at)
	if err != nil {
		return Members{}, fmt.Errorf("asking the active controller for the brokers: %w", err)
	}
	return members, nil
}

func (l *metadataLog) members(ctx context.Context) (Members, revision, error) {
	if err := l.take(ctx); err != nil {
		return Members{}, revision{}, err
	}
	defer l.release()
	if err := l.catchUp(ctx); err != nil {
		return Members{}, revision{}, err
	}
	quorum, err := describeQuorum(ctx, l.ask)
	if err != nil {
		return Members{}, revision{}, classified(err)
	}
	return membersOf(l.replica.Image, quorum), l.revision(), nil
}

func membersOf(image *metadatalog.Image, quorum Quorum) Members {
	brokers := make(map[int32]Member, len(image.Brokers))
	for id, b := range image.Brokers {
		brokers[id] = Member{Epoch: b.Epoch, Fenced: b.Fenced, Rack: b.Rack}
	}
	members := NewMembers(brokers, quorum)
	count := 0
	for _, t := range image.Topics {
		count += len(t.Partitions)
	}
	members.Partitions = make([]InSync, 0, count)
	for _, t := range image.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			members.Partitions = append(members.Partitions, InSync{TopicPartition{t.Name, p.Number}, p.ISR, len(p.Replicas)})
		}
	}
	return members
}

// NewMembers adds to the brokers what the quorum knows of their fetches.
func NewMembers(brokers map[int32]Member, quorum Quorum) Members {
	members := Members{Term: quorum.Epoch, Brokers: make(map[int32]Member, len(brokers))}
	for id, b := range brokers {
		b.FetchedAgo = -1
		b.UnheardFor = -1
		members.Brokers[id] = b
	}
	for _, r := range slices.Concat(quorum.Voters, quorum.Observers) {
		members.noteFetch(r)
	}
	for _, voter := range quorum.Voters {
		if voter.FetchedAgo < 0 {
			members.MissingVoters = append(members.MissingVoters, voter.ID)
		}
	}
	return members
}

// noteFetch keeps a broker's latest fetch. The controller also lists directories that the broker has lost.
func (m Members) noteFetch(r QuorumReplica) {
	b, isBroker := m.Brokers[r.ID]
	if !isBroker || r.FetchedAgo < 0 {
		return
	}
	if b.FetchedAgo < 0 || r.FetchedAgo < b.FetchedAgo {
		b.FetchedAgo = r.FetchedAgo
		b.UnheardFor = unheardFor(r)
		m.Brokers[r.ID] = b
	}
}

// unheardFor is how long ago a replica sent its last fetch, at most. When new records end the wait of a held fetch, the controller counts
// it again, even if its sender has died. The time at which the replica was caught up stays that of the fetch's arrival.
func unheardFor(r QuorumReplica) time.Duration {
	longest := r.FetchedAgo + fetchWait
	if r.CaughtUpAgo < 0 {
		return longest
	}
	return min(r.CaughtUpAgo, longest)
}

// Heartbeat implements Admin.
func (c *describer) Heartbeat(ctx context.Context, h Heartbeat) (isFenced bool, _ error) {
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	// WantShutdown would keep a live broker out of every ISR until it restarts. CordonedLogDirs stays nil, because an empty list uncordons it.
	req := kmsg.NewPtrBrokerHeartbeatRequest()
	req.BrokerID, req.BrokerEpoch, req.WantFence = h.Broker, h.Epoch, h.Fence
	req.CurrentMetadataOffset = -1 // too far behind to be unfenced
	resp, err := c.log.askLeader(ctx, req)
	if err != nil {
		return false, fmt.Errorf("sending a heartbeat for broker %d: %w", h.Broker, classified(err))
	}
	answer := resp.(*kmsg.BrokerHeartbeatResponse)
	if err := kafkaError(answer.ErrorCode, nil); err != nil {
		return false, fmt.Errorf("sending a heartbeat for broker %d: %w", h.Broker, err)
	}
	return answer.IsFenced, nil
}

func (l *metadataLog) askLeader(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	if err := l.take(ctx); err != nil {
		return nil, err
	}
	defer l.release()
	if err := l.findLeader(ctx); err != nil {
		return nil, err
	}
	return l.ask(ctx, req)
}
