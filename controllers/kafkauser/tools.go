package kafkauser

import (
	"context"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/reconcile"
)

// This file tells the kubectl plugin what a team cannot read from the KafkaCluster.

func (s *scope) toolImages(ctx context.Context) v1beta1.ToolImages {
	images := v1beta1.ToolImages{Kafka: s.cluster.Spec.Image}
	if images.Kafka == "" {
		images.Kafka = desired.DefaultImage(s.cluster.Spec.Version, s.DefaultRegistry)
	}
	if s.Image == nil {
		return images
	}
	var err error
	images.Relay, err = s.Image(ctx)
	reconcile.LogOutcome(ctx, "finding the relay's image", err)
	return images
}

// publish keeps what the status has while the namespace's labels are unknown.
func (s *scope) publish(u *user, status *v1beta1.KafkaUserStatus) {
	own, isKnown := s.permissions[u.Namespace]
	if !isKnown {
		status.Prefixes = u.Status.Prefixes
		status.Images = u.Status.Images
		return
	}
	status.Prefixes = own.Published()
	if own.Admitted {
		status.Images = &s.images
	}
}
