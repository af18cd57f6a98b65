package kafkafake

import (
	"context"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

// Commit appends changes to the metadata log. No other method does.
func (k *Kafka) Commit(records int, at time.Time) {
	k.Edit(func(s *State) {
		for range records {
			s.LastChange = int64(len(s.Log))
			s.Log = append(s.Log, kafka.Position{Offset: s.LastChange, Epoch: s.Quorum.Epoch, Timestamp: at.UnixMilli()})
		}
	})
}

// CheckHistory implements kafka.Admin.
func (k *Kafka) CheckHistory(ctx context.Context, record kafka.Position) (history kafka.History, err error) {
	err = k.call(ctx, "CheckHistory", "", func() error {
		log := k.state.Log
		if len(log) > 0 {
			history.End = log[len(log)-1]
		}
		switch {
		case record == kafka.Position{}, record.Offset < k.state.LogStart:
		case record.Offset < int64(len(log)) && log[record.Offset] == record:
			history.Record = kafka.RecordPresent
		default:
			history.Record = kafka.RecordLost
		}
		return nil
	})
	return history, err
}
