package world

import (
	"context"

	"koperator.dev/koperator/internal/kafka"
)

// CheckHistory answers like a Kafka that denies access to its metadata log, because the model keeps no records.
func (a admin) CheckHistory(context.Context, kafka.Position) (kafka.History, error) {
	return kafka.History{}, nil
}
