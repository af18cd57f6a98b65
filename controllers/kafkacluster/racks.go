package kafkacluster

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
)

// tellRacks writes the rack of its Node on each broker's Pod as soon as the Pod is scheduled. The container waits for it
// before it starts Kafka, which reads broker.rack only at its start, and sees it within a second, because the kubelet
// refreshes the downward API files of a Pod that changes. What counts is that the Pod waits: rackAwareness may have left the spec.
func (s *scope) tellRacks(ctx context.Context) error {
	var failures []error
	for _, m := range s.members {
		if m.notes.awaitsRack && m.pod.Spec.NodeName != "" {
			failures = append(failures, s.tellRack(ctx, m))
		}
	}
	return errors.Join(failures...)
}

func (s *scope) tellRack(ctx context.Context, m *member) error {
	node := s.nodes[m.pod.Spec.NodeName]
	if node == nil {
		return nil // the next pass knows it
	}
	label := desired.RackLabel(m.pod) // a change of the spec may wait for a person or a window
	if awareness := s.cluster.Spec.RackAwareness; label == "" && awareness != nil {
		label = awareness.NodeLabel
	}
	rack := node.Labels[label]
	if rack == "" && label != "" {
		s.eventWith(s.podOf(m.id), corev1.EventTypeWarning, "NoRack", "Start", "%s starts without a rack: Kubernetes Node %s has no label %s", m.title(), node.Name, label)
	}
	_, err := s.shared.apply.Apply(ctx, corev1ac.Pod(m.pod.Name, m.pod.Namespace).WithUID(m.pod.UID).WithAnnotations(map[string]string{
		v1beta1.AnnotationNode: node.Name,
		v1beta1.AnnotationRack: rack,
	}), m.pod)
	return err
}
