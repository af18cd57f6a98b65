package kafkafake

import (
	"context"
	"fmt"
	"strings"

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

// AlterClientQuotas implements kafka.Admin.
func (k *Kafka) AlterClientQuotas(ctx context.Context, changes ...kafka.ClientQuotaChange) error {
	var described []string
	for _, c := range changes {
		described = append(described, fmt.Sprintf("%q %q %v without %s", c.User, c.ClientID, c.Set, strings.Join(c.Remove, " ")))
	}
	return k.call(ctx, "AlterClientQuotas", strings.Join(described, ", "), func() error {
		if k.state.Users.ClientQuotas == nil {
			k.state.Users.ClientQuotas = kafka.ClientQuotas{}
		}
		for _, c := range changes {
			for key, value := range c.Set {
				k.state.Users.ClientQuotas.Set(c.User, c.ClientID, key, value)
			}
			for _, key := range c.Remove {
				delete(k.state.Users.ClientQuotas[c.User][c.ClientID], key)
			}
		}
		return nil
	})
}
