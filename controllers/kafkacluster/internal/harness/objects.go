package harness

import (
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/properties"
	"koperator.dev/koperator/internal/testenv"
)

func EachItem(list client.ObjectList, visit func(client.Object)) error {
	return meta.EachListItem(list, func(item runtime.Object) error {
		if obj, ok := item.(client.Object); ok {
			visit(obj)
		}
		return nil
	})
}

func KindAndName(obj client.Object) string { return fmt.Sprintf("%T/%s", obj, obj.GetName()) }

func (h *Harness) File(name string) map[string]string {
	h.Helper()
	file, err := properties.Parse(h.Properties(name))
	h.Must(err)
	return file
}

// MinAvailable is how many nodes an eviction must leave.
func (h *Harness) MinAvailable(budget string) int {
	h.Helper()
	return testenv.Get(h.World, budget, &policyv1.PodDisruptionBudget{}).Spec.MinAvailable.IntValue()
}

func (h *Harness) Properties(name string) string {
	h.Helper()
	return testenv.Get(h.World, name, &corev1.ConfigMap{}).Data["server.properties"]
}

// TokenKeys are all keys that brokers can read, sorted.
func (h *Harness) TokenKeys() []string {
	h.Helper()
	return slices.Sorted(maps.Values(testenv.Get(h.World, "orders-token-keys", &corev1.ConfigMap{}).Data))
}

var ControllerClaims = []string{"orders-0-metadata", "orders-1-metadata", "orders-2-metadata"}

func (h *Harness) IsOwned(name string, obj client.Object) bool {
	h.Helper()
	h.Must(h.Client.Get(h, client.ObjectKey{Namespace: h.Namespace, Name: name}, obj))
	return len(obj.GetOwnerReferences()) > 0
}

// ResourceVersions are the resource versions of all objects in the namespace.
func (h *Harness) ResourceVersions() map[string]string {
	h.Helper()
	versions := map[string]string{}
	for _, list := range []client.ObjectList{&corev1.PodList{}, &corev1.PersistentVolumeClaimList{}, &corev1.ConfigMapList{}, &corev1.ServiceList{}, &corev1.SecretList{}, &v1beta1.KafkaClusterList{}} {
		h.Must(h.Client.List(h, list, client.InNamespace(h.Namespace)))
		h.Must(EachItem(list, func(obj client.Object) { versions[KindAndName(obj)] = obj.GetResourceVersion() }))
	}
	return versions
}
