package brake_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/controllers/internal/brake"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
)

func TestSmallestReleasedReserveSetsTheRate(t *testing.T) {
	c := snapshottest.Running(t, snapshottest.Orders())
	for _, step := range []struct {
		pvc, size string
		want      int64
	}{{"orders-0-metadata", "1Gi", 0}, {"orders-100-a", "1Ti", 512 << 10}, {"orders-101-a", "10Gi", 64 << 10}, {"orders-102-a", "20Gi", 64 << 10}, {"orders-102-b", "1Gi", 16 << 10}} {
		pvc := c.PVCs[step.pvc]
		pvc.Annotations[inventory.AnnotationReleaseReserve], pvc.Spec.Resources.Requests[corev1.ResourceStorage] = "true", resource.MustParse(step.size)
		if got := brake.ForReserves(c.Inventory()).Rate(); got != step.want {
			t.Errorf("after releasing %s, the rate is %d, want %d", step.pvc, got, step.want)
		}
	}
}

func TestReleaseEndsWellBelowNearlyFull(t *testing.T) {
	c := snapshottest.Running(t, snapshottest.Orders())
	c.PVC(100, "a").Annotations[inventory.AnnotationReleaseReserve] = "true"
	n := c.Snapshot().Node(100)
	for usage, want := range map[brake.Volume]bool{
		{Name: "a", Size: 100, Free: 12}: false, {Name: "a", Size: 100, Free: 13}: true, {Name: "b", Size: 100, Free: 13}: false, {Name: "unknown", Size: 100, Free: 13}: false,
	} {
		if got := brake.EndsRelease(n.Volume(usage.Name), usage); got != want {
			t.Errorf("%s: got %t", usage, got)
		}
	}
}
