package worker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/kafkaclient"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/kafka"
)

// A cut is a checkpoint whose records may not be copied yet. It is taken at the start of each interval, and workers upload a few steps later.

func (s *session) cutRegularly(ctx context.Context, cuts chan<- *format.Checkpoint) error {
	for s.sleep(ctx, s.untilSlot(0)) == nil {
		c, err := s.cut(ctx)
		if reasonOf(err) == task.ReasonTaken {
			return err
		}
		if ctx.Err() != nil {
			break
		}
		if s.status.note(ofCheckpoints, ofKafka(err)); err != nil {
			continue
		}
		select {
		case cuts <- c:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

func (s *session) cut(ctx context.Context) (_ *format.Checkpoint, err error) {
	ctx, cancel := context.WithTimeout(ctx, max(s.Interval, requestTimeout))
	defer cancel()
	before, err := s.kafka.Metadata(ctx, s.Topics.Has)
	if err != nil {
		return nil, err
	}
	if err := s.checkSameCluster(ctx, before.Topics); err != nil {
		return nil, err
	}
	c := &format.Checkpoint{Version: format.Version, Owner: s.owner, Since: s.since, CAs: s.CAs(), MetadataOffset: s.readMetadataOffset(ctx)}
	c.IntervalSeconds = int(math.Ceil(s.Interval.Seconds()))
	// Groups are read before the partitions' ends, so that none is ahead of its records.
	names, err := s.kafka.ListGroups(ctx)
	if err != nil {
		return nil, err
	}
	if c.Groups, err = s.readGroups(ctx, names.Committers); err != nil {
		return nil, err
	}
	// A transaction that has committed those offsets needs a moment to write its markers to all its partitions.
	settled := s.Clock.Now().Add(s.step())
	led := kafkaclient.Led(before.Topics)
	var reading errgroup.Group
	reading.Go(func() error { return s.readSettings(ctx, c, before.Topics) })
	reading.Go(func() (err error) {
		c.GroupSettings, c.HasGroupSettings, err = s.kafka.GroupSettings(ctx)
		return err
	})
	c.Queues = s.readQueues(ctx, names.Queues, led)
	c.HasQueues = true
	if err := reading.Wait(); err != nil {
		return nil, err
	}
	if err := s.sleep(ctx, settled.Sub(s.Clock.Now())); err != nil {
		return nil, err
	}
	if c.Topics, err = s.readOffsets(ctx, before.Topics); err != nil {
		return nil, err
	}
	c.Time = s.Clock.Now().UTC()
	after, err := s.kafka.Metadata(ctx, s.Topics.Has)
	if err != nil {
		return nil, err
	}
	return c, s.checkIdentity(before, after)
}

// queuesTimeout leaves time for the rest of a cut while a coordinator is offline.
const queuesTimeout = 10 * time.Second

func (s *session) readQueues(ctx context.Context, names []string, led []kafka.TopicPartition) []format.Group {
	ctx, cancel := context.WithTimeout(ctx, queuesTimeout)
	defer cancel()
	s.queues = s.kafka.Queues(ctx, names, s.queues, led, s.Topics.Has)
	return s.queues
}

func (s *session) readGroups(ctx context.Context, names []string) ([]format.Group, error) {
	groups, err := s.kafka.Groups(ctx, names, s.Topics.Has)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.step()) // the client would retry an offline coordinator for long
	defer cancel()
	s.groups = slices.Concat(groups, s.kafka.Unlisted(ctx, s.groups, groups, s.Topics.Has))
	return s.groups, nil
}

// readSettings fails without permission to describe the cluster. So a worker that has lost its ACLs does not back up an empty cluster.
func (s *session) readSettings(ctx context.Context, c *format.Checkpoint, topics []kafkaclient.Topic) (err error) {
	if c.ACLs, err = s.kafka.ACLs(ctx); err != nil {
		return err
	}
	if c.Quotas, err = s.kafka.Quotas(ctx); err != nil {
		return err
	}
	return s.readConfigs(ctx, topics)
}

// readConfigs adds the settings that topics have once a restore no longer holds their retention.
func (s *session) readConfigs(ctx context.Context, topics []kafkaclient.Topic) error {
	if err := s.kafka.ReadConfigs(ctx, topics); err != nil || len(topics) == 0 {
		return err
	}
	restores := s.Journal().AfterAttempt()
	for _, t := range topics {
		restores.Release(t.Topic)
	}
	return nil
}

func (s *session) readOffsets(ctx context.Context, topics []kafkaclient.Topic) (all []format.Topic, _ error) {
	led := kafkaclient.Led(topics)
	starts, err := s.kafka.Offsets(ctx, led, kafka.LogStart)
	if err != nil {
		return nil, err
	}
	ends, err := s.kafka.Offsets(ctx, led, kafka.LogEnd)
	if err != nil {
		return nil, err
	}
	for _, t := range topics {
		for i := range t.Placement {
			id := kafka.TopicPartition{Topic: t.Name, Partition: int32(i)}
			end, isLed := ends[id]
			t.Partitions = append(t.Partitions, format.Partition{Start: min(starts[id].Offset, end.Offset), End: end.Offset, LeaderEpoch: end.LeaderEpoch, Offline: !isLed})
		}
		all = append(all, t.Topic)
	}
	return all, nil
}

// checkIdentity is needed because offsets are read by topic name.
func (s *session) checkIdentity(before, after kafkaclient.Metadata) error {
	if before.ClusterID != s.owner.ClusterID || after.ClusterID != s.owner.ClusterID {
		return errOtherCluster
	}
	for _, t := range before.Topics {
		i, exists := slices.BinarySearchFunc(after.Topics, t.Name, func(t kafkaclient.Topic, name string) int { return strings.Compare(t.Name, name) })
		if !exists || after.Topics[i].ID != t.ID {
			return fmt.Errorf("topic %s was deleted during a checkpoint", t.Name)
		}
	}
	return nil
}

var errOtherCluster = errors.New("the brokers now have another cluster ID")

// completeCuts writes each cut as soon as the objects have its records.
func (s *session) completeCuts(ctx context.Context, cuts <-chan *format.Checkpoint) error {
	for {
		poll := s.Clock.NewTimer(2 * s.step())
		select {
		case c := <-cuts:
			if !s.pending.IsEmpty() {
				s.status.say("waiting for records")
			}
			s.pending.Add(c)
			s.follower.NameGaps(c.Topics)
		case <-poll.C():
		case <-ctx.Done():
			return ctx.Err()
		}
		if poll.Stop(); s.pending.IsEmpty() {
			continue
		}
		if err := s.complete(ctx); err != nil {
			return err
		}
	}
}

func (s *session) complete(ctx context.Context) error {
	size, err := s.follower.Follow(ctx, s.archive())
	if err != nil {
		return err
	}
	for {
		c, missing := s.pending.Take(s.follower.Ledger)
		state := s.status.update(func(b *task.BackupState) {
			b.Bytes, b.Missing = b.Bytes+size, missing
			describeGaps(b, s.follower.Gaps)
		})
		if c == nil {
			return nil
		}
		if err := s.checkClaim(ctx, s.store); err != nil {
			return err
		}
		s.follower.NameGaps(c.Topics)
		s.follower.Complete(c, state.From)
		packed, err := format.Pack(c)
		if err != nil {
			return err
		}
		if err := s.store.Write(ctx, format.CheckpointKey(c.Time), packed); err != nil {
			return err
		}
		size = 0
		s.latest.Store(c)
		s.status.update(func(b *task.BackupState) {
			b.Bytes += int64(len(packed))
			describe(b, c)
		})
		s.status.note(ofSession, nil)
		s.status.say("wrote a checkpoint")
	}
}

// describe takes over what the latest checkpoint says.
func describe(b *task.BackupState, c *format.Checkpoint) {
	if b.Until, b.Topics, b.Offline = c.Time, len(c.Topics), ""; b.From.IsZero() {
		b.From = c.Time
	}
	for _, t := range c.Topics {
		if i := slices.IndexFunc(t.Partitions, func(p format.Partition) bool { return p.Offline }); i >= 0 {
			b.Offline = fmt.Sprintf("%s-%d", t.Name, i)
		}
	}
	groups := slices.Concat(c.Groups, c.Queues)
	if i := slices.IndexFunc(groups, func(g format.Group) bool { return g.Stale }); i >= 0 {
		b.Offline = cmp.Or(b.Offline, "the coordinator of group "+groups[i].Name)
	}
	describeGaps(b, c.Progress.Gaps)
}

func describeGaps(b *task.BackupState, gaps []format.Gap) {
	b.Gap, b.GapTime = "", time.Time{}
	if len(gaps) > 0 {
		b.Gap, b.GapTime = gaps[len(gaps)-1].String(), gaps[len(gaps)-1].Time
	}
}
