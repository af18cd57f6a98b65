package kafkacluster

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/report"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// ContactChanged starts the passes that report a lost or found node of NAMESPACE/NAME.
func (r *Reconciler) ContactChanged(cluster string) {
	r.noticeLoss.Start(cluster)
	r.KafkaChanged.Start(cluster)
}

func (r *Reconciler) contactsOf(kc *v1beta1.KafkaCluster) map[int32]kafka.Contact {
	if r.Contacts == nil {
		return nil
	}
	return r.Contacts(client.ObjectKeyFromObject(kc))
}

// Notice ends a ready status as soon as a node is unreachable. Change follows only after its requests to that node have timed out.
func (r *Reconciler) Notice(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	kc, err := reconcile.ReadCluster(ctx, r.Client, req.NamespacedName)
	if err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	isAnyLost := slices.ContainsFunc(slices.Collect(maps.Values(r.contactsOf(kc))), func(c kafka.Contact) bool { return c.Reach.IsLost() })
	if !isAnyLost || !meta.IsStatusConditionTrue(kc.Status.Conditions, v1beta1.ConditionReady) {
		return ctrl.Result{}, nil
	}
	p, err := r.observe(ctx, kc, newMemory(), nil)
	if err != nil {
		return ctrl.Result{}, err
	}
	status := report.WithUnreachable(p.snap)
	if status == nil {
		return ctrl.Result{}, nil
	}
	defer r.KafkaChanged.Start(req.String())
	return ctrl.Result{}, reconcile.BrokerPart.Write(ctx, r.Client, r.Reader, kc, status)
}
