package kafka

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Lag is how far a consumer group or share group is behind in a topic.
type Lag struct {
	Group, Topic string
	// Records is the sum over the partitions for which the group has committed an offset. For a share group, it counts
	// the records that still await processing (KIP-1226).
	Records int64
}

// Lags implements Admin. kadm's own Lag asks for the members of each group in a way that only classic groups answer.
func (c *topicAdmin) Lags(ctx context.Context) ([]Lag, error) {
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	s, err := c.router.current()
	if err != nil {
		return nil, err
	}
	c.router.refresh(ctx, s)
	lags, err := readLags(ctx, s.cl)
	if err != nil && s.discoverOnce(ctx) == nil { // a broker has restarted since it was last asked, or is gone
		if again, againErr := readLags(ctx, s.cl); len(again) >= len(lags) {
			lags, err = again, againErr
		}
	}
	if err != nil {
		return lags, classified(fmt.Errorf("reading consumer group lag: %w", err))
	}
	return lags, nil
}

// readLags continues after errors, and returns the first.
func readLags(ctx context.Context, cl *kgo.Client) ([]Lag, error) {
	var shared []Lag
	var shareErr error
	var reading sync.WaitGroup
	reading.Go(func() { shared, shareErr = shareLags(ctx, cl) })
	lags, err := consumerLags(ctx, kadm.NewClient(cl))
	reading.Wait()
	return append(lags, shared...), cmp.Or(err, shareErr)
}

// subscription is what a group has committed in one topic.
type subscription struct {
	group   string
	commits []Commit
}

func consumerLags(ctx context.Context, admin *kadm.Client) ([]Lag, error) {
	byTopic, failure := readSubscriptions(ctx, admin)
	if len(byTopic) == 0 { // that would ask for all topics
		return nil, failure
	}
	topics := slices.Collect(maps.Keys(byTopic))
	listing, cancel := share(ctx)
	defer cancel()
	starts, startErr := admin.ListStartOffsets(listing, topics...)
	ends, endErr := admin.ListEndOffsets(ctx, topics...)
	failure = cmp.Or(failure, startErr, endErr)
	var lags []Lag
	for topic, subscriptions := range byTopic {
		for _, s := range subscriptions {
			records, err := behind(topic, s.commits, starts[topic], ends[topic])
			if err == nil {
				lags = append(lags, Lag{Group: s.group, Topic: topic, Records: records})
			}
			failure = cmp.Or(failure, err)
		}
	}
	return lags, failure
}

// readSubscriptions leaves out those with a commit that cannot be read.
func readSubscriptions(ctx context.Context, admin *kadm.Client) (map[string][]subscription, error) {
	byTopic := map[string][]subscription{}
	var failure error
	err := eachGroup(ctx, admin, func(group string, commits kadm.OffsetResponses) {
		for topic, offsets := range commits {
			committed, err := commitsOf(offsets)
			if err == nil {
				byTopic[topic] = append(byTopic[topic], subscription{group, committed})
			}
			failure = cmp.Or(failure, err)
		}
	})
	return byTopic, cmp.Or(err, failure)
}

// behind fails unless it knows every partition: a part of the sum would look as if the group had caught up.
func behind(topic string, commits []Commit, starts, ends map[int32]kadm.ListedOffset) (int64, error) {
	var records int64
	for _, c := range commits {
		start, hasStart := starts[c.Partition]
		end, hasEnd := ends[c.Partition]
		err := cmp.Or(start.Err, end.Err)
		if !hasStart || !hasEnd {
			err = kerr.LeaderNotAvailable
		}
		if err != nil {
			return 0, fmt.Errorf("%s-%d: %w", topic, c.Partition, err)
		}
		records += c.Unread(start.Offset, end.Offset)
	}
	return records, nil
}
