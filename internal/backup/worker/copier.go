package worker

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/backup/cursor"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/kafkaclient"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/kafka"
)

const (
	objectSize = 16 << 20
	// quietRate takes about a week to fill a segment of the default size, in bytes per second.
	quietRate = 2 << 10
	// configLife is how long a topic's settings are trusted. They decide only how objects are grouped, and when to copy again.
	configLife = 5 * time.Minute
)

// copier fetches from all brokers at once. One goroutine owns its state, and others fetch and upload.
type copier struct {
	*session
	// resumed is the ledger at the start of the session.
	resumed *ledger.Ledger

	topics      map[string]kafkaclient.Topic
	configsRead time.Time
	// sizes are those of the compacted partitions, as of configsRead.
	sizes      map[kafka.TopicPartition]int64
	partitions map[format.PartitionID]*partition
	// byBroker has the order of each broker's next fetch.
	byBroker map[int32][]*partition

	fetching map[int32]bool
	fetched  chan *fetch
	// failure is the last error since the last refresh.
	failure error

	buffer   cursor.Buffer
	upload   func(*cursor.Object) error
	uploaded chan uploaded
	// uploadErr stops all uploads, because later chunks would leave a hole.
	uploadErr error
}

type partition struct {
	*cursor.Partition
	id format.PartitionID
	// leader and leaderEpoch are as of the last refresh.
	leader, leaderEpoch int32
	// distrustsFollower gives the partition to its leader with the next refresh, and until the one after it.
	distrustsFollower bool
	// isFetching can outlast a change of leader.
	isFetching bool
	// hasFailed keeps the partition out of fetches until the next refresh.
	hasFailed bool
	// turn counts the fetches, so that two cursors alternate. served is when a fetch last returned records.
	turn   int
	served time.Time
	// halvings makes fetches smaller while they come back empty, although the partition has more records.
	halvings int
}

// newCopier takes the context of its uploads, which outlast the session's other work.
func newCopier(uploads context.Context, s *session) *copier {
	u := &uploader{session: s, destination: s.store, last: format.TimeOf(max(s.follower.LastObject, format.ObjectKey(s.since, 0)))}
	return &copier{
		session: s, resumed: ledger.New(s.follower.Progress()), topics: map[string]kafkaclient.Topic{}, partitions: map[format.PartitionID]*partition{},
		fetching: map[int32]bool{}, fetched: make(chan *fetch),
		buffer: cursor.Buffer{ObjectSize: objectSize, QuietSize: int64(quietRate * s.Interval.Seconds())},
		upload: func(o *cursor.Object) error { return u.upload(uploads, o) }, uploaded: make(chan uploaded, cursor.MaxUploads),
	}
}

func (c *copier) run(ctx context.Context) error {
	refresh, flush := c.Clock.NewTimer(0), c.Clock.NewTimer(c.untilSlot(c.uploadOffset()))
	defer refresh.Stop()
	defer flush.Stop()
	for {
		select {
		case f := <-c.fetched:
			c.accept(f)
		case u := <-c.uploaded:
			c.finishUpload(u)
		case <-flush.C():
			c.buffer.EndInterval()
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
		if c.uploadErr != nil {
			return c.uploadErr
		}
		c.startUploads()
		for broker := range c.byBroker {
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
	c.byBroker = map[int32][]*partition{}
	rack := c.Rack()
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
			broker := p.source(placed, m.Racks, rack)
			p.leader, p.distrustsFollower = placed.Leader, false
			c.byBroker[broker] = append(c.byBroker[broker], p)
		}
	}
	c.replaceDamaged()
	return nil
}

// source chooses the broker to fetch from. An in-sync follower in the worker's rack saves traffic between zones, but only the leader can
// say whether the copy still matches the log. So the leader must have confirmed the cursors in its epoch.
func (p *partition) source(placed kmsg.MetadataResponseTopicPartition, racks map[int32]string, rack string) int32 {
	isLocal := func(id int32) bool { return rack != "" && racks[id] == rack }
	at := slices.IndexFunc(placed.ISR, isLocal)
	if at < 0 || isLocal(placed.Leader) || p.distrustsFollower || !p.IsConfirmedIn(placed.LeaderEpoch) {
		return placed.Leader
	}
	return placed.ISR[at]
}

// replaceDamaged begins a fresh copy of each partition whose copy has lost records that Kafka still has.
func (c *copier) replaceDamaged() {
	f := c.findings.Load()
	if f == nil || !f.Since.Equal(c.since) {
		return
	}
	for _, h := range f.Holes {
		if p := c.partitions[h.PartitionID]; p != nil && h.NeedsCopy {
			p.Replace(h.Generation, c.Clock.Now())
		}
	}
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

func (c *copier) startUploads() {
	for c.uploadErr == nil {
		o := c.buffer.Take()
		if o == nil {
			return
		}
		go func() { c.uploaded <- uploaded{o, c.upload(o)} }()
	}
}

func (c *copier) finishUpload(u uploaded) {
	c.buffer.Done(u.object)
	c.uploadErr = cmp.Or(c.uploadErr, u.err)
}

// drain uploads what was fetched. Kafka may have deleted it by the time that the next session asks.
func (c *copier) drain() {
	c.buffer.EndInterval()
	c.startUploads()
	for c.buffer.IsUploading() {
		c.finishUpload(<-c.uploaded)
		c.startUploads()
	}
}
