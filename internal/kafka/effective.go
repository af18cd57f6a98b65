package kafka

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// EffectiveConfigs implements Admin.
func (c *topicAdmin) EffectiveConfigs(ctx context.Context, topics []string, names ...string) (map[string]map[string]string, error) {
	configs := map[string]map[string]string{}
	if len(topics) == 0 {
		return configs, nil
	}
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	resp, err := c.router.ask(ctx, repeatAlways, func(context.Context) kmsg.Request {
		req := kmsg.NewPtrDescribeConfigsRequest()
		for _, topic := range topics {
			req.Resources = append(req.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, ConfigNames: names})
		}
		return req
	})
	if err != nil {
		return nil, fmt.Errorf("reading config of topics: %w", err)
	}
	for _, r := range resp.(*kmsg.DescribeConfigsResponse).Resources {
		if r.ErrorCode != 0 {
			continue
		}
		configs[r.ResourceName] = map[string]string{}
		for _, config := range r.Configs {
			if config.Value != nil {
				configs[r.ResourceName][config.Name] = *config.Value
			}
		}
	}
	return configs, nil
}
