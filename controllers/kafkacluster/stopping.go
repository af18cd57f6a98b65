package kafkacluster

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// The deletion of a Pod can arrive minutes late: the API server was slow, or the machine of a former leader stood still. By then other
// nodes may have stopped. So a Pod is marked before the last look at Kafka, and only that version of it is deleted. Nobody else is let go
// until the Pod stops or the mark is off.

func isMarkedToStop(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp.IsZero() && pod.Annotations[v1beta1.AnnotationStopping] != ""
}

// markToStop marks the Pods that this pass is about to restart.
func (s *scope) markToStop(ctx context.Context) error {
	for _, step := range s.plan.Restart {
		m := s.member(step.ID)
		marked, err := s.patched(ctx, m.pod, annotationChange(v1beta1.AnnotationStopping, "true"))
		if err != nil {
			return err
		}
		m.markedVersion = marked.GetResourceVersion()
	}
	return nil
}

// cancelStop takes off the mark of an earlier pass.
func (s *scope) cancelStop(ctx context.Context, m *member) error {
	if !m.hasOldMark {
		return nil
	}
	err := client.IgnoreNotFound(s.annotate(ctx, m.pod, v1beta1.AnnotationStopping, ""))
	m.hasOldMark = err != nil
	return err
}
