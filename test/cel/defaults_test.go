package cel

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// reconciled is an object of the base, as its controller leaves it.
func reconciled(t *testing.T, kind string, spec, status map[string]any) *unstructured.Unstructured {
	t.Helper()
	obj := readBase(t, kind)
	obj.SetName(fmt.Sprint("spelled-", counter.Add(1)))
	set(t, obj.Object, "/spec", spec)
	if err := api.Create(t.Context(), obj); err != nil {
		t.Fatal(err)
	}
	if status == nil {
		return obj
	}
	obj.Object["status"] = status
	if err := api.Status().Update(t.Context(), obj); err != nil {
		t.Fatal(err)
	}
	return obj
}

func TestImmutableDefaultsCanBeSpelledOut(t *testing.T) {
	for _, kind := range []string{kafkaTopic, kafkaUser, kafkaConnectorSet} {
		obj := reconciled(t, kind, map[string]any{"clusterRef": map[string]any{"name": "orders"}}, map[string]any{"namespace": "default"})
		spelled := map[string]any{"clusterRef/namespace": "default"}
		if kind == kafkaConnectorSet {
			spelled["groupID"], spelled["offsetsTopic"] = "default."+obj.GetName(), "default."+obj.GetName()+".offsets"
		}
		set(t, obj.Object, "/spec", spelled)
		if err := api.Update(t.Context(), obj); err != nil {
			t.Errorf("%s: %v", kind, err)
		}
	}
}

func TestMistypedClusterCanBeCorrected(t *testing.T) {
	notFound := map[string]any{"type": "Ready", "status": "False", "reason": "ClusterNotFound", "message": "", "lastTransitionTime": "2030-01-01T00:00:00Z"}
	for _, kind := range []string{kafkaTopic, kafkaUser, kafkaConnectorSet, kafkaBackup, kafkaRestore} {
		obj := reconciled(t, kind, nil, map[string]any{"conditions": []any{notFound}})
		set(t, obj.Object, "/spec", map[string]any{"clusterRef/name": "corrected"})
		if err := api.Update(t.Context(), obj); err != nil {
			t.Errorf("%s: %v", kind, err)
		}
	}
}

// Helm and Flux take a resource for ready unless its status has another generation, or says otherwise.
func TestNewResourcesAreNotYetObserved(t *testing.T) {
	for _, kind := range []string{kafkaCluster, kafkaTopic, kafkaUser, kafkaConnectorSet, kafkaBackup, kafkaRestore} {
		obj := reconciled(t, kind, nil, nil)
		if observed, _, _ := unstructured.NestedInt64(obj.Object, "status", "observedGeneration"); observed != -1 {
			t.Errorf("a new %s has the status %v", kind, obj.Object["status"])
		}
	}
}
