package report

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
)

// Volume a of broker 100 has 10 GiB, and is too full for Kafka to start.
func TestAdviceForAFullVolumeWorks(t *testing.T) {
	const (
		raise = "raise its size$"
		free  = "free space on the disk that it shares on worker node worker-100$"
	)
	var c *snapshottest.Cluster
	raiseSize := func() { c.Group(100).Volumes[0].Size = new(resource.MustParse("20Gi")) }
	failResize := func(status corev1.ClaimResourceStatus) {
		raiseSize()
		pvc := c.PVC(100, "a")
		pvc.Spec.Resources.Requests[corev1.ResourceStorage] = resource.MustParse("20Gi")
		pvc.Status.Conditions = []corev1.PersistentVolumeClaimCondition{{Type: corev1.PersistentVolumeClaimControllerResizeError, Status: corev1.ConditionTrue}}
		pvc.Status.AllocatedResourceStatuses = map[corev1.ResourceName]corev1.ClaimResourceStatus{corev1.ResourceStorage: status}
	}
	for name, test := range map[string]struct {
		fileSystem           string
		change               func()
		node, space, storage string
	}{
		"a disk of its own": {" in a file system of 10000000 KiB", func() {}, raise, raise, "^$"},
		"a host path":       {" in a file system of 500000000 KiB", func() {}, free, free, "^$"},
		"kind's, in an older Pod, with a raised size": {"", func() {
			c.PVC(100, "a").Annotations["volume.kubernetes.io/storage-provisioner"] = "rancher.io/local-path"
			raiseSize()
		}, free, free, "^a of 100 shares a disk .* set the size back to 10Gi"},
		"a rate limit": {
			"", func() { failResize(corev1.PersistentVolumeClaimControllerResizeInProgress) },
			"is full", "retrying .* pvc orders-100-a kafka.koperator.dev/release-reserve=yes$", "^a of 100 has not grown to 20Gi yet, and Kubernetes retries",
		},
		"a refused size": {
			"", func() { failResize(corev1.PersistentVolumeClaimControllerResizeInfeasible) },
			"is full", "it has not grown", "^a of 100 cannot grow to 20Gi: set a smaller size",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c = snapshottest.Running(t, snapshottest.Orders())
			c.CrashLoop(100, desired.ExitFull)
			c.Pods[100].Status.ContainerStatuses[0].LastTerminationState.Terminated.Message = "koperator: volume a is full: 0 are free" + test.fileSystem
			test.change()
			conditions := statusOf(c).Conditions
			requireMatch(t, c.Snapshot().Node(100).State.Message, test.node)
			requireMatch(t, meta.FindStatusCondition(conditions, v1beta1.ConditionDiskSpaceAvailable).Message, test.space)
			requireMatch(t, meta.FindStatusCondition(conditions, v1beta1.ConditionStorageReady).Message, test.storage)
		})
	}
}
