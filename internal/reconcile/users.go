package reconcile

import (
	"cmp"
	"context"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/usage"
)

// UsersOf returns the KafkaUsers of a KafkaCluster. They are shared with the cache: do not write to them.
func UsersOf(ctx context.Context, reader client.Reader, cluster types.NamespacedName, options ...client.ListOption) (users []*v1beta1.KafkaUser, _ error) {
	list := &v1beta1.KafkaUserList{}
	if err := reader.List(ctx, list, append(options, client.UnsafeDisableDeepCopy)...); err != nil {
		return nil, err
	}
	for i := range list.Items {
		if u := &list.Items[i]; u.Spec.ClusterRef.From(u.Namespace) == cluster {
			users = append(users, u)
		}
	}
	return users, nil
}

// OwnersOf reads whose the topics of a KafkaCluster are. It reads other namespaces only if the cluster allows any.
// With an error, it returns what it could read.
func OwnersOf(ctx context.Context, reader client.Reader, kc *v1beta1.KafkaCluster) (*usage.Owners, error) {
	key := client.ObjectKeyFromObject(kc)
	if len(kc.Spec.AllowedNamespaces) == 0 {
		users, err := UsersOf(ctx, reader, key, client.InNamespace(kc.Namespace))
		return usage.OwnersOf(kc, nil, users), err
	}
	users, usersErr := UsersOf(ctx, reader, key)
	topics, topicsErr := TopicsOf(ctx, reader, key)
	return usage.OwnersOf(kc, topics, users), cmp.Or(usersErr, topicsErr)
}
