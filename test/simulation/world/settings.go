package world

import (
	"context"
	"errors"
	"strconv"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

// Settings has no log levels, because the model has no loggers.
func (a admin) Settings(ctx context.Context, id int32, _ []string) (settings kafka.Settings, err error) {
	err = a.ask(ctx, "the configuration in effect on "+strconv.Itoa(int(id)), func() error {
		if err := a.Kafka.answers(id); err != nil {
			return err
		}
		settings.Properties = kafkafake.InEffect(a.Kafka.Nodes[id].file, a.Kafka.configs[kafka.ClusterWide], a.Kafka.configs[id])
		return nil
	})
	return settings, err
}

// SetLogLevels is only for the kubectl plugin, which the simulation does not run.
func (admin) SetLogLevels(context.Context, int32, map[string]string) error {
	return errors.ErrUnsupported
}

// AlterClientQuotas is never needed, because no client ID has a quota in the simulation.
func (admin) AlterClientQuotas(context.Context, ...kafka.ClientQuotaChange) error {
	return errors.ErrUnsupported
}
