package kafkacluster_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv"
)

func addTieredStorage(spec *v1beta1.KafkaClusterSpec) {
	spec.Plugins = []v1beta1.Plugin{{Name: "s3", Image: "s3:1"}}
	spec.TieredStorage = &v1beta1.TieredStorage{
		Plugin: "s3", ClassName: "example.Store", SecretName: "s3", SecretConfig: map[string]v1beta1.SecretKey{"password": "key"}, EgressPorts: []int32{9000},
	}
	spec.NetworkPolicies = &v1beta1.NetworkPolicies{Egress: true}
}

func removeTieredStorage(spec *v1beta1.KafkaClusterSpec) { spec.Plugins, spec.TieredStorage = nil, nil }

func (w *world) storeCredential(key, value string) {
	w.Helper()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "s3", Namespace: w.Namespace}, StringData: map[string]string{key: value}}
	if w.Exists("s3", &corev1.Secret{}) {
		w.Must(w.Client.Update(w, secret))
	} else {
		w.Must(w.Client.Create(w, secret))
	}
}

// replacedWithin plays some passes, half a minute apart, and returns the Pods that are new.
func (w *world) replacedWithin(passes int) string {
	w.Helper()
	before := w.Pods()
	for range passes {
		w.Clock.Step(30 * time.Second)
		w.PassAndPlay(1)
	}
	after := w.Pods()
	return strings.Join(slices.DeleteFunc(slices.Sorted(maps.Keys(before)), func(pod string) bool { return before[pod] == after[pod] }), " ")
}

func (w *world) expectNoRestartAnd(message string) {
	w.Helper()
	if replaced, got := w.replacedWithin(3), w.Condition("orders", v1beta1.ConditionSpecAccepted).Message; replaced != "" || !strings.Contains(got, message) {
		w.Fatalf("replaced %q with the message %q, want none and %q", replaced, got, message)
	}
}

func (w *world) startTiered() {
	w.Helper()
	w.Started()
	w.storeCredential("key", "first\n")
	w.Edit("orders", addTieredStorage)
	w.Pass("orders")
	if c, reason := w.Condition("orders", v1beta1.ConditionSpecAccepted), w.NodeStatus("orders", 100).RestartReason; c.Status != metav1.ConditionTrue || reason != "plugin s3 added" {
		w.Fatalf("got %q and the restart reason %q", c.Message, reason)
	}
	w.replacedWithin(20)
}

func TestTieredStorageWaitsForWhatItNeeds(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", addTieredStorage)
	w.expectNoRestartAnd("there is no Secret s3")
	w.storeCredential("typo", "first")
	w.expectNoRestartAnd("Secret s3 has no value for the key key")
	w.storeCredential("key", "first")
	w.RestartManager()
	w.Reconciler.JMXExporterImage = ""
	w.expectNoRestartAnd("RELATED_IMAGE_JMX_EXPORTER")
}

func TestTieredStorageCredentialsChange(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startTiered()
	expectCopy := func(want string) {
		w.Helper()
		data := testenv.Get(w.World, "orders-rsm-config", &corev1.Secret{}).Data
		if got := fmt.Sprintf("%s", slices.Collect(maps.Values(data))); got != "["+want+"]" {
			t.Errorf("the copy has %q, want %s", got, want)
		}
	}
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "s3", &corev1.Secret{})))
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-rsm-config", &corev1.ConfigMap{})))
	w.RestartManager()
	w.expectNoRestartAnd("keeps its previous credentials: there is no Secret s3")
	expectCopy("first")

	w.Crashing = "orders-100"
	w.storeCredential("key", "wrong")
	if got := w.replacedWithin(8); got != "orders-100" {
		t.Fatalf("credentials that crash a broker have replaced %q", got)
	}
	if got := w.NodeStatus("orders", 101).RestartReason; got != "the credentials for tiered storage changed" {
		t.Errorf("got the restart reason %q", got)
	}
	w.storeCredential("key", "second")
	w.replacedWithin(1)
	w.Pass("orders")
	w.Crashing = ""
	if got := w.replacedWithin(12); !strings.HasSuffix(got, "orders-101 orders-102") || strings.Contains(got, "orders-0") {
		t.Errorf("the correction has replaced %q", got)
	}
	expectCopy("second")
}

