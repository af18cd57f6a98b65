package kafkaconnect

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// lookEvery is how often a missing CRD is looked for.
var lookEvery = 30 * time.Second

// AddTo starts the controller once it can list sets in the namespaces, where an empty one means all. A watch that lacks its CRD or its RBAC permissions would stop
// broker-manager, and with it the care of every cluster.
func (r *Reconciler) AddTo(mgr ctrl.Manager, namespaces []string) error {
	return mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		var lastSaid string
		canList := func(ctx context.Context) (bool, error) {
			err := r.tryListing(ctx, namespaces)
			if err != nil && err.Error() != lastSaid {
				lastSaid = err.Error()
				mgr.GetLogger().Info("KafkaConnectorSets are not reconciled until their CRD and RBAC permissions are installed", "cause", lastSaid)
			}
			return err == nil, nil
		}
		if wait.PollUntilContextCancel(ctx, lookEvery, true, canList) != nil {
			return nil // the manager is stopping
		}
		return r.Controller().AddTo(mgr)
	}))
}

func (r *Reconciler) tryListing(ctx context.Context, namespaces []string) error {
	for _, namespace := range namespaces {
		if err := r.Reader.List(ctx, &v1beta1.KafkaConnectorSetList{}, client.InNamespace(namespace), client.Limit(1)); err != nil {
			return err
		}
	}
	return nil
}
