package worker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"koperator.dev/koperator/internal/backup/cursor"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/kafkaclient"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/kafka"
)

const (
	// objectSize is when the buffer is uploaded before the interval ends.
	objectSize = 16 << 20
	// configLife is how long a topic's settings are trusted. They decide only how objects are grouped, and when to copy again.
	configLife = 5 * time.Minute
)

// copier fetches from all brokers at once. One goroutine owns its state, and another uploads.
type copier struct {
	*session
	// resumed is the ledger at the start of the session.
	resumed *ledger.Ledger

	topics      map[string]kafkaclient.Topic
	configsRead time.Time
	// sizes are those of the compacted partitions, as of configsRead.
	sizes      map[kafka.TopicPartition]int64
	partitions map[format.PartitionID]*partition
	// byLeader has the order of each broker's next fetch.
	byLeader map[int32][]*partition

	fetching map[int32]bool
	fetched  chan *fetch
	// failure is the last error since the last refresh.
	failure error

	buffer  cursor.Buffer
	uploads chan []cursor.Object
}

type partition struct {
	*cursor.Partition
	id format.PartitionID
	// leaderEpoch is that of the broker in byLeader.
	leaderEpoch int32
	// isFetching can outlast a change of leader.
	isFetching bool
	// hasFailed keeps the partition out of fetches until the next refresh.
	hasFailed bool
	// turn counts the fetches, so that two cursors alternate. served is when a fetch last returned records.
	turn   int
	served time.Time
}

func newCopier(s *session, resumed *ledger.Ledger) *copier {
	return &copier{
		session: s, resumed: resumed, topics: map[string]kafkaclient.Topic{}, partitions: map[format.PartitionID]*partition{},
		fetching: map[int32]bool{}, fetched: make(chan *fetch), uploads: make(chan []cursor.Object),
	}
}

func (c *copier) run(ctx context.Context) error {
	refresh, flush := c.Clock.NewTimer(0), c.Clock.NewTimer(c.untilSlot(c.uploadOffset()))
	defer refresh.Stop()
	defer flush.Stop()
	for {
		select {
		case f := <-c.fetched:
			if c.accept(f); c.buffer.Size >= objectSize {
				c.flush(ctx)
			}
		case <-flush.C():
			c.flush(ctx)
			flush.Reset(c.untilSlot(c.uploadOffset()))
		case <-refresh.C():
			// The next session reads the credentials again, which may be the cause.
			if err := c.refresh(ctx); err != nil {
				return ofKafka(err)
			}
			refresh.Reset(3 * c.step())
		case <-ctx.Done():
			return ctx.Err()
		}
		for broker := range c.byLeader {
			c.startFetch(ctx, broker)
		}
	}
}

// refresh finds this worker's partitions and their leaders.
func (c *copier) refresh(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	m, err := c.kafka.Metadata(ctx, c.Topics.Has)
	if err != nil {
		return err
	}
	if m.ClusterID != c.owner.ClusterID {
		return errOtherCluster
	}
	c.status.note(ofCopying, ofKafka(c.failure))
	// A topic that was just created or deleted fails here, and must not cost the buffered records.
	if c.failure = c.updateTopics(ctx, m.Topics); c.failure != nil {
		return nil
	}
	c.byLeader = map[int32][]*partition{}
	for _, t := range m.Topics {
		for _, placed := range t.Placement {
			id := format.PartitionID{TopicID: t.ID, Partition: placed.Partition}
			if cursor.Share(id, c.Count) != c.Index || placed.Leader < 0 {
				continue
			}
			p := c.partitionOf(id)
			if p.leaderEpoch, p.hasFailed = placed.LeaderEpoch, false; c.topics[t.ID].IsCompacted() {
				p.Refresh(c.Retention, c.sizes[kafka.TopicPartition{Topic: t.Name, Partition: id.Partition}], c.Clock.Now())
			}
			c.byLeader[placed.Leader] = append(c.byLeader[placed.Leader], p)
		}
	}
	return nil
}

func (c *copier) partitionOf(id format.PartitionID) *partition {
	if c.partitions[id] == nil {
		c.partitions[id] = &partition{Partition: cursor.Resume(id, c.resumed.Copies(id), c.Clock.Now()), id: id}
	}
	return c.partitions[id]
}

// updateTopics keeps deleted topics until the session ends, because their records may be in the buffer.
func (c *copier) updateTopics(ctx context.Context, topics []kafkaclient.Topic) error {
	isOutdated := c.Clock.Since(c.configsRead) > configLife
	unread := slices.DeleteFunc(slices.Clone(topics), func(t kafkaclient.Topic) bool { return !isOutdated && c.topics[t.ID].ID != "" })
	if err := c.readConfigs(ctx, unread); err != nil {
		return err
	}
	for _, t := range unread {
		t.Placement = nil
		c.topics[t.ID] = t
	}
	if isOutdated {
		ctx, cancel := context.WithTimeout(ctx, 3*c.step())
		defer cancel()
		c.configsRead, c.sizes = c.Clock.Now(), c.kafka.Sizes(ctx, slices.DeleteFunc(unread, func(t kafkaclient.Topic) bool { return !t.IsCompacted() }))
	}
	return nil
}

// flush waits for the previous upload, which limits the memory.
func (c *copier) flush(ctx context.Context) {
	select {
	case c.uploads <- c.buffer.Take(func(id string) format.Topic { return c.topics[id].Topic }):
	case <-ctx.Done():
	}
}

// upload writes one object at a time, so a stream's chunks appear in order.
func (c *copier) upload(ctx context.Context) error {
	last, checked := format.TimeOf(max(c.resumed.LastObject, format.ObjectKey(c.since, 0))), time.Time{}
	for {
		var objects []cursor.Object
		select {
		case objects = <-c.uploads:
		case <-ctx.Done():
			return ctx.Err()
		}
		if c.Clock.Since(checked) > c.step() {
			if err := c.checkClaim(ctx); err != nil {
				return err
			}
			checked = c.Clock.Now()
		}
		for _, o := range objects {
			// Keys must rise, even if the previous worker's clock was ahead.
			if last = last.Add(time.Nanosecond); c.Clock.Now().After(last) {
				last = c.Clock.Now().Round(0)
			}
			header, err := format.Header(o.Chunks)
			if err != nil {
				return fmt.Errorf("encoding an index: %w", err)
			}
			if err := c.store.Write(ctx, format.ObjectKey(last, c.Index), append([][]byte{header}, o.Parts...)...); err != nil {
				return err
			}
		}
		if len(objects) > 0 || c.Index != 0 { // otherwise the next checkpoint shows whether the destination works
			c.status.note(ofSession, nil)
		}
	}
}
