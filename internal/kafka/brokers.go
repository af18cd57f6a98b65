package kafka

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// brokerAdmin administers brokers and the replicas on them.
type brokerAdmin struct{ router *router }

// UnregisterBroker implements Admin.
func (c *brokerAdmin) UnregisterBroker(ctx context.Context, id int32) error {
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	err := c.router.viaBrokersOrControllers(ctx, repeatUnsent, func(ctx context.Context, request requestFunc) error {
		req := kmsg.NewPtrUnregisterBrokerRequest()
		req.BrokerID = id
		resp, err := request(ctx, req)
		if err != nil {
			return err
		}
		answer := resp.(*kmsg.UnregisterBrokerResponse)
		return kafkaError(answer.ErrorCode, answer.ErrorMessage)
	})
	if err != nil {
		return fmt.Errorf("unregistering broker %d: %w", id, err)
	}
	return nil
}

// ElectPreferredLeaders implements Admin.
func (c *brokerAdmin) ElectPreferredLeaders(ctx context.Context) error { return c.elect(ctx, nil) }

// ElectLeaders implements Admin.
func (c *brokerAdmin) ElectLeaders(ctx context.Context, partitions []TopicPartition) error {
	if len(partitions) == 0 {
		return nil
	}
	return c.elect(ctx, partitions)
}

// elect elects the preferred leaders of some partitions, or of all if none is named.
func (c *brokerAdmin) elect(ctx context.Context, partitions []TopicPartition) error {
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	resp, err := c.router.ask(ctx, repeatAlways, func(ctx context.Context) kmsg.Request {
		req := kmsg.NewPtrElectLeadersRequest() // of type preferred
		req.TimeoutMillis = millisLeft(ctx)
		for topic, numbers := range byTopic(partitions) {
			req.Topics = append(req.Topics, kmsg.ElectLeadersRequestTopic{Topic: topic, Partitions: numbers})
		}
		return req
	})
	if err == nil {
		err = electionError(resp.(*kmsg.ElectLeadersResponse))
	}
	if err != nil {
		return fmt.Errorf("electing preferred leaders: %w", err)
	}
	return nil
}

// electionError returns the first error of a partition and how many more there are.
func electionError(answer *kmsg.ElectLeadersResponse) error {
	if err := kafkaError(answer.ErrorCode, nil); err != nil {
		return err
	}
	var first error
	failed := 0
	for _, t := range answer.Topics {
		for _, p := range t.Partitions {
			err := kafkaError(p.ErrorCode, p.ErrorMessage)
			if err == nil || errors.Is(err, kerr.ElectionNotNeeded) || errors.Is(err, kerr.PreferredLeaderNotAvailable) || errors.Is(err, kerr.UnknownTopicOrPartition) {
				continue
			}
			failed++
			if first == nil {
				first = fmt.Errorf("partition %s-%d: %w", t.Topic, p.Partition, err)
			}
		}
	}
	if failed > 1 {
		return fmt.Errorf("%w, and %d more partitions", first, failed-1)
	}
	return first
}
