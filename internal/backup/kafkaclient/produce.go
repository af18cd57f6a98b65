package kafkaclient

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/cenkalti/backoff/v7"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/backup/batch"
)

// Appender is an idempotent producer of one partition that keeps any timestamp. Use it from one goroutine, and not after an error.
type Appender struct {
	Client     *Client
	Topic      Topic
	Partition  int32
	Producer   batch.Producer
	Compressor kgo.Compressor
}

// leaderPatience covers a broker's failure.
const leaderPatience = 2 * time.Minute

// Append returns once all in-sync replicas have the records, as one batch.
func (a *Appender) Append(ctx context.Context, records []batch.Record) error {
	encoded := batch.Encode(records, a.Producer, a.Compressor)
	pauses := backoff.NewExponentialBackOff()
	pauses.InitialInterval, pauses.MaxInterval = 100*time.Millisecond, 5*time.Second
	_, err := backoff.Retry(ctx, func() (any, error) { return nil, a.send(ctx, encoded) }, backoff.WithBackOff(pauses),
		backoff.WithMaxElapsedTime(leaderPatience), backoff.WithNotify(func(error, time.Duration) { a.findLeader(ctx) }))
	if err != nil {
		return fmt.Errorf("producing to %s-%d: %w", a.Topic.Name, a.Partition, backoff.LastError(err))
	}
	a.Producer.Sequence = (a.Producer.Sequence + int32(len(records))) & math.MaxInt32
	return nil
}

func (a *Appender) send(ctx context.Context, encoded batch.Batch) error {
	request := kmsg.NewPtrProduceRequest()
	request.Acks = -1
	request.Topics = []kmsg.ProduceRequestTopic{{
		Topic: a.Topic.Name, TopicID: a.Topic.UUID, Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: a.Partition, Records: encoded}},
	}}
	response, err := request.RequestWith(ctx, a.Client.Broker(int(a.Topic.Placement[a.Partition].Leader)))
	if err != nil {
		return err
	}
	if len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return errIncomplete
	}
	err = kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
	if kerr.IsRetriable(err) {
		return err
	}
	return backoff.Permanent(err)
}

func (a *Appender) findLeader(ctx context.Context) {
	m, err := a.Client.Metadata(ctx, func(name string) bool { return name == a.Topic.Name })
	if err == nil && len(m.Topics) == 1 && m.Topics[0].ID == a.Topic.ID {
		a.Topic = m.Topics[0]
	}
}
