package kafkaconnect

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkaconnect/internal/connectors"
	"koperator.dev/koperator/internal/cluster"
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
	if connectors.MayRevoke(s.wanted, s.survey) && !connectors.IsLeavingExactlyOnce(s.Set, s.report.Workers) {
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

func (s *scope) applyBudget(ctx context.Context) error {
	all, name := &policyv1.PodDisruptionBudgetList{}, connect.Name(s.Set)
	if err := s.Reader.List(ctx, all, client.InNamespace(s.Set.Namespace)); err != nil {
		return fmt.Errorf("listing PodDisruptionBudgets: %w", err)
	}
	if wanted := connectors.Budget(s.Set, s.report.Workers, all.Items); wanted != nil && cluster.HasBudgets(s.Cluster) {
		return s.apply(ctx, name, wanted, &policyv1.PodDisruptionBudget{})
	}
	i := slices.IndexFunc(all.Items, func(b policyv1.PodDisruptionBudget) bool {
		return b.Name == name && b.Labels[v1beta1.LabelConnectorSet] == s.Set.Name
	})
	if i < 0 {
		return nil
	}
	return client.IgnoreNotFound(s.Client.Delete(ctx, &all.Items[i]))
}

// applyPodMonitor deletes only one that it has applied. broker-manager may not read PodMonitors, and one of that name may be a user's.
func (s *scope) applyPodMonitor(ctx context.Context) error {
	monitor := connectors.PodMonitor(s.Set)
	kind, content := monitor.GetKind(), fmt.Sprint(monitor.GetLabels())
	_, wasApplied := s.verified[kind]
	isWanted := s.Set.Spec.Metrics != nil
	switch {
	case isWanted && !s.verified.Has(kind, content, s.now):
		if err := s.applier.Unstructured(ctx, monitor); ignoreAbsence(err) != nil {
			return fmt.Errorf("spec.metrics: %w", err)
		}
		s.verified.Set(kind, content, s.now)
	case !isWanted && wasApplied:
		if err := s.Client.Delete(ctx, monitor); ignoreAbsence(err) != nil {
			return fmt.Errorf("spec.metrics: %w", err)
		}
		delete(s.verified, kind)
	}
	return nil
}

// ignoreAbsence also ignores that the Prometheus Operator is not installed.
func ignoreAbsence(err error) error {
	if meta.IsNoMatchError(err) {
		return nil
	}
	return client.IgnoreNotFound(err)
}
