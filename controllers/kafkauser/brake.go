package kafkauser

import (
	"cmp"
	"context"
	"slices"

	"koperator.dev/koperator/controllers/internal/brake"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/kafka"
)

// brakeHasChanged reports whether the status shows a different disk brake rate than the users' quotas use. Kafka is authoritative.
func (s *scope) brakeHasChanged() bool {
	return s.cluster != nil && s.cluster.Status.DiskBrake.Rate() != s.memory.brake
}

// followBrake lowers the quotas of users to the rate of the disk brake, because Kafka prefers a user's own quota to the default.
func (s *scope) followBrake(context.Context) error {
	if s.isResync && s.known != nil {
		s.memory.brake = brake.RateIn(s.known[desired.BrakeUser].Quotas)
	}
	if s.brakeHasChanged() {
		s.Again(cacheLag) // status or the broker that has answered is behind
	}
	for _, u := range s.users {
		if own, has := u.wanted.quotas[kafka.ProducerByteRate]; has {
			u.wanted.quotas[kafka.ProducerByteRate] = brake.Limit(own, s.memory.brake)
		}
	}
	return nil
}

// throttleWriters lowers the quotas of users to their throttles. A throttle must not lift a default that was set outside Koperator.
func (s *scope) throttleWriters(ctx context.Context) error {
	throttled := slices.DeleteFunc(s.active(), func(u *user) bool { return u.terms.Throttle.Rate == 0 || u.wanted.quotas == nil })
	if len(throttled) == 0 || s.known == nil {
		return nil
	}
	quotas, err := s.admin.Quotas(ctx)
	for _, u := range throttled {
		otherwise := cmp.Or(u.wanted.quotas[kafka.ProducerByteRate], quotas[kafka.DefaultUser][kafka.ProducerByteRate])
		u.wanted.quotas[kafka.ProducerByteRate] = brake.Limit(otherwise, u.terms.Throttle.Rate)
	}
	return err
}
