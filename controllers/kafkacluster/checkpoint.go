package kafkacluster

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/checkpoint"
)

// checkMetadata verifies and advances the checkpoint of the metadata log. It writes nothing without Kafka's answer: during a restore, the
// checkpoint of the previous PVCs must not spread to the restored ones.
func (s *change) checkMetadata(ctx context.Context) error {
	kc, stored := s.snap.Resource, checkpoint.Of(s.snap.ControllerPVCs())
	s.results.Checkpoint = stored
	if s.snap.Kafka == nil || stored.IsZero() && s.snap.Kafka.LastChange == 0 {
		return nil
	}
	history, err := s.admin.CheckHistory(ctx, stored.Position())
	if err != nil { // as in any election
		log.FromContext(ctx).V(1).Info("The metadata log is unverified", "error", err)
		s.Again(checkpoint.Interval)
		return nil
	}
	next := stored.Next(kc, history, s.snap.Kafka.LastChange)
	if s.results.Checkpoint = next; next.IsZero() {
		return nil
	}
	if !next.Lost && s.snap.Kafka.LastChange > next.Offset {
		s.Again(checkpoint.Interval)
	}
	if stored.Checked(history).Lost && !next.Lost {
		s.api.Events(nil).Emit(corev1.EventTypeWarning, "MetadataLossAccepted", "Recover", "a user has accepted the loss of metadata, so missing topics and users are recreated")
	}
	return s.api.AnnotateControllers(ctx, s.snap, v1beta1.AnnotationMetadataCheckpoint, next.String())
}
