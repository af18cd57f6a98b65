package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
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
	admin := kadm.NewClient(s.cl)
	lags, err := readLags(ctx, admin)
	if err != nil && s.discoverOnce(ctx) == nil { // a broker has restarted since it was last asked, or is gone
		if again, againErr := readLags(ctx, admin); len(again) >= len(lags) {
			lags, err = again, againErr
		}
	}
	if err != nil {
		return lags, classified(fmt.Errorf("reading consumer group lag: %w", err))
	}
	return lags, nil
}

// readLags continues after errors, and returns the first.
func readLags(ctx context.Context, admin *kadm.Client) ([]Lag, error) {
	var shared []Lag
	var shareErr error
	var reading sync.WaitGroup
	reading.Go(func() { shared, shareErr = shareLags(ctx, admin) })
	lags, err := consumerLags(ctx, admin)
	reading.Wait()
	return append(lags, shared...), cmp.Or(err, shareErr)
}

func consumerLags(ctx context.Context, admin *kadm.Client) ([]Lag, error) {
	commits, failure := readCommits(ctx, admin)
	topics := commits.CommittedPartitions().Topics()
	if len(topics) == 0 { // that would ask for all
		return nil, failure
	}
	ends, err := admin.ListEndOffsets(ctx, topics...)
	failure = cmp.Or(failure, err)
	var lags []Lag
	for group, committed := range commits {
		failure = cmp.Or(failure, committed.Err)
		for topic, offsets := range committed.Fetched {
			records, err := behind(offsets, ends[topic])
			if err == nil {
				lags = append(lags, Lag{Group: group, Topic: topic, Records: records})
			}
			failure = cmp.Or(failure, err)
		}
	}
	return lags, failure
}

// readCommits leaves time for the next question if a broker hangs.
func readCommits(ctx context.Context, admin *kadm.Client) (kadm.FetchOffsetsResponses, error) {
	listing, cancel := share(ctx)
	defer cancel()
	groups, err := admin.ListGroupsByType(listing, []string{"classic", "consumer", "streams"}) // share groups commit no offsets
	fetching, cancel := share(ctx)
	defer cancel()
	return admin.FetchManyOffsets(fetching, groups.Groups()...), err
}

// behind fails unless it knows every partition: a part of the sum would look as if the group had caught up.
func behind(commits map[int32]kadm.OffsetResponse, ends map[int32]kadm.ListedOffset) (int64, error) {
	var records int64
	for partition, commit := range commits {
		end, isKnown := ends[partition]
		if !isKnown {
			end.Err = kerr.LeaderNotAvailable
		}
		if err := errors.Join(commit.Err, end.Err); err != nil {
			return 0, fmt.Errorf("%s-%d: %w", commit.Topic, partition, err)
		}
		if commit.At >= 0 {
			records += max(0, end.Offset-commit.At)
		}
	}
	return records, nil
}
