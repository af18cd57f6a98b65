package kafkacluster_test

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

type onConfigMapRead struct {
	client.Reader
	happen func()
}

func (r onConfigMapRead) Get(ctx context.Context, key client.ObjectKey, obj client.Object, options ...client.GetOption) error {
	if _, ok := obj.(*corev1.ConfigMap); ok {
		r.happen()
	}
	return r.Reader.Get(ctx, key, obj, options...)
}

// losePVCs deletes the PVCs of brokers that are each the last in sync, and waits for the warning.
func (w *world) losePVCs(ids ...int32) {
	for i, id := range ids {
		w.Kafka.AddTopic(cluster.PodName("topic", id), 1, []int32{id, 100})
		w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[i].ISR = []int32{id} })
		w.Must(w.Client.Delete(w, testenv.Get(w.World, cluster.ClaimName("orders", id, harness.VolumeA), &corev1.PersistentVolumeClaim{})))
		w.Remove(w.Pod(cluster.PodName("orders", id)))
		w.Kafka.Stop(id)
	}
	w.FinishClaims()
	for range 3 {
		w.Pass("orders")
	}
	w.mustHaveNoPVC("before")
}

func (w *world) mustHaveNoPVC(when string) {
	w.Helper()
	if w.Exists(harness.Claim102, &corev1.PersistentVolumeClaim{}) {
		w.Fatalf("%s: broker 102 has an empty PVC, although its ConfigMap exists", when)
	}
}

func (w *world) editConfigMap(id int32, edit func(*corev1.ConfigMap)) {
	config := testenv.Get(w.World, desired.ConfigMapName("orders", id), &corev1.ConfigMap{})
	edit(config)
	w.Must(w.Client.Update(w, config))
}

func TestSecondLostLabelIsNoConsent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.losePVCs(101, 102)
	unlabel := func(c *corev1.ConfigMap) { delete(c.Labels, v1beta1.LabelCluster) }
	w.editConfigMap(101, unlabel)
	w.Reconciler.Reader = onConfigMapRead{w.Reconciler.Reader, func() { w.editConfigMap(102, unlabel) }}
	w.Repair()
	w.mustHaveNoPVC("after")
}

func TestOtherOwnerIsNoConsent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.losePVCs(102)
	w.editConfigMap(102, func(c *corev1.ConfigMap) { c.OwnerReferences[0].UID = "other" })
	w.Repair()
	w.mustHaveNoPVC("after")
}
