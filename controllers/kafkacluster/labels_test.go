package kafkacluster_test

import (
	"maps"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

var claimsOfControllers = []string{"orders-0-metadata", "orders-1-metadata", "orders-2-metadata"}

// restoreWith follows the steps for a restore from a backup, in which something is wrong with the claims.
func (w *world) restoreWith(damage func()) {
	w.Helper()
	setStopped := func(isStopped bool) {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = isStopped })
		for range 4 {
			w.Pass("orders")
			w.Play()
		}
	}
	setStopped(true)
	damage()
	w.Must(w.Client.DeleteAllOf(w, &corev1.ConfigMap{}, client.InNamespace(w.Namespace), client.HasLabels{v1beta1.LabelNodeID}))
	setStopped(false)
}

func TestRestoreWithoutTheNoteOfTheAuthorizer(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.restoreWith(func() { w.Strip(v1beta1.AnnotationAuthorizer) })
	if w.EverybodyMayWrite() {
		t.Error("everybody may write")
	}
}

// Two blank initial voters would be a majority, with an empty log.
func TestRestoreWithoutTheNoteOfTheFirstStart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.restoreWith(func() {
		for _, name := range claimsOfControllers[1:] {
			w.Must(w.Client.Delete(w, testenv.Get(w.World, name, &corev1.PersistentVolumeClaim{})))
		}
		w.FinishClaims()
		w.Kafka.SetDown(true)
		w.Strip(v1beta1.AnnotationQuorumEstablished)
	})
	if harness.Environment(w.Pod("orders-1"), harness.InitialControllers) != "" {
		t.Error("a blank controller is an initial voter")
	}
}

func TestRestoreWithoutTheLabelOfADrainingVolume(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.WithSecondVolume()
	w.Place(harness.VolumeB)
	w.SetVolumes(102)
	w.Cycles(2)
	w.restoreWith(func() { w.Strip(v1beta1.LabelVolume, "orders-102-b") })
	if !harness.Mounts(w.Pod("orders-102"), harness.VolumeB) {
		t.Error("the broker runs without a volume that has data")
	}
}

// The cluster was created again, so that its id does not follow from its UID. Broker 102 is draining.
func TestClaimsGetBackWhatTheyLose(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("scratch", 1, []int32{102})
	w.recreateWithout(w.Orders())
	w.Edit("orders", harness.DropNode(102))
	w.Cycles(20) // all restart, for the replication factors of two brokers
	for _, key := range []string{v1beta1.LabelController, v1beta1.LabelVolume, v1beta1.LabelNodeID, v1beta1.LabelCluster, v1beta1.AnnotationClusterID} {
		values := func() (all []string) {
			for _, name := range []string{claimsOfControllers[0], "orders-100-a", harness.Claim102} {
				claim := testenv.Get(w.World, name, &corev1.PersistentVolumeClaim{})
				all = append(all, claim.Labels[key]+claim.Annotations[key])
			}
			return all
		}
		before, pods := values(), w.Pods()
		w.Strip(key)
		w.Cycles(2)
		if now := values(); !slices.Equal(now, before) || len(w.Replaced(pods)) > 0 {
			t.Fatalf("%s was %q and is %q; restarted: %v", key, before, now, w.Replaced(pods))
		}
	}
	w.restoreWith(func() { w.Strip(v1beta1.AnnotationClusterID) })
	if id := w.ClaimOf(harness.VolumeA).Annotations[v1beta1.AnnotationClusterID]; id != "" {
		t.Errorf("nothing tells the id of the cluster, and a claim gets %s", id)
	}
}

// To delete the ConfigMap gives up the data of a lost volume. To take a label off it does not.
func TestLostLabelIsNoConsent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("payments", 1, []int32{102, 100})
	w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{102} })
	w.Remove(w.Pod("orders-102"))
	w.Kafka.Stop(102)
	w.Must(w.Client.Delete(w, w.ClaimOf(harness.VolumeA)))
	w.FinishClaims()
	w.PassUntilIdle("orders")
	for _, label := range []string{v1beta1.LabelNodeID, v1beta1.LabelCluster} {
		config := testenv.Get(w.World, "orders-102", &corev1.ConfigMap{})
		delete(config.Labels, label)
		w.Must(w.Client.Update(w, config))
		w.PassUntilIdle("orders")
		if w.ClaimOf(harness.VolumeA) != nil || testenv.Get(w.World, config.Name, config).Labels[label] == "" {
			t.Fatalf("without %s, the last replica in sync gets a blank volume, or the label stays away", label)
		}
	}
	w.Strip(v1beta1.LabelVolume)
	w.PassUntilIdle("orders")
	if w.ClaimOf(harness.VolumeA) != nil {
		t.Error("it gets a blank volume while the other claims lack a label")
	}
}

// Without these labels, a broker has no host name and no disruption budget, and the proxies do not lead to it.
func TestPodGetsItsSelectorsBack(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	pod := w.Pod("orders-100")
	before := maps.Clone(pod.Labels)
	delete(pod.Labels, v1beta1.LabelBroker)
	delete(pod.Labels, v1beta1.LabelName)
	w.Must(w.Client.Update(w, pod))
	w.Pass("orders")
	if now := w.Pod(pod.Name).Labels; !maps.Equal(now, before) {
		t.Errorf("it has the labels %v", now)
	}
}

func TestComponentGivesNoOtherRole(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	claim := w.ClaimOf(harness.VolumeA)
	claim.Labels[v1beta1.LabelComponent] = "controller"
	w.Must(w.Client.Update(w, claim))
	w.Pass("orders")
	if phase := w.NodeStatus("orders", 102).Phase; phase != v1beta1.NodeRunning {
		t.Errorf("the broker is %s", phase)
	}
}

// Who wants to restore a snapshot beside a claim takes the labels off that one first.
func TestClaimOfAStoppedNodeStaysWithoutLabels(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.restoreWith(func() {
		w.Strip(v1beta1.LabelVolume, harness.Claim102)
		w.Pass("orders")
		if w.ClaimOf(harness.VolumeA).Labels[v1beta1.LabelVolume] != "" {
			t.Error("it has its label again, and the snapshot would not be used")
		}
	})
}

// The backup lacks the claim of the last replica in sync, and the claims that know of it have lost a label.
func TestRestoreWithoutLabelsGivesNoBlankVolume(t *testing.T) {
	t.Parallel()
	for name, claims := range map[string][]string{"all": nil, "controllers": claimsOfControllers} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Started()
			w.Kafka.AddTopic("payments", 1, []int32{102, 100})
			w.restoreWith(func() {
				w.Kafka.SetDown(true)
				w.Must(w.Client.Delete(w, w.ClaimOf(harness.VolumeA)))
				w.FinishClaims()
				w.Strip(v1beta1.LabelVolume, claims...)
			})
			if w.ClaimOf(harness.VolumeA) != nil {
				t.Error("the broker gets a blank volume, and nobody knows whether others have its data")
			}
		})
	}
}

// Somebody restores a snapshot with the annotations that its claim had later, when it was empty.
func TestRestoredClaimIsNotReleased(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.WithSecondVolume()
	w.Place(harness.VolumeB)
	w.restoreWith(func() {
		claim := w.ClaimOf(harness.VolumeB)
		claim.Annotations[v1beta1.AnnotationReleased] = "a-pod/the-original-claim"
		w.Must(w.Client.Update(w, claim))
	})
	if !harness.Mounts(w.Pod("orders-102"), harness.VolumeB) {
		t.Error("the broker runs without a volume that has data")
	}
}
