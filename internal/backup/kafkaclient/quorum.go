package kafkaclient

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var errIncomplete = errors.New("the response is incomplete")

// MetadataOffset reads the high watermark of the metadata log.
func (c *Client) MetadataOffset(ctx context.Context) (int64, error) {
	request := kmsg.NewPtrDescribeQuorumRequest()
	request.Topics = []kmsg.DescribeQuorumRequestTopic{{Topic: "__cluster_metadata", Partitions: []kmsg.DescribeQuorumRequestTopicPartition{{}}}}
	response, err := request.RequestWith(ctx, c)
	if err == nil {
		err = checkQuorum(response)
	}
	if err != nil {
		return 0, fmt.Errorf("describing the controller quorum: %w", err)
	}
	return response.Topics[0].Partitions[0].HighWatermark, nil
}

func checkQuorum(response *kmsg.DescribeQuorumResponse) error {
	if err := kerr.ErrorForCode(response.ErrorCode); err != nil {
		return err
	}
	if len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return errIncomplete
	}
	log := response.Topics[0].Partitions[0]
	if log.HighWatermark < 0 { // a new leader does not know it yet
		return kerr.LeaderNotAvailable
	}
	return kerr.ErrorForCode(log.ErrorCode)
}
