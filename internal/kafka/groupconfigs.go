package kafka

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// GroupTypeShare is Kafka's name for the type of a queue.
const GroupTypeShare = "share"

// GroupConfigs reads the properties that are set on these groups themselves. A group need not exist, and is omitted if it has none.
func (send Sender) GroupConfigs(ctx context.Context, groups []string) (map[string]map[string]string, error) {
	configs := map[string]map[string]string{}
	for batch := range slices.Chunk(groups, groupsPerRequest) {
		resp, err := send(ctx, func() kmsg.Request {
			req := kmsg.NewPtrDescribeConfigsRequest()
			for _, group := range batch {
				req.Resources = append(req.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: group})
			}
			return req
		})
		if err == nil {
			err = descriptionError(resp)
		}
		if err != nil {
			return nil, fmt.Errorf("reading config of groups: %w", err)
		}
		for _, r := range resp.(*kmsg.DescribeConfigsResponse).Resources {
			if own := setAt(kmsg.ConfigSourceGroupConfig, r.Configs); len(own) > 0 {
				configs[r.ResourceName] = own
			}
		}
	}
	return configs, nil
}

// AlterGroupConfigs changes each group as a whole or not at all. What Kafka refuses is in the Refusals.
func (send Sender) AlterGroupConfigs(ctx context.Context, changes map[string]ConfigChange, validateOnly bool) error {
	refused := Refusals{}
	for batch := range slices.Chunk(slices.Sorted(maps.Keys(changes)), groupsPerRequest) {
		resp, err := send(ctx, func() kmsg.Request {
			req := kmsg.NewPtrIncrementalAlterConfigsRequest()
			req.ValidateOnly = validateOnly
			for _, group := range batch {
				req.Resources = append(req.Resources, resourceChange(kmsg.ConfigResourceTypeGroupConfig, group, changes[group]))
			}
			return req
		})
		if err != nil {
			return fmt.Errorf("altering config of groups: %w", err)
		}
		for _, r := range resp.(*kmsg.IncrementalAlterConfigsResponse).Resources {
			refused.add(r.ResourceName, kafkaError(r.ErrorCode, r.ErrorMessage))
		}
	}
	return refused.orNil()
}

// GroupConfigs implements Admin.
func (c *topicAdmin) GroupConfigs(ctx context.Context, groups []string) (map[string]map[string]string, error) {
	return c.router.sender().GroupConfigs(ctx, groups)
}

// AlterGroupConfigs implements Admin.
func (c *topicAdmin) AlterGroupConfigs(ctx context.Context, changes map[string]ConfigChange) error {
	return c.router.sender().AlterGroupConfigs(ctx, changes, false)
}

// GroupTypes implements Admin.
func (c *topicAdmin) GroupTypes(ctx context.Context) (map[string]string, error) {
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	s, err := c.router.current()
	if err != nil {
		return nil, err
	}
	ctx, cancel = share(ctx)
	defer cancel()
	listed, err := kadm.NewClient(s.cl).ListGroups(ctx)
	types := make(map[string]string, len(listed))
	for name, group := range listed {
		types[name] = cmp.Or(strings.ToLower(group.GroupType), "classic")
	}
	if err != nil {
		return types, classified(fmt.Errorf("listing groups: %w", err))
	}
	return types, nil
}
