package kafkacluster

import (
	"context"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	kafkaac "koperator.dev/koperator/apis/kafka/v1beta1/applyconfiguration/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
)

// registerFinalizer makes the deletion of a KafkaCluster wait for an orderly shutdown. Otherwise the garbage collector
// would stop everything at once, and a broker without controllers takes five minutes to stop.
func (s *scope) registerFinalizer(ctx context.Context) error {
	if slices.Contains(s.cluster.Finalizers, v1beta1.FinalizerShutdown) {
		return nil
	}
	wanted := kafkaac.KafkaCluster(s.cluster.Name, s.cluster.Namespace).WithUID(s.cluster.UID).WithFinalizers(v1beta1.FinalizerShutdown)
	_, err := s.shared.apply.Apply(ctx, wanted, nil)
	return err
}

// shutDown stops brokers before controllers, and then lets the KafkaCluster go. The garbage collector deletes what it
// owns; retained claims and the CA have no owner.
func (s *scope) shutDown(ctx context.Context) (reconcile.Result, error) {
	retained := s.each(func(m *member) error { return s.retainClaims(ctx, m) }) // somebody may not wait for the Pods
	if left, err := s.stopInOrder(ctx); err != nil || left > 0 {
		s.reportLost()
		return reconcile.Result{RequeueAfter: whileWorking}, errors.Join(retained, err)
	}
	if err := errors.Join(retained, s.updateOwners(ctx)); err != nil {
		return reconcile.Result{}, err
	}
	return s.removeFinalizer(ctx)
}

// removeFinalizer does not apply: whoever has created the KafkaCluster from a copy owns the finalizer, too.
func (s *scope) removeFinalizer(ctx context.Context) (reconcile.Result, error) {
	others := slices.DeleteFunc(slices.Clone(s.cluster.Finalizers), func(name string) bool { return name == v1beta1.FinalizerShutdown })
	if len(others) == len(s.cluster.Finalizers) {
		return reconcile.Result{}, nil
	}
	err := s.patch(ctx, s.cluster, map[string]any{"metadata": map[string]any{"finalizers": others, "resourceVersion": s.cluster.ResourceVersion}})
	if apierrors.IsConflict(err) {
		return reconcile.Result{RequeueAfter: whileWorking}, nil
	}
	return reconcile.Result{}, client.IgnoreNotFound(err)
}

// reportLost says what a deletion waits for that does not come by itself. Nobody writes status any more.
func (s *scope) reportLost() {
	for _, m := range s.members {
		if state := s.stateOf(m); state.Kind == nodestate.Lost {
			s.eventWith(s.podOf(m.id), corev1.EventTypeWarning, "DeletionWaits", "Delete", "%s: %s", m.title(), state.Message)
		}
	}
}

// stopCluster is for spec.stopped. It stops nobody while a disk would be lost with its Pod: if only that node ran on, it would become the
// last in-sync replica of all its partitions.
func (s *scope) stopCluster(ctx context.Context) error {
	if !s.isStopping() {
		return nil
	}
	for _, m := range s.members {
		if m.pod == nil || !m.pod.DeletionTimestamp.IsZero() {
			continue
		}
		if err := s.requireClaims(ctx, m); err != nil {
			return err
		}
	}
	_, err := s.stopInOrder(ctx)
	return err
}

func (s *scope) isStopping() bool {
	return s.cluster.Spec.Stopped && !slices.ContainsFunc(s.members, (*member).holdsUpStop)
}

func (m *member) holdsUpStop() bool {
	return m.pod != nil && m.pod.DeletionTimestamp.IsZero() && !nodestate.IsOver(m.pod) && m.whyDiskIsLost() != ""
}

// stopInOrder stops all nodes, brokers before controllers, and returns how many are left of those that stop now.
func (s *scope) stopInOrder(ctx context.Context) (left int, err error) {
	for _, stage := range []func(*member) bool{
		func(m *member) bool { return m.broker && !m.controller },
		func(*member) bool { return true },
	} {
		if left, err = s.stopAll(ctx, stage); err != nil || left > 0 {
			return left, err
		}
	}
	return 0, nil
}

// stopAll stops the Pods of some nodes, and returns how many are left.
func (s *scope) stopAll(ctx context.Context, which func(*member) bool) (left int, err error) {
	var failures []error
	for _, m := range s.members {
		if m.pod == nil || !which(m) {
			continue
		}
		left++
		if err := s.stopWithCluster(ctx, m); !apierrors.IsConflict(err) { // the change of the Pod starts another pass
			failures = append(failures, err)
		}
	}
	return left, errors.Join(failures...)
}

func (s *scope) stopWithCluster(ctx context.Context, m *member) error {
	if !m.pod.DeletionTimestamp.IsZero() {
		return s.endStuckPod(ctx, m)
	}
	if s.cluster.DeletionTimestamp.IsZero() { // unlike a deletion, spec.stopped can be taken back
		if err := s.markToStop(ctx, m); err != nil {
			return client.IgnoreNotFound(err)
		}
	}
	return s.stopPod(ctx, m)
}

// updateOwners applies the policy Retain to the claims, and to what stays with them: it may have been set a moment ago. It creates
// nothing, which would be refused in a namespace that is being deleted. The volumes of another Kafka cluster are not ours.
func (s *scope) updateOwners(ctx context.Context) error {
	if !s.retains() {
		return nil // if they have no owner, the deletion has been with --cascade=orphan
	}
	for _, m := range s.members {
		if m.foreign != "" {
			continue
		}
		for _, name := range m.claimed() {
			// If its size is refused, retainClaims has done all that matters.
			if _, err := s.applyClaim(ctx, m, name, m.claims[name]); err != nil && !apierrors.IsConflict(err) && refusal(err) == "" {
				return err
			}
		}
	}
	if err := s.recordKeys(ctx, s.recordedKeys()); err != nil {
		return err
	}
	err := s.keepAuthority(ctx)
	if apierrors.IsForbidden(err) { // the right to Secrets goes with the namespace, or with the manifest that had the KafkaCluster
		s.event(corev1.EventTypeWarning, "AuthorityUnchecked", "Delete", "the Secret with the CA follows the volumeDeletionPolicy that it last got: %v", err)
		return nil
	}
	return err
}
