package kafkauser

import (
	"context"
	"slices"

	"koperator.dev/koperator/controllers/internal/tenants"
)

// holdCreations gives no user what it lacks while metadata is lost. Deleted users still lose their access.
func (s *scope) holdCreations(ctx context.Context) error {
	lacking := slices.DeleteFunc(s.active(), func(u *user) bool {
		return !u.isNew && !u.lost && len(u.difference.create)+len(u.difference.quotas.Set) == 0
	})
	if s.known == nil || len(lacking) == 0 {
		return nil
	}
	if reason, err := tenants.CheckMetadata(ctx, s.Client, s.cluster, s.admin); err != nil {
		for _, u := range lacking {
			u.isHeld, u.changed = true, true
			u.fail(reason, err)
		}
	}
	return nil
}
