package kafka

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// ClientQuotas are the quotas that users have for client IDs, by user, client ID and key. For each key, Kafka prefers them to the
// quotas of the user alone: first the user's, and then those of DefaultUser.
type ClientQuotas map[string]map[string]map[string]float64

// ClientQuotas implements Admin.
func (c *userAdmin) ClientQuotas(ctx context.Context) (ClientQuotas, error) {
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	resp, err := c.router.ask(ctx, repeatAlways, func(context.Context) kmsg.Request {
		req := kmsg.NewPtrDescribeClientQuotasRequest()
		req.Strict = true
		for _, kind := range []string{"user", "client-id"} { // this match type includes the defaults
			req.Components = append(req.Components, kmsg.DescribeClientQuotasRequestComponent{EntityType: kind, MatchType: kmsg.QuotasMatchTypeAny})
		}
		return req
	})
	if err != nil {
		return nil, fmt.Errorf("reading the quotas of client IDs: %w", err)
	}
	answer := resp.(*kmsg.DescribeClientQuotasResponse)
	if err := kafkaError(answer.ErrorCode, answer.ErrorMessage); err != nil {
		return nil, fmt.Errorf("reading the quotas of client IDs: %w", err)
	}
	quotas := ClientQuotas{}
	for _, entry := range answer.Entries {
		names := map[string]string{}
		for _, entity := range entry.Entity {
			names[entity.Type] = deref(entity.Name)
		}
		for _, value := range entry.Values {
			quotas.Set(names["user"], names["client-id"], value.Key, value.Value)
		}
	}
	return quotas, nil
}

// Set adds one quota.
func (q ClientQuotas) Set(user, clientID, key string, value float64) {
	if q[user] == nil {
		q[user] = map[string]map[string]float64{}
	}
	if q[user][clientID] == nil {
		q[user][clientID] = map[string]float64{}
	}
	q[user][clientID][key] = value
}
