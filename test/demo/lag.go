package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const (
	slowGroup   = "demo-slow"
	slowRecords = 100 // of each partition
)

// leaveConsumerBehind stops a consumer early, and has Koperator export its lag. It does so once in the life of a cluster.
func (d *demo) leaveConsumerBehind(ctx context.Context) error {
	if isMonitored, err := d.isMonitored(ctx); !isMonitored {
		return err
	}
	kc, err := d.cluster(ctx)
	if err != nil || kc.Spec.ConsumerLag != nil {
		return err
	}
	if err := d.withKafka(ctx, readSome, kgo.ConsumerGroup(slowGroup), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit()); err != nil {
		return err
	}
	if err := d.change(ctx, func(kc *v1beta1.KafkaCluster) { kc.Spec.ConsumerLag = &v1beta1.ConsumerLag{} }); err != nil {
		return err
	}
	d.hasLeftConsumerBehind = true
	say("consumer group %s stopped after %d records of topic %s, and spec.consumerLag exports its lag", slowGroup, topicPartitions*slowRecords, topic)
	return nil
}

// readSome reads the first records of every partition, because a group has lag only where it has committed an offset.
func readSome(ctx context.Context, kafka *kgo.Client) error {
	read := map[int32]int{}
	var last []*kgo.Record
	for len(last) < topicPartitions {
		fetches := kafka.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return fmt.Errorf("reading %s as group %s: %w", topic, slowGroup, err)
		}
		fetches.EachRecord(func(r *kgo.Record) {
			read[r.Partition]++
			if read[r.Partition] == slowRecords {
				last = append(last, r)
			}
		})
	}
	if err := kafka.CommitRecords(ctx, last...); err != nil {
		return fmt.Errorf("committing the offsets of group %s: %w", slowGroup, err)
	}
	return nil
}

// showLag asks Prometheus how far behind that consumer is by now.
func (d *demo) showLag(ctx context.Context) error {
	if !d.hasLeftConsumerBehind {
		return nil
	}
	var unread, age float64
	err := await(ctx, 2*time.Minute, "the lag of group "+slowGroup, func(ctx context.Context) (string, bool) {
		var unreadErr, ageErr error
		unread, unreadErr = d.monitoring().Value(ctx, fmt.Sprintf("kafka_consumergroup_lag_sum{consumergroup=%q} > 0", slowGroup))
		age, ageErr = d.monitoring().Value(ctx, fmt.Sprintf("koperator_consumer_group_lag_seconds{group=%q} > 0", slowGroup))
		err := errors.Join(unreadErr, ageErr)
		return fmt.Sprint(err), err == nil
	})
	if err != nil {
		return err
	}
	say("Prometheus shows that group %s is %.0f records and %.0f seconds behind", slowGroup, unread, age)
	return nil
}
