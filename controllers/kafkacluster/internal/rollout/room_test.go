package rollout

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
)

// Brokers 100 and 101 have each lost a volume, and need each other's replicas. A restart does not bring a broken disk back.
func TestOnlyRegrownVolumesBreakADeadlock(t *testing.T) {
	for name, test := range map[string]struct {
		hasFilled, hasGrown bool
		restarts            int
	}{
		"full, and grown":   {true, true, 1},
		"full":              {true, false, 0},
		"broken":            {false, false, 0},
		"broken, and grown": {false, true, 0},
	} {
		c := snapshottest.Running(t, snapshottest.Orders())
		for i, id := range list(100, 101) {
			c.AddTopic(fmt.Sprint("t", i), 2, 201-id, id)
			c.Kafka.Partitions[i].ISR, c.Kafka.Partitions[i].Offline = list(201-id), list(id)
			if test.hasFilled {
				c.Pods[id].Annotations[inventory.AnnotationFilled] = fmt.Sprintf(`{"process":%q,"capacities":{"b":%d}}`, c.Snapshot().Node(id).Running.Process, 10<<30)
			}
			if pvc, size := c.PVC(id, "b"), resource.MustParse("20Gi"); test.hasGrown {
				pvc.Spec.Resources.Requests[corev1.ResourceStorage], pvc.Status.Capacity[corev1.ResourceStorage] = size, size
			}
		}
		c.Wait(3 * time.Minute)
		if plan := Next((&Survey{Cluster: c.Snapshot()}).Facts()); len(plan.Restart) != test.restarts {
			t.Errorf("%s: got %+v", name, plan)
		}
	}
}
