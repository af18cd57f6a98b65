package kafkacluster

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// The deletion of a Pod can arrive minutes late: the API server was slow, or the machine of a former leader stood still. By then other
// nodes may have stopped. So a Pod is marked before the last look at Kafka, and only that version of it is deleted, or released for an
// eviction. Nobody else is let go until the Pod stops or the mark is off.

func isMarkedToStop(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp.IsZero() && pod.Annotations[v1beta1.AnnotationStopping] != ""
}

// markToStop marks the Pod of a node that this pass may stop or release. An admission policy can refuse every change of a Pod that only a
// restart would bring into line, so then it goes without the mark.
func (s *scope) markToStop(ctx context.Context, m *member) error {
	if m.state.Stopped {
		return nil
	}
	marked, err := s.patched(ctx, m.pod, annotationChange(v1beta1.AnnotationStopping, "true"))
	if err != nil && refusal(err) == "" {
		return err
	}
	if err == nil {
		m.isMarked, m.markedVersion = true, marked.GetResourceVersion()
	}
	return nil
}

// cancelStop takes the mark off, unless the whole cluster stops. While that fails the Pod can stop at any moment, so no step may count on it.
func (s *scope) cancelStop(ctx context.Context, m *member) error {
	if !m.isMarked || s.isStopping() {
		return nil
	}
	err := client.IgnoreNotFound(s.annotate(ctx, m.pod, v1beta1.AnnotationStopping, ""))
	m.isMarked, m.markedVersion = err != nil, ""
	if refusal(err) != "" {
		return fmt.Errorf("restarts, evictions, rebuilds and the removal of voters wait until you allow changes of Pod %s, or delete it: %w", m.pod.Name, err)
	}
	return err
}

// cancelEarlierStops takes off the marks that a pass finds, before it waits for Kafka: that is slow just when another node has failed.
func (s *scope) cancelEarlierStops(ctx context.Context) error {
	for _, m := range s.members {
		_ = s.cancelStop(ctx, m) // letGo tries again, and reports it
	}
	return nil
}

// cancelFormerStops does that in the first repair, which can take long. No change runs before it has ended, so no mark is of this process.
func (s *scope) cancelFormerStops(ctx context.Context) error {
	if s.shared.isRepaired() {
		return nil
	}
	return s.cancelEarlierStops(ctx)
}

// stopAgainAfter is the pause after a deletion or a release that has failed. Marking a Pod starts a pass, so nothing else would slow the attempts down.
const stopAgainAfter = 5 * time.Second

// failedStop is when and why the Pod of a node could not be deleted or released.
type failedStop struct {
	at  time.Time
	err error
}

func (s *scope) noteFailedStop(m *member, err error) error {
	s.memory.failedStops[m.id] = failedStop{s.now, err}
	return err
}

// recallFailedStop repeats the last error during the pause, so that the status keeps it.
func (s *scope) recallFailedStop(m *member) error { return s.memory.failedStops[m.id].recall(s.now) }

func (f failedStop) recall(now time.Time) error {
	if now.Sub(f.at).Abs() < stopAgainAfter {
		return f.err
	}
	return nil
}