func TestTieredStorageIsSwitchedOff(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startTiered()
	w.Kafka.AddTopic("events", 2, []int32{100, 101, 102})
	tier := func(value string) {
		w.Must(w.Kafka.AlterTopicConfigs(w, map[string]kafka.ConfigChange{"events": {Set: map[string]string{"remote.storage.enable": value}}}))
	}
	expect := func(want bool) {
		w.Helper()
		policy := testenv.Get(w.World, cluster.BrokersName("orders"), &networkingv1.NetworkPolicy{})
		pvc := testenv.Get(w.World, desired.ClaimOf(w.Pod("orders-0"), "metadata"), &corev1.PersistentVolumeClaim{})
		for what, got := range map[string]bool{
			"plugin":      len(w.Pod("orders-100").Spec.InitContainers) > 0,
			"properties":  desired.HasTieredStorage(testenv.Get(w.World, "orders-100", &corev1.ConfigMap{}).Data),
			"credentials": w.Exists("orders-rsm-config", &corev1.Secret{}),
			"egress":      strings.Contains(policy.Spec.String(), "9000"),
			"annotation":  pvc.Annotations[inventory.AnnotationTiering] != "",
		} {
			if got != want {
				w.Errorf("%s: got %v", what, got)
			}
		}
	}
	tier("true")
	w.Edit("orders", removeTieredStorage)
	w.expectNoRestartAnd("topics use it (events)")

	w.RestartManager()
	w.Remove(w.Pod("orders-100"))
	w.Edit("orders", harness.AddNodes(1, 103))
	w.replacedWithin(3)
	expect(true)
	if w.Exists("orders-103", &corev1.Pod{}) {
		t.Error("a new broker has started without tiered storage")
	}
	w.Kafka.AddBrokers(103)
	tier("false")
	w.replacedWithin(26)
	expect(false)
}

// No broker has served with it, so Kafka need not confirm that no topic is tiered.
func TestBrokenTieredStorageIsRevertedWithoutKafka(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.storeCredential("key", "first")
	w.Edit("orders", addTieredStorage)
	for passes := 0; !w.IsStopped("orders-100") && passes < 20; passes++ {
		w.replacedWithin(1)
	}
	w.Crashing = "orders-100"
	if got := w.replacedWithin(5); got != "" || len(w.Pod("orders-100").Spec.InitContainers) == 0 {
		t.Fatalf("the first broker lacks the plugin, or others were replaced: %q", got)
	}
	w.Kafka.SetDown(true)
	w.Edit("orders", removeTieredStorage)
	if w.replacedWithin(3); len(w.Pod("orders-100").Spec.InitContainers) > 0 {
		t.Error("the broken broker keeps the plugin")
	}
}

func setBucket(name v1beta1.ConfigValue) func(*v1beta1.KafkaClusterSpec) {
	return func(spec *v1beta1.KafkaClusterSpec) {
		spec.TieredStorage.Config = v1beta1.Config{"storage.s3.bucket.name": name}
	}
}

func TestAnotherBucketWaitsForConsent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startTiered()
	requireBucket := func(want string, names ...string) {
		w.Helper()
		for _, name := range names {
			if got := w.File(name)["rsm.config.storage.s3.bucket.name"]; got != want {
				w.Fatalf("%s has the bucket %q, want %q", name, got, want)
			}
		}
	}
	w.Edit("orders", setBucket("first")) // no topic is tiered yet
	w.replacedWithin(12)
	requireBucket("first", "orders-100", "orders-101", "orders-102")

	w.Kafka.AddTopic("events", 2, []int32{100, 101, 102})
	w.Must(w.Kafka.AlterTopicConfigs(w, map[string]kafka.ConfigChange{"events": {Set: map[string]string{"remote.storage.enable": "true"}}}))
	w.Edit("orders", setBucket("second"))
	w.expectNoRestartAnd("remote records of events")
	w.RestartManager()
	w.Remove(w.Pod("orders-100"))
	w.replacedWithin(3)
	requireBucket("first", "orders-100")

	message := w.Condition("orders", v1beta1.ConditionSpecAccepted).Message
	key, consent, _ := strings.Cut(message[strings.LastIndex(message, " ")+1:], "=")
	w.Edit("orders", setBucket("third"))
	kc := w.Cluster("orders")
	metav1.SetMetaDataAnnotation(&kc.ObjectMeta, key, consent)
	w.Must(w.Client.Update(w, kc))
	w.expectNoRestartAnd(`is "first", not "third"`)
	w.Edit("orders", setBucket("second"))
	w.replacedWithin(12)
	requireBucket("second", "orders-100", "orders-101", "orders-102")
}
