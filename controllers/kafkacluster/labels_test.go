package kafkacluster

import (
	"maps"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

var claimsOfControllers = []string{"orders-0-metadata", "orders-1-metadata", "orders-2-metadata"}

// strip removes a label or an annotation from some claims, or from all.
func (w *world) strip(key string, names ...string) {
	w.Helper()
	claims := &corev1.PersistentVolumeClaimList{}
	w.Must(w.Client.List(w, claims, client.InNamespace(w.Namespace)))
	for i := range claims.Items {
		if claim := &claims.Items[i]; len(names) == 0 || slices.Contains(names, claim.Name) {
			delete(claim.Labels, key)
			delete(claim.Annotations, key)
			w.Must(w.Client.Update(w, claim))
		}
	}
}

// restoreWith follows the steps for a restore from a backup, in which something is wrong with the claims.
func (w *world) restoreWith(damage func()) {
	w.Helper()
	setStopped := func(isStopped bool) {
		w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = isStopped })
		for range 4 {
			w.pass("orders")
			w.play()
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
	w.started()
	w.restoreWith(func() { w.strip(v1beta1.AnnotationAuthorizer) })
	if w.everybodyMayWrite() {
		t.Error("everybody may write")
	}
}

// Two blank initial voters would be a majority, with an empty log.
func TestRestoreWithoutTheNoteOfTheFirstStart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.restoreWith(func() {
		for _, name := range claimsOfControllers[1:] {
			w.Must(w.Client.Delete(w, testenv.Get(w.World, name, &corev1.PersistentVolumeClaim{})))
		}
		w.finishClaims()
		w.kafka.SetDown(true)
		w.strip(v1beta1.AnnotationQuorumEstablished)
	})
	if environment(w.pod("orders-1"), initialControllers) != "" {
		t.Error("a blank controller is an initial voter")
	}
}

func TestRestoreWithoutTheLabelOfADrainingVolume(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.withSecondVolume()
	w.place(volumeB)
	w.setVolumes(102)
	w.cycles(2)
	w.restoreWith(func() { w.strip(v1beta1.LabelVolume, "orders-102-b") })
	if !mounts(w.pod("orders-102"), volumeB) {
		t.Error("the broker runs without a volume that has data")
	}
}

// The cluster was created again, so that its id does not follow from its UID. Broker 102 is draining.
func TestClaimsGetBackWhatTheyLose(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("scratch", 1, []int32{102})
	w.recreateWithout(w.orders())
	w.edit("orders", dropNode(102))
	w.cycles(20) // all restart, for the replication factors of two brokers
	for _, key := range []string{v1beta1.LabelController, v1beta1.LabelVolume, v1beta1.LabelNodeID, v1beta1.LabelCluster, v1beta1.AnnotationClusterID} {
		values := func() (all []string) {
			for _, name := range []string{claimsOfControllers[0], "orders-100-a", claim102} {
				claim := testenv.Get(w.World, name, &corev1.PersistentVolumeClaim{})
				all = append(all, claim.Labels[key]+claim.Annotations[key])
			}
			return all
		}
		before, pods := values(), w.pods()
		w.strip(key)
		w.cycles(2)
		if now := values(); !slices.Equal(now, before) || len(w.replaced(pods)) > 0 {
			t.Fatalf("%s was %q and is %q; restarted: %v", key, before, now, w.replaced(pods))
		}
	}
	w.restoreWith(func() { w.strip(v1beta1.AnnotationClusterID) })
	if id := w.claimOf(volumeA).Annotations[v1beta1.AnnotationClusterID]; id != "" {
		t.Errorf("nothing tells the id of the cluster, and a claim gets %s", id)
	}
}

// To delete the ConfigMap gives up the data of a lost volume. To take a label off it does not.
func TestLostLabelIsNoConsent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{102} })
	w.remove(w.pod("orders-102"))
	w.kafka.Stop(102)
	w.Must(w.Client.Delete(w, w.claimOf(volumeA)))
	w.finishClaims()
	w.passUntilIdle("orders")
	for _, label := range []string{v1beta1.LabelNodeID, v1beta1.LabelCluster} {
		config := testenv.Get(w.World, "orders-102", &corev1.ConfigMap{})
		delete(config.Labels, label)
		w.Must(w.Client.Update(w, config))
		w.passUntilIdle("orders")
		if w.claimOf(volumeA) != nil || testenv.Get(w.World, config.Name, config).Labels[label] == "" {
			t.Fatalf("without %s, the last replica in sync gets a blank volume, or the label stays away", label)
		}
	}
	w.strip(v1beta1.LabelVolume)
	w.passUntilIdle("orders")
	if w.claimOf(volumeA) != nil {
		t.Error("it gets a blank volume while the other claims lack a label")
	}
}

// Without these labels, a broker has no host name and no disruption budget, and the proxies do not lead to it.
func TestPodGetsItsSelectorsBack(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	pod := w.pod("orders-100")
	before := maps.Clone(pod.Labels)
	delete(pod.Labels, v1beta1.LabelBroker)
	delete(pod.Labels, v1beta1.LabelName)
	w.Must(w.Client.Update(w, pod))
	w.pass("orders")
	if now := w.pod(pod.Name).Labels; !maps.Equal(now, before) {
		t.Errorf("it has the labels %v", now)
	}
}

func TestComponentGivesNoOtherRole(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	claim := w.claimOf(volumeA)
	claim.Labels[v1beta1.LabelComponent] = "controller"
	w.Must(w.Client.Update(w, claim))
	w.pass("orders")
	if phase := w.nodeStatus("orders", 102).Phase; phase != v1beta1.NodeRunning {
		t.Errorf("the broker is %s", phase)
	}
}

// Who wants to restore a snapshot beside a claim takes the labels off that one first.
func TestClaimOfAStoppedNodeStaysWithoutLabels(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.started()
	w.restoreWith(func() {
		w.strip(v1beta1.LabelVolume, claim102)
		w.pass("orders")
		if w.claimOf(volumeA).Labels[v1beta1.LabelVolume] != "" {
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
			w.started()
			w.kafka.AddTopic("payments", 1, []int32{102, 100})
			w.restoreWith(func() {
				w.kafka.SetDown(true)
				w.Must(w.Client.Delete(w, w.claimOf(volumeA)))
				w.finishClaims()
				w.strip(v1beta1.LabelVolume, claims...)
			})
			if w.claimOf(volumeA) != nil {
				t.Error("the broker gets a blank volume, and nobody knows whether others have its data")
			}
		})
	}
}

// Somebody restores a snapshot with the annotations that its claim had later, when it was empty.
func TestRestoredClaimIsNotReleased(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.withSecondVolume()
	w.place(volumeB)
	w.restoreWith(func() {
		claim := w.claimOf(volumeB)
		claim.Annotations[v1beta1.AnnotationReleased] = "a-pod/the-original-claim"
		w.Must(w.Client.Update(w, claim))
	})
	if !mounts(w.pod("orders-102"), volumeB) {
		t.Error("the broker runs without a volume that has data")
	}
}
