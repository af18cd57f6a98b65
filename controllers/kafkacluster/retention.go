package kafkacluster

import (
	"context"

	"koperator.dev/koperator/internal/cluster"
)

// recordRetention stores the lines that decide deletion, so that they are known once they leave the spec.
func (s *repair) recordRetention(ctx context.Context) error {
	if !s.snap.Established {
		return nil
	}
	return s.api.AnnotateControllers(ctx, s.snap, cluster.AnnotationRetention, s.snap.Kept.Record.String())
}
