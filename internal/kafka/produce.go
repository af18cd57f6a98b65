package kafka

import (
	"context"
	"fmt"
	"iter"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Produce implements Admin. It uses a client of its own, because the shared one neither retries nor refreshes metadata.
func (c *topicAdmin) Produce(ctx context.Context, topic string, at time.Time, values iter.Seq[[]byte]) error {
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	producer, err := c.router.newProducer()
	if err != nil {
		return err
	}
	defer producer.Close()
	result := kgo.AbortingFirstErrPromise(producer)
	for value := range values {
		producer.Produce(ctx, &kgo.Record{Topic: topic, Timestamp: at, Value: value}, result.Promise())
	}
	if err = producer.Flush(ctx); err == nil {
		err = result.Err()
	}
	if err != nil {
		return classified(fmt.Errorf("producing to %s: %w", topic, err))
	}
	return nil
}

// newProducer returns a client that the caller closes.
func (rt *router) newProducer() (*kgo.Client, error) {
	rt.mu.Lock()
	defer rt.mu.Unlock()
	if rt.closed {
		return nil, errClosed
	}
	if len(rt.seeds) == 0 {
		return nil, errNoBrokers
	}
	return newClient(rt.cfg, rt.tls, rt.seeds,
		kgo.RequestRetries(maxAttempts),
		// Brokers would remember the producer ID of each short-lived client for a day.
		kgo.DisableIdempotentWrite(),
		kgo.RequiredAcks(kgo.LeaderAck()),
		// Java consumers need no native library for it.
		kgo.ProducerBatchCompression(kgo.GzipCompression()),
	)
}
