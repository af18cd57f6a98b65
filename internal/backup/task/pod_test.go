package task

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
)

func TestPodRefusesMemoryWithoutAUnit(t *testing.T) {
	template := &runtime.RawExtension{Raw: []byte(`{"spec": {"containers": [{"name": "` + Container + `", "resources": {"limits": {"memory": "512"}}}]}}`)}
	if _, err := (Task{}).Pod("a", "kafka", Options{Template: template}); err == nil || !strings.Contains(err.Error(), "limits.memory") {
		t.Errorf("got %v", err)
	}
}
