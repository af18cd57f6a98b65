package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Compare orders partitions by topic and number.
func (tp TopicPartition) Compare(other TopicPartition) int {
	return cmp.Or(cmp.Compare(tp.Topic, other.Topic), cmp.Compare(tp.Partition, other.Partition))
}

// String is the partition as Kafka writes it.
func (tp TopicPartition) String() string { return fmt.Sprintf("%s-%d", tp.Topic, tp.Partition) }

// byTopic groups partitions as requests list them, in order.
func byTopic(partitions []TopicPartition) iter.Seq2[string, []int32] {
	numbers := map[string][]int32{}
	for _, tp := range slices.SortedFunc(slices.Values(partitions), TopicPartition.Compare) {
		numbers[tp.Topic] = append(numbers[tp.Topic], tp.Partition)
	}
	return func(yield func(string, []int32) bool) {
		for _, topic := range slices.Sorted(maps.Keys(numbers)) {
			if !yield(topic, numbers[topic]) {
				return
			}
		}
	}
}

// listReassignments reads the partitions that are being reassigned (KIP-455).
func listReassignments(ctx context.Context, b broker) ([]Reassignment, error) {
	req := kmsg.NewPtrListPartitionReassignmentsRequest()
	req.TimeoutMillis = millisLeft(ctx)
	resp, err := b.request(ctx, req)
	if err != nil {
		return nil, err
	}
	answer := resp.(*kmsg.ListPartitionReassignmentsResponse)
	if err := kafkaError(answer.ErrorCode, answer.ErrorMessage); err != nil {
		return nil, fmt.Errorf("listing reassignments: %w", err)
	}
	var all []Reassignment
	for _, t := range answer.Topics {
		for _, p := range t.Partitions {
			all = append(all, Reassignment{
				TopicPartition: TopicPartition{Topic: t.Topic, Partition: p.Partition},
				Replicas:       p.Replicas, Adding: p.AddingReplicas, Removing: p.RemovingReplicas,
			})
		}
	}
	slices.SortFunc(all, func(a, b Reassignment) int { return a.Compare(b.TopicPartition) })
	return all, nil
}

// CancelReassignments implements Admin.
func (c *brokerAdmin) CancelReassignments(ctx context.Context, partitions []TopicPartition) error {
	targets := make(map[TopicPartition][]int32, len(partitions))
	for _, tp := range partitions {
		targets[tp] = nil
	}
	if err := c.reassign(ctx, targets, kerr.NoReassignmentInProgress, kerr.UnknownTopicOrPartition); err != nil {
		return fmt.Errorf("cancelling reassignments: %w", err)
	}
	return nil
}

// Reassign implements Admin.
func (c *brokerAdmin) Reassign(ctx context.Context, targets map[TopicPartition][]int32) error {
	if err := c.reassign(ctx, targets, kerr.UnknownTopicOrPartition); err != nil {
		return fmt.Errorf("reassigning partitions: %w", err)
	}
	return nil
}

// IsInvalidAssignment reports whether Reassign has failed because a partition may not have these replicas.
func IsInvalidAssignment(err error) bool { return errors.Is(err, kerr.InvalidReplicaAssignment) }

// reassign returns what went wrong with each partition, without what was expected.
func (c *brokerAdmin) reassign(ctx context.Context, targets map[TopicPartition][]int32, expected ...error) error {
	if len(targets) == 0 {
		return nil
	}
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	resp, err := c.router.ask(ctx, repeatAlways, func(ctx context.Context) kmsg.Request { return reassignment(ctx, targets) })
	if err != nil {
		return err
	}
	answer := resp.(*kmsg.AlterPartitionAssignmentsResponse)
	if err := kafkaError(answer.ErrorCode, answer.ErrorMessage); err != nil {
		return err
	}
	var errs []error
	for _, t := range answer.Topics {
		for _, p := range t.Partitions {
			err := kafkaError(p.ErrorCode, p.ErrorMessage)
			if err != nil && !slices.ContainsFunc(expected, func(e error) bool { return errors.Is(err, e) }) {
				errs = append(errs, fmt.Errorf("%s-%d: %w", t.Topic, p.Partition, err))
			}
		}
	}
	return joined(errs)
}

// reassignment is the request. A partition without replicas goes back to those that it had.
func reassignment(ctx context.Context, targets map[TopicPartition][]int32) kmsg.Request {
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	req.TimeoutMillis = millisLeft(ctx)
	for _, tp := range slices.SortedFunc(maps.Keys(targets), TopicPartition.Compare) {
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != tp.Topic {
			topic := kmsg.NewAlterPartitionAssignmentsRequestTopic()
			topic.Topic = tp.Topic
			req.Topics = append(req.Topics, topic)
		}
		partition := kmsg.NewAlterPartitionAssignmentsRequestTopicPartition()
		partition.Partition, partition.Replicas = tp.Partition, targets[tp]
		last := &req.Topics[len(req.Topics)-1]
		last.Partitions = append(last.Partitions, partition)
	}
	return req
}
