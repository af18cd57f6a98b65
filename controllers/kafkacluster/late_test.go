package kafkacluster_test

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/testenv"
)

// formerLeader stands still while it sends the first request that has some words, and sends nothing after that.
type formerLeader struct {
	words []string
	mu    sync.Mutex
	held  func() error
}

func (l *formerLeader) send(text string, request func() error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.held == nil {
		for _, word := range l.words {
			if !strings.Contains(text, word) {
				return request()
			}
		}
		l.held = request
	}
	return errors.New("this process stands still")
}

// standStillAt runs broker-manager up to a request, and then lets a successor take over. It returns the arrival of that request.
func (w *world) standStillAt(words ...string) (arrive func()) {
	w.Helper()
	leader := &formerLeader{words: words}
	w.Reconciler = &kafkacluster.Reconciler{Reader: w.Client, Recorder: w.Events, Clients: w, Clock: w.Clock}
	w.Reconciler.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
		Apply: func(_ context.Context, c client.WithWatch, obj runtime.ApplyConfiguration, options ...client.ApplyOption) error {
			body, _ := json.Marshal(obj)
			return leader.send("apply "+string(body), func() error { return c.Apply(w, obj, options...) })
		},
		Patch: func(_ context.Context, c client.WithWatch, obj client.Object, patch client.Patch, options ...client.PatchOption) error {
			body, _ := patch.Data(obj)
			return leader.send("patch "+string(body), func() error { return c.Patch(w, obj, patch, options...) })
		},
		Delete: func(_ context.Context, c client.WithWatch, obj client.Object, options ...client.DeleteOption) error {
			return leader.send("delete "+harness.KindAndName(obj), func() error { return c.Delete(w, obj, options...) })
		},
	})
	for passes := 0; leader.held == nil; passes++ {
		if _, err := w.TryPass("orders"); passes == 10 {
			w.Fatalf("no request has %q: %v", words, err)
		}
	}
	w.RestartManager()
	return func() {
		if err := leader.held(); !apierrors.IsConflict(err) {
			w.Must(err)
		}
	}
}

func TestLateReleaseTakesNoVolumeAway(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.WithSecondVolume()
	w.Place(harness.VolumeA)
	w.SetVolumes(102)
	arrive := w.standStillAt("patch", v1beta1.AnnotationReleased)
	w.SetVolumes(102, harness.VolumeB)
	w.Cycles(4)
	w.Place(harness.VolumeB)
	w.Edit("orders", harness.ConfigOf(102, "queued.max.requests", "600"))
	if w.PassUntilIdle("orders"); w.Pod("orders-102").DeletionTimestamp.IsZero() {
		t.Fatalf("the broker is not restarted: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.Remove(w.Pod("orders-102"))
	arrive()
	if w.Pass("orders"); !harness.Mounts(w.Pod("orders-102"), harness.VolumeB) {
		t.Error("the broker starts without a volume that has data")
	}
}

// retainedObjects are a claim and the CA, by name.
func retainedObjects() map[string]client.Object {
	return map[string]client.Object{
		"orders-102-" + harness.VolumeA:       &corev1.PersistentVolumeClaim{},
		cluster.AuthoritySecretName("orders"): &corev1.Secret{},
	}
}

func TestLateOwnerReachesNothingThatIsRetained(t *testing.T) {
	t.Parallel()
	for name, obj := range retainedObjects() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Started()
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.VolumeDeletionPolicy = v1beta1.DeleteVolumes })
			arrive := w.standStillAt("apply", `"name":"`+name+`"`, "ownerReferences")
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.VolumeDeletionPolicy = v1beta1.RetainVolumes })
			w.Must(w.Client.Delete(w, w.Cluster("orders")))
			if w.Cycles(5); w.Exists("orders", &v1beta1.KafkaCluster{}) {
				t.Fatal("the KafkaCluster stays")
			}
			arrive()
			if owners := testenv.Get(w.World, name, obj).GetOwnerReferences(); len(owners) > 0 {
				t.Errorf("the garbage collector would delete it: %v", owners)
			}
		})
	}
}

func TestCacheThatLagsGivesNoOwner(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.VolumeDeletionPolicy = v1beta1.DeleteVolumes })
	cached := w.Cluster("orders")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.VolumeDeletionPolicy = v1beta1.RetainVolumes })
	w.Reconciler.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, options ...client.GetOption) error {
			if kc, ok := obj.(*v1beta1.KafkaCluster); ok {
				cached.DeepCopyInto(kc)
				return nil
			}
			return c.Get(ctx, key, obj, options...)
		},
	})
	w.Reconciler.Forget(w.Key("orders"))
	_, _ = w.TryPass("orders")
	for name, obj := range retainedObjects() {
		if owners := testenv.Get(w.World, name, obj).GetOwnerReferences(); len(owners) > 0 {
			t.Errorf("%s would be deleted with the cluster: %v", name, owners)
		}
	}
}

func TestLateStopOfTheClusterRestartsNobody(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = true })
	arrive := w.standStillAt("delete", "Pod/orders-100")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = false })
	w.Pass("orders")
	arrive()
	if pod := (&corev1.Pod{}); !w.Exists("orders-100", pod) || !pod.DeletionTimestamp.IsZero() {
		t.Error("the broker is stopped")
	}
}
