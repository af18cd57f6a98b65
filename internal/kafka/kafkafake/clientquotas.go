package kafkafake

import (
	"context"

	"koperator.dev/koperator/internal/kafka"
)

// ClientQuotas implements kafka.Admin.
func (k *Kafka) ClientQuotas(ctx context.Context) (kafka.ClientQuotas, error) {
	quotas := kafka.ClientQuotas{}
	err := k.call(ctx, "ClientQuotas", "", func() error {
		for user, clients := range k.state.Users.ClientQuotas {
			for id, values := range clients {
				for key, value := range values {
					quotas.Set(user, id, key, value)
				}
			}
		}
		return nil
	})
	return quotas, err
}
