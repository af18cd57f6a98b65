package reconcile_test

import (
	"slices"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/testenv"
)

func createTopic(w *testenv.World) (*v1beta1.KafkaTopic, reconcile.Writer[*v1beta1.KafkaTopic]) {
	topic := &v1beta1.KafkaTopic{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "clicks"}}
	topic.Spec.ClusterRef.Name = "orders"
	w.Must(w.Client.Create(w, topic))
	return topic, reconcile.Writer[*v1beta1.KafkaTopic]{Client: w.Program(), Owner: v1beta1.OwnerBroker}
}

// testenv fails every controller's tests for a status write without this lock.
func TestAStaleLeaderCannotOverwriteAStatus(t *testing.T) {
	testenv.NeedsAPIServer(t, "the lock is the API server's")
	w := testenv.New(t)
	read, writer := createTopic(w)
	announced := 0
	announce := func() { announced++ }

	newer, err := writer.Status(w, read, v1beta1.KafkaTopicStatus{Partitions: 2}, announce)
	w.Must(err)
	_, err = writer.Status(w, newer, v1beta1.KafkaTopicStatus{Partitions: 2}, announce)
	w.Must(err)
	if _, err := writer.Status(w, read, v1beta1.KafkaTopicStatus{Partitions: 1}, announce); !apierrors.IsConflict(err) {
		t.Errorf("the stale write: %v", err)
	}
	if got := testenv.Get(w, "clicks", &v1beta1.KafkaTopic{}).Status.Partitions; got != 2 || announced != 1 || len(w.Writes) != 2 {
		t.Errorf("the status has %d partitions, after %d announcements and the writes %v", got, announced, w.Writes)
	}
}

func TestFinalizer(t *testing.T) {
	w := testenv.New(t)
	read, writer := createTopic(w)
	protected, err := writer.Finalizer(w, read, v1beta1.FinalizerTopic, true)
	w.Must(err)
	if len(read.Finalizers) > 0 || len(protected.Finalizers) != 1 {
		t.Errorf("the finalizers were %v, and are %v", read.Finalizers, protected.Finalizers)
	}
	w.Must(w.Client.Delete(w, read))
	if _, err := writer.Finalizer(w, protected, v1beta1.FinalizerTopic, false); !apierrors.IsConflict(err) {
		t.Errorf("the stale removal: %v", err)
	}
	deleted := testenv.Get(w, "clicks", &v1beta1.KafkaTopic{})
	for range 2 {
		_, err := writer.Finalizer(w, deleted, v1beta1.FinalizerTopic, false)
		w.Must(err)
	}
	if _, err := writer.Finalizer(w, read, v1beta1.FinalizerTopic, true); !apierrors.IsNotFound(err) {
		t.Errorf("protecting a resource that is gone: %v", err)
	}
}

func TestAStaleLeaderCannotOverwriteItsPartOfAClustersStatus(t *testing.T) {
	testenv.NeedsAPIServer(t, "managed fields")
	w := testenv.New(t)
	read := &v1beta1.KafkaCluster{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "orders"}, Spec: v1beta1.KafkaClusterSpec{
		Version: "4.4.0", Listeners: []v1beta1.Listener{{Name: "tls", Port: 9093}},
		NodeGroups: []v1beta1.NodeGroup{{
			Name: "all", Roles: []v1beta1.Role{v1beta1.RoleController, v1beta1.RoleBroker}, IDs: []int32{0},
			Volumes: []v1beta1.Volume{{Name: "a", Size: new(resource.MustParse("1Gi"))}},
		}},
	}}
	w.Must(w.Client.Create(w, read))
	conditions := map[reconcile.Part]string{
		reconcile.BrokerPart: v1beta1.ConditionReady, reconcile.EnvoyPart: v1beta1.ConditionExternalAccessReady, reconcile.CruiseControlPart: v1beta1.ConditionBalanced,
	}
	write := func(part reconcile.Part, reason string) error {
		status := &v1beta1.KafkaClusterStatus{}
		reconcile.Conditions{List: &status.Conditions, Now: w.Clock.Now()}.Set(conditions[part], metav1.ConditionTrue, reason, "")
		return part.Write(w, w.Program(), w.Client, read, status)
	}
	for part := range conditions {
		w.Must(write(part, "Newer")) // although the other components have written since the read
		if err := write(part, "Stale"); !apierrors.IsConflict(err) {
			t.Errorf("the stale write of %s: %v", part, err)
		}
	}
	for part, kind := range conditions {
		if got := part.Of(w.Cluster("orders")).Conditions; len(got) != 1 || got[0].Type != kind || got[0].Reason != "Newer" {
			t.Errorf("%s has %v", part, got)
		}
	}
}

func TestLists(t *testing.T) {
	ids := []int32{1, 2, 3}
	got := []string{reconcile.List(ids, 3), reconcile.List(ids, 2), reconcile.Others(0), reconcile.Others(4)}
	got = append(got, reconcile.Abridge([]string{"a", "b", "c"}, 1)...)
	if want := []string{"1, 2, 3", "1, 2 and 1 more", "", " (and 4 more)", "a", "and 2 more"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
