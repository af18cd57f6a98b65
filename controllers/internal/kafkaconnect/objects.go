package kafkaconnect

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/connectors"
	"koperator.dev/koperator/internal/connect"
	"koperator.dev/koperator/internal/networkpolicy"
)

// getOurs refuses an object that has the name but does not belong to the set.
func (s *scope) getOurs(ctx context.Context, from client.Reader, name string, live client.Object) (exists bool, _ error) {
	if err := from.Get(ctx, s.key(name), live); err != nil {
		return false, client.IgnoreNotFound(err)
	}
	if live.GetLabels()[v1beta1.LabelConnectorSet] != s.Set.Name {
		kind, _ := s.Client.GroupVersionKindFor(live) // it was just read
		return false, fmt.Errorf("the %s %s does not belong to this set: give the KafkaConnectorSet another name", kind.Kind, name)
	}
	return true, nil
}

func orNil(exists bool, live client.Object) client.Object {
	if !exists {
		return nil
	}
	return live
}

func (s *scope) apply(ctx context.Context, name string, wanted runtime.ApplyConfiguration, live client.Object) error {
	exists, err := s.getOurs(ctx, s.Reader, name, live)
	if err != nil {
		return err
	}
	_, err = s.applier.Apply(ctx, wanted, orNil(exists, live))
	return err
}

// applyUser fails until the user's ACLs are in effect.
func (s *scope) applyUser(ctx context.Context) error {
	user, kept := s.user, s.Seen.ACLs
	if connectors.MayRevoke(s.wanted, s.survey) {
		kept = nil
	}
	wanted, mistake := s.User(s.wanted, kept)
	if wanted == nil {
		return errorOf(mistake)
	}
	s.note(errorOf(mistake))
	wasSent, err := s.applier.Apply(ctx, wanted, orNil(user != nil, user))
	if err == nil && wasSent {
		user = &v1beta1.KafkaUser{}
		err = s.Reader.Get(ctx, s.key(connect.Name(s.Set)), user)
	}
	if err != nil {
		return err
	}
	return checkReady(user)
}

func checkReady(user *v1beta1.KafkaUser) error {
	ready := meta.FindStatusCondition(user.Status.Conditions, v1beta1.ConditionReady)
	if ready == nil || ready.ObservedGeneration != user.Generation {
		return problemf(connectors.ReasonStarting, "waiting for KafkaUser %s", user.Name)
	}
	if ready.Status != metav1.ConditionTrue {
		return problemf(connectors.ReasonUserNotReady, "KafkaUser %s: %s", user.Name, ready.Message)
	}
	return nil
}

func (s *scope) applyService(ctx context.Context) error {
	return s.apply(ctx, connect.Name(s.Set), connectors.Service(s.Set), &corev1.Service{})
}

func (s *scope) applyNetworkPolicy(ctx context.Context) error {
	live, name := &networkingv1.NetworkPolicy{}, connect.Name(s.Set)
	if networkpolicy.IsEnabled(s.Cluster) {
		return s.apply(ctx, name, connectors.NetworkPolicy(s.Set, s.Namespace), live)
	}
	if err := s.Reader.Get(ctx, s.key(name), live); err != nil {
		return client.IgnoreNotFound(err)
	}
	return s.applier.Optional(ctx, false, nil, live, s.Set)
}

// applyPodMonitor deletes only one that it has applied. broker-manager may not read PodMonitors, and one of that name may be a user's.
func (s *scope) applyPodMonitor(ctx context.Context) error {
	monitor := connectors.PodMonitor(s.Set)
	kind, content := monitor.GetKind(), fmt.Sprint(monitor.GetLabels())
	_, wasApplied := s.verified[kind]
	isUnused := s.Set.Spec.Metrics == nil && !wasApplied
	if isUnused || s.verified.Has(kind, content, s.now) {
		return nil
	}
	var err error
	if s.Set.Spec.Metrics == nil {
		err = s.Client.Delete(ctx, monitor)
	} else {
		err = s.applier.Unstructured(ctx, monitor)
	}
	if err != nil && !apierrors.IsNotFound(err) && !meta.IsNoMatchError(err) {
		return fmt.Errorf("spec.metrics: %w", err)
	}
	s.verified.Set(kind, content, s.now)
	return nil
}
