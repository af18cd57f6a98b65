package kafka

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// DefaultClientID stands for each client ID without a quota of its own.
const DefaultClientID = ""

// DeleteClientQuotas implements Admin.
func (c *userAdmin) DeleteClientQuotas(ctx context.Context, user, clientID string, keys []string) error {
	entity := kmsg.NewAlterClientQuotasRequestEntryEntity()
	entity.Type = "client-id"
	if clientID != DefaultClientID {
		entity.Name = &clientID
	}
	resp, err := c.router.sendIdempotent(ctx, func() kmsg.Request {
		entry := QuotaChange{Remove: keys}.entry(user)
		entry.Entity = append(entry.Entity, entity)
		req := kmsg.NewPtrAlterClientQuotasRequest()
		req.Entries = append(req.Entries, entry)
		return req
	})
	if err != nil {
		return fmt.Errorf("deleting quotas: %w", err)
	}
	for _, entry := range resp.(*kmsg.AlterClientQuotasResponse).Entries {
		if err := kafkaError(entry.ErrorCode, entry.ErrorMessage); err != nil {
			return fmt.Errorf("deleting quotas: %w", err)
		}
	}
	return nil
}
