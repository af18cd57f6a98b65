package cel

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestVolumesChangeOnlyWhileTheyAreNotReady(t *testing.T) {
	waitForPolicy(t)
	obj := readBase(t, kafkaCluster)
	obj.SetName("volumes")
	if err := api.Create(t.Context(), obj); err != nil {
		t.Fatal(err)
	}
	for _, storageReady := range []string{"False", "True"} {
		status := `{"status":{"conditions":[{"type":"StorageReady","status":"` + storageReady + `","reason":"Any","message":"","lastTransitionTime":"2026-01-01T00:00:00Z"}]}}`
		if err := api.Status().Patch(t.Context(), obj, client.RawPatch(types.MergePatchType, []byte(status))); err != nil {
			t.Fatal(err)
		}
		for _, volume := range []string{"/spec/nodeGroups/1/volumes/0", "/spec/nodes/0/volumes/0"} {
			for _, edit := range []struct {
				field   string
				value   any
				refusal string
			}{
				{"size", "1Ti", ""},
				{"volumeAttributesClassName", "fast", ""},
				{"/spec/nodeGroups/1/volumes/-", map[string]any{"name": "e", "size": "1Gi", "storageClassName": "hdd"}, ""},
				{"/spec/nodeGroups/1/volumes/1/storageClassName", "standard", ""}, // it had the default class
				{"size", "99Gi", "cannot shrink"},
				{"size", "900Mi", "cannot shrink"},
				{"storageClassName", "hdd", "cannot change"},
				{"storageClassName", nil, "cannot change"},
			} {
				edited := obj.DeepCopy()
				set(t, edited.Object, volume, map[string]any{edit.field: edit.value})
				err := api.Update(t.Context(), edited, client.DryRunAll)
				if isRefused := edit.refusal != "" && storageReady == "True"; isRefused != (err != nil) || isRefused && !strings.Contains(err.Error(), edit.refusal) {
					t.Errorf("StorageReady is %s, and %s of %s becomes %v: %v", storageReady, edit.field, volume, edit.value, err)
				}
			}
		}
	}
}
