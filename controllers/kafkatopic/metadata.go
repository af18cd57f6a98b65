package kafkatopic

import (
	"context"
	"slices"

	"koperator.dev/koperator/controllers/internal/tenants"
)

// holdCreations creates no topic while metadata is lost. An empty topic would hide the loss, and reset its consumers.
func (s *scope) holdCreations(ctx context.Context) {
	missing := slices.DeleteFunc(slices.Clone(s.topics), func(t *topic) bool { return t.plan.create == nil })
	if len(missing) == 0 {
		return
	}
	if reason, err := tenants.CheckMetadata(ctx, s.Client, s.cluster, s.admin); err != nil {
		for _, t := range missing {
			t.plan = plan{}
			t.fail(reason, err)
		}
	}
}
