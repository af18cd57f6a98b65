package world

import (
	"context"

	"koperator.dev/koperator/internal/kafka"
)

// ClientQuotas finds none, because no scenario sets one.
func (a admin) ClientQuotas(ctx context.Context) (kafka.ClientQuotas, error) {
	return kafka.ClientQuotas{}, a.ask(ctx, "the quotas of client IDs", a.Kafka.atWork)
}
