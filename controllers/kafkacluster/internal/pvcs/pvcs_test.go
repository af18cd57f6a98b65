package pvcs

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
	"koperator.dev/koperator/controllers/kafkacluster/internal/kube"
	"koperator.dev/koperator/internal/apply"
)

// pass works on volume b of broker 100.
type pass struct {
	*testing.T
	Writer
	node   *snapshot.Node
	volume *inventory.Volume
}

const pvcName = "orders-100-b"

func newPass(t *testing.T, c *snapshottest.Cluster) pass {
	objects := fake.NewClientBuilder()
	for _, pvc := range c.PVCs {
		pvc.ResourceVersion = "1"
		objects.WithObjects(pvc.DeepCopy())
	}
	server, s := objects.Build(), c.Snapshot()
	api := &kube.API{
		Client: server, Reader: server, Applier: apply.New(server, v1beta1.OwnerBroker), Recorder: &events.FakeRecorder{}, Clock: clock.RealClock{}, Cluster: s.Resource,
	}
	return pass{t, Writer{API: api, Cluster: s.Inputs.Cluster}, s.Node(100), s.Node(100).Volume("b")}
}

func running(t *testing.T) *snapshottest.Cluster {
	return snapshottest.Running(t, snapshottest.Orders())
}

func (p pass) must(err error) {
	p.Helper()
	if err != nil {
		p.Fatal(err)
	}
}

func (p pass) stored(name string) *corev1.PersistentVolumeClaim {
	p.Helper()
	pvc, err := p.read(p.Context(), name)
	p.must(err)
	return pvc
}

func TestEnsureCreatesOnlyNewVolumes(t *testing.T) {
	for name, test := range map[string]struct {
		change    func(*snapshottest.Cluster)
		pvc       string
		isCreated bool
	}{
		"a new volume":             {func(*snapshottest.Cluster) {}, "orders-100-c", true},
		"a new volume in a pause":  {func(c *snapshottest.Cluster) { c.Resource.Spec.Paused = true }, "orders-100-c", false},
		"a lost PVC":               {func(c *snapshottest.Cluster) { c.LosePVC(100, "b") }, pvcName, false},
		"a lost PVC without a Pod": {func(c *snapshottest.Cluster) { c.LosePVC(100, "b"); c.LosePod(100) }, pvcName, false},
	} {
		t.Run(name, func(t *testing.T) {
			c := running(t)
			c.Group(100).Volumes = snapshottest.Volumes("a", "b", "c")
			test.change(c)
			p := newPass(t, c)
			p.must(p.Ensure(t.Context(), []*snapshot.Node{p.node}, &Settled{}, func(int32, error) {}))
			if got := p.stored(test.pvc) != nil; got != test.isCreated {
				t.Errorf("PVC %s exists: %t", test.pvc, got)
			}
		})
	}
}

func TestDeleteKeepsCopies(t *testing.T) {
	c := running(t)
	backup := c.PVCs[pvcName].DeepCopy()
	backup.Name, backup.UID = "backup", "backup"
	c.PVCs[backup.Name] = backup
	p := newPass(t, c)
	p.must(p.Delete(t.Context(), p.node, p.volume))
	if p.stored(pvcName) != nil {
		t.Error("the PVC still exists")
	}
	if got := p.stored(backup.Name); got == nil || got.Labels[v1beta1.LabelVolume] != "" || got.Annotations[v1beta1.AnnotationReplaced] == "" {
		t.Errorf("the copy is not set aside: %+v", got)
	}
}

func TestDeleteSparesAPVCThatHasChanged(t *testing.T) {
	p := newPass(t, running(t))
	p.must(p.API.Annotate(t.Context(), p.stored(pvcName), "changed", "true"))
	p.must(p.Delete(t.Context(), p.node, p.volume))
	if p.stored(pvcName) == nil {
		t.Error("the PVC was deleted on a proof about its previous version")
	}
}

func TestEmptyMarkLastsUntilAnotherPodMountsTheVolume(t *testing.T) {
	c := running(t)
	p, pod := newPass(t, c), string(c.Pods[100].UID)
	p.must(p.MarkEmpty(t.Context(), p.volume, pod))
	c.PVCs[pvcName] = p.stored(pvcName)
	c.Group(100).Volumes = snapshottest.Volumes("a")
	expect := func(want string) {
		t.Helper()
		p := newPass(t, c)
		p.must(p.CleanMarks(t.Context(), p.node))
		if got := inventory.EmptiedBy(p.stored(pvcName)); got != want {
			t.Errorf("the PVC was emptied by %q, want %q", got, want)
		}
	}
	c.Terminate(c.Pods[100])
	expect(pod)
	c.Pods[100].UID, c.Pods[100].DeletionTimestamp = "another", nil
	expect("")
}

func TestOnlyOwnPVCsAreRelabeled(t *testing.T) {
	for _, isOwn := range []bool{true, false} {
		c := running(t)
		delete(c.PVCs[pvcName].Labels, v1beta1.LabelVolume)
		if !isOwn {
			delete(c.PVCs[pvcName].Annotations, v1beta1.AnnotationClusterID)
		}
		p := newPass(t, c)
		if _, err := p.Find(t.Context(), p.node, p.volume); isOwn != (err == nil) || err != nil && !strings.Contains(err.Error(), "does not belong") {
			t.Errorf("own PVC: %t, error: %v", isOwn, err)
		}
		p.must(p.RestoreLabels(t.Context(), p.node))
		if got := p.stored(pvcName).Labels; isOwn != (got[v1beta1.LabelVolume] == "b") {
			t.Errorf("own PVC: %t, labels: %v", isOwn, got)
		}
	}
}
