package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// With volumeDeletionPolicy Delete, the KafkaCluster owns the claims and the CA. The request of a former leader could give them their owner
// after the policy has gone back to Retain and the KafkaCluster is gone, and the garbage collector would delete them. So an owner is
// announced first, and written only on a version that has the announcement or the owner. Retain takes both away.

func (s *scope) retains() bool { return s.cluster.Spec.VolumeDeletionPolicy != v1beta1.DeleteVolumes }

// announceOwner returns the version of an object that may get its owner. It fails if the object has none because its KafkaCluster has
// just been deleted with --cascade=orphan, or if the policy is Retain again and the cache lags.
func (s *scope) announceOwner(ctx context.Context, obj client.Object) (client.Object, error) {
	if metav1.IsControlledBy(obj, s.cluster) {
		return obj, nil
	}
	kc, err := s.readAgain(ctx)
	if err != nil {
		return nil, err
	}
	if kc == nil {
		return nil, fmt.Errorf("%s gets no owner, because the KafkaCluster has just been deleted", obj.GetName())
	}
	if kc.Spec.VolumeDeletionPolicy != v1beta1.DeleteVolumes {
		return nil, fmt.Errorf("%s gets no owner, because volumeDeletionPolicy has just changed", obj.GetName())
	}
	return s.patched(ctx, obj, annotationChange(v1beta1.AnnotationDeletable, "true"))
}

// retain returns an object without its owner and the announcement of one.
func (s *scope) retain(ctx context.Context, obj client.Object) (client.Object, error) {
	if !metav1.IsControlledBy(obj, s.cluster) && obj.GetAnnotations()[v1beta1.AnnotationDeletable] == "" {
		return obj, nil
	}
	others := slices.DeleteFunc(slices.Clone(obj.GetOwnerReferences()), func(o metav1.OwnerReference) bool { return o.UID == s.cluster.UID })
	return s.patched(ctx, obj, map[string]any{"metadata": map[string]any{
		"ownerReferences": others,
		"annotations":     map[string]any{v1beta1.AnnotationDeletable: nil},
	}})
}

// retainClaims applies the policy Retain, and changes nothing else. It does not wait for the end of a pause.
func (s *scope) retainClaims(ctx context.Context, m *member) error {
	if !s.retains() {
		return nil
	}
	var failures []error
	for _, name := range m.claimed() {
		_, err := s.retain(ctx, m.claims[name])
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}
