package main

import (
	"bytes"
	"context"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkatopic"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// world has the KafkaCluster orders and a fake Kafka.
type world struct {
	*testenv.World
	kafka *kafkafake.Kafka
}

func newWorld(t testing.TB) *world {
	t.Helper()
	testenv.NeedsAPIServer(t, "the plugin connects with a kubeconfig")
	w := &world{World: testenv.New(t), kafka: kafkafake.New()}
	w.kafka.AddBrokers(100, 101, 102)
	w.Must(w.Client.Create(w, &v1beta1.KafkaCluster{
		ObjectMeta: metav1.ObjectMeta{Name: "orders", Namespace: w.Namespace},
		Spec: v1beta1.KafkaClusterSpec{Version: "4.3.1", NodeGroups: []v1beta1.NodeGroup{{
			Name: "all", Roles: []v1beta1.Role{v1beta1.RoleController, v1beta1.RoleBroker}, IDs: []int32{100, 101, 102},
			Volumes: []v1beta1.Volume{{Name: "a", Size: new(resource.MustParse("1Gi"))}},
		}}},
	}))
	return w
}

// staysOpen lets the controller use the Kafka that the plugin has closed.
type staysOpen struct{ kafka.Admin }

func (staysOpen) Close() {}

// Present makes the world the Clients of the controller of KafkaTopics.
func (w *world) Present(string) kafka.Admin { return w.kafka }

// as connects a user who uses kubectl.
func (w *world) as(name string, groups ...string) *connection {
	w.Helper()
	flags := genericclioptions.NewConfigFlags(true)
	flags.KubeConfig = new(testenv.Kubeconfig(w.TB, nil, envtest.User{Name: name, Groups: groups}))
	flags.Namespace = &w.Namespace
	c, err := (&kubernetes{flags}).connect()
	w.Must(err)
	return c
}

func (w *world) export(c *connection, e exportTopics) (manifests, notes string, err error) {
	var out, noted bytes.Buffer
	e.cluster, e.out, e.notes = "orders", &out, &noted
	err = e.run(w, c, func(context.Context, *v1beta1.KafkaCluster) (kafka.Admin, error) { return staysOpen{w.kafka}, nil })
	return out.String(), noted.String(), err
}

// apply creates what was exported.
func (w *world) apply(manifests string) []*v1beta1.KafkaTopic {
	w.Helper()
	var topics []*v1beta1.KafkaTopic
	for _, document := range strings.Split(manifests, "---\n")[1:] {
		topic := &v1beta1.KafkaTopic{}
		w.Must(yaml.UnmarshalStrict([]byte(document), topic))
		w.Must(w.Client.Create(w, topic))
		topics = append(topics, topic)
	}
	return topics
}

// Koperator takes over what was exported, and changes nothing in Kafka.
func TestExportedTopicsAreTakenOver(t *testing.T) {
	w := newWorld(t)
	w.Must(w.kafka.CreateTopics(w,
		kafka.NewTopic{Name: "clicks", Partitions: 3, ReplicationFactor: 2, Config: map[string]string{"retention.ms": "1000", "cleanup.policy": "compact,delete"}},
		kafka.NewTopic{Name: "Orders_v2", Partitions: 1, ReplicationFactor: 1, Config: map[string]string{"follower.replication.throttled.replicas": "*"}},
		kafka.NewTopic{Name: "__consumer_offsets", Partitions: 5, ReplicationFactor: 3},
	))
	w.kafka.ResetCalls()
	admin := w.as("admin", "system:masters")
	manifests, notes, err := w.export(admin, exportTopics{})
	w.Must(err)
	topics := w.apply(manifests)
	if len(topics) != 2 || notes != "" {
		t.Errorf("got %s%s", notes, manifests)
	}
	controller := &kafkatopic.Reconciler{Client: w.Program(), Reader: w.Client, Recorder: w.Events, Clients: w, Clock: w.Clock}
	_, err = controller.Reconcile(w, reconcile.Request{NamespacedName: w.Key("orders")})
	w.Must(err)
	for _, topic := range topics {
		w.Must(w.Client.Get(w, client.ObjectKeyFromObject(topic), topic))
		if !meta.IsStatusConditionTrue(topic.Status.Conditions, v1beta1.ConditionReady) {
			t.Errorf("%s: %+v", topic.Name, topic.Status.Conditions)
		}
	}
	if changes := w.kafka.Changes(); len(changes) > 0 {
		t.Errorf("Kafka was changed: %v", changes)
	}

	manifests, notes, err = w.export(admin, exportTopics{})
	if err != nil || manifests != "" || !strings.Contains(notes, "already have a KafkaTopic (--include-managed): Orders_v2, clicks\nno topics found") {
		t.Errorf("exported again: %v\n%s%s", err, notes, manifests)
	}
}

// Another namespace gets the topics that the KafkaCluster gives it.
func TestExportToAnotherNamespace(t *testing.T) {
	w := newWorld(t)
	w.Must(w.kafka.CreateTopics(w, kafka.NewTopic{Name: "pay.orders"}, kafka.NewTopic{Name: "clicks"}))
	admin, other := w.as("admin", "system:masters"), w.NewNamespace("payments-")
	if _, _, err := w.export(admin, exportTopics{toNamespace: other}); err == nil || !strings.Contains(err.Error(), "add it to the KafkaCluster's spec.allowedNamespaces") {
		t.Errorf("got %v", err)
	}
	kc := w.Cluster("orders")
	kc.Spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{
		Selector: v1beta1.NamespaceSelector{MatchLabels: map[string]v1beta1.LabelValue{"kubernetes.io/metadata.name": v1beta1.LabelValue(other)}}, Owns: []v1beta1.NamePrefix{"pay."},
	}}
	w.Must(w.Client.Update(w, kc))
	manifests, notes, err := w.export(admin, exportTopics{toNamespace: other})
	w.Must(err)
	if topics := w.apply(manifests); len(topics) != 1 || topics[0].Namespace != other || !strings.HasSuffix(notes, ": clicks\n") {
		t.Errorf("got %s%s", notes, manifests)
	}
}

// All missing permissions are reported at once.
func TestExportWithoutRights(t *testing.T) {
	w := newWorld(t)
	w.allow("jane", readKafka)
	_, _, err := w.export(w.as("jane"), exportTopics{})
	want := "you lack these RBAC permissions: get secrets/orders-admin in namespace " + w.Namespace + "; create pods/portforward in namespace " + w.Namespace +
		"; list kafkatopics in all namespaces. Request them"
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}

// readKafka is the right to look at everything of Koperator's.
var readKafka = rbacv1.PolicyRule{APIGroups: []string{v1beta1.GroupVersion.Group}, Resources: []string{"*"}, Verbs: []string{"get", "list"}}

// allow gives a user permissions in the namespace.
func (w *world) allow(name string, rules ...rbacv1.PolicyRule) {
	w.Helper()
	w.Must(w.Client.Create(w, &rbacv1.Role{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: w.Namespace}, Rules: rules}))
	w.Must(w.Client.Create(w, &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: w.Namespace},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: name}},
	}))
}
