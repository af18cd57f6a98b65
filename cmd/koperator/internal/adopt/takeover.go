package adopt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/procedure"
)

const (
	// volumesInUse is the reason in status.blockedBy if only the old Pods are in the way.
	volumesInUse = "VolumesInUse"
	// operatorTimeout is how long a running operator may take to look at a new cluster.
	operatorTimeout = 2 * time.Minute
)

// takeover has the steps that hand the volumes to Koperator.
type takeover struct {
	*journal
	ns namespace
}

func (t takeover) createCluster(ctx context.Context) error {
	if err := t.ns.create(ctx, t.foundation()...); err != nil {
		return err
	}
	var rejection error
	t.ns.Timeout = min(t.ns.Timeout, operatorTimeout)
	err := t.ns.Await(ctx, func() (pending string, _ error) {
		kc := &v1beta1.KafkaCluster{}
		err := t.ns.get(ctx, t.Cluster.Name, kc)
		pending, rejection = acceptance(kc.Status)
		return pending, err
	})
	return cmp.Or(err, rejection)
}

// acceptance returns what Koperator still needs, other than the volumes.
func acceptance(status v1beta1.KafkaClusterStatus) (pending string, rejection error) {
	for _, kind := range []string{v1beta1.ConditionSpecAccepted, v1beta1.ConditionListenersReady} {
		if c := meta.FindStatusCondition(status.Conditions, kind); c != nil && c.Status == metav1.ConditionFalse {
			return "", fmt.Errorf("the new KafkaCluster is not accepted: %s. Correct it with --patch", c.Message)
		}
	}
	if slices.ContainsFunc(status.BlockedBy, func(b v1beta1.BlockedBy) bool { return b.Reason == volumesInUse }) {
		return "", nil
	}
	if reasons := mapped(status.BlockedBy, func(b v1beta1.BlockedBy) string { return b.Message }); len(reasons) > 0 {
		return procedure.Section("Koperator, which must be at least as new as this plugin. Leave the old Pods running", reasons), nil
	}
	return progressOf(status), nil
}

func progressOf(status v1beta1.KafkaClusterStatus) string {
	if ready := meta.FindStatusCondition(status.Conditions, v1beta1.ConditionReady); ready != nil {
		return "Koperator: " + ready.Message
	}
	return "Koperator, which must be running and have access to this namespace"
}

// stopOld stops brokers first and dedicated controllers last, because a controlled shutdown needs the quorum. For the same reason, it
// deletes all combined nodes at once instead of letting a StatefulSet do so in order.
func (t takeover) stopOld(ctx context.Context) error {
	for _, roles := range []savedNode{{IsBroker: true}, {IsBroker: true, IsController: true}, {IsController: true}} {
		nodes := filtered(t.Nodes, func(n savedNode) bool { return n.IsBroker == roles.IsBroker && n.IsController == roles.IsController })
		workloads := filtered(t.Workloads, func(w workload) bool {
			return len(w.Pods) == 0 && !roles.IsController || slices.ContainsFunc(nodes, func(n savedNode) bool { return slices.Contains(w.Pods, n.Pod.Name) })
		})
		if err := t.stopWorkloads(ctx, workloads); err != nil {
			return err
		}
		if err := t.ns.remove(ctx, mapped(nodes, savedNode.ref)...); err != nil {
			return err
		}
	}
	return nil
}

func (t takeover) stopWorkloads(ctx context.Context, workloads []workload) error {
	return errors.Join(mapped(workloads, func(w workload) error {
		if w.Saved != nil {
			return t.ns.delete(ctx, w.Ref)
		}
		return client.IgnoreNotFound(t.ns.scale(ctx, w.Ref, 0))
	})...)
}

func serviceRef(s *corev1.Service) ref { return ref{"v1", "Service", s.Name} }

func (t takeover) switchServices(ctx context.Context) error {
	return errors.Join(t.deleteServices(ctx), t.redirectServices(ctx))
}

// deleteServices skips those that Koperator has already replaced.
func (t takeover) deleteServices(ctx context.Context) error {
	return errors.Join(mapped(t.Services, func(s *corev1.Service) error {
		live, err := t.ns.lookUp(ctx, serviceRef(s))
		if live == nil || isOwnedBy(live, t.Cluster) {
			return err
		}
		return t.ns.delete(ctx, serviceRef(s))
	})...)
}

func isServing(kc *v1beta1.KafkaCluster) bool {
	return kc.Status.ObservedGeneration == kc.Generation && meta.IsStatusConditionTrue(kc.Status.Conditions, v1beta1.ConditionReady)
}

func (t takeover) awaitServing(ctx context.Context) error {
	return t.ns.Await(ctx, func() (string, error) {
		kc := &v1beta1.KafkaCluster{}
		if err := t.ns.get(ctx, t.Cluster.Name, kc); err != nil || isServing(kc) {
			return "", err
		}
		return progressOf(kc.Status), nil
	})
}

func (t takeover) createApplications(ctx context.Context) error {
	if err := t.ns.create(ctx, t.applications()...); err != nil {
		return err
	}
	return t.record(ctx, adopted)
}
