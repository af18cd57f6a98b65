package kafkacluster_test

import (
	"bytes"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/certificates"
	"koperator.dev/koperator/internal/jmxexporter"
	"koperator.dev/koperator/internal/testenv"
)

const exporterName = "orders-jmx-exporter"

func startWithMetrics(t *testing.T) *world {
	t.Helper()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Metrics = &v1beta1.Metrics{Image: "jmx-exporter"}
	w.Start(kc)
	return w
}

func TestOtherTopicsKeepCredentialsAndPods(t *testing.T) {
	t.Parallel()
	w := startWithMetrics(t)
	before := testenv.Get(w.World, exporterName, &corev1.Secret{}).Data
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Metrics.Topics = []string{"payments.*"} })
	w.Pass("orders")
	for key, value := range testenv.Get(w.World, exporterName, &corev1.Secret{}).Data {
		if changed := !bytes.Equal(value, before[key]); changed != (key == string(jmxexporter.Kafka)) {
			t.Errorf("%s has changed: %v", key, changed)
		}
	}
	if reason := w.NodeStatus("orders", 100).RestartReason; reason != "" {
		t.Errorf("a broker restarts: %s", reason)
	}
}

// Until its restart, a node is repaired with the Pod that it had, which does not start without the Secret.
func TestSecretOfExporterIsRepairedAfterMetricsAreRemoved(t *testing.T) {
	t.Parallel()
	w := startWithMetrics(t)
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Metrics, spec.Paused = nil, true })
	w.Pass("orders")
	w.Must(w.Client.Delete(w, testenv.Get(w.World, exporterName, &corev1.Secret{})))
	w.Remove(w.Pod("orders-100"))
	w.Pass("orders")
	if !w.Exists(exporterName, &corev1.Secret{}) {
		t.Error("the Secret is not back")
	}
}

func TestPodMonitor(t *testing.T) {
	testenv.NeedsAPIServer(t, "the Prometheus Operator's CRD")
	t.Parallel()
	w := startWithMetrics(t)
	if c := w.Condition("orders", v1beta1.ConditionSpecAccepted); strings.Contains(c.Message, "spec.metrics") {
		t.Errorf("without the Prometheus operator: %s", c.Message)
	}
	installKind(t, "monitoring.coreos.com", "PodMonitor")
	w.Clock.Step(certificates.RenewInterval)
	w.Pass("orders")
	monitor := testenv.Get(w.World, exporterName, jmxexporter.PodMonitor(w.Cluster("orders")))

	label := func(key string) {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
			spec.Metrics.PodMonitorLabels = map[string]v1beta1.LabelValue{key: "mine"}
		})
		w.Pass("orders")
	}
	label("not a label")
	if c := w.Condition("orders", v1beta1.ConditionSpecAccepted); c.Status != metav1.ConditionTrue || !strings.Contains(c.Message, "not a label") {
		t.Errorf("got %s %q, want a warning", c.Status, c.Message)
	}
	label("release")
	if labels := testenv.Get(w.World, exporterName, monitor).GetLabels(); labels["release"] != "mine" {
		t.Errorf("its labels are %v", labels)
	}

	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Metrics = nil })
	w.Pass("orders")
	if w.Exists(exporterName, monitor) {
		t.Error("it stays without spec.metrics")
	}
}

func TestCustomRulesApplyWithoutRestart(t *testing.T) {
	testenv.NeedsAPIServer(t, "the Prometheus Operator's CRD")
	t.Parallel()
	installKind(t, "monitoring.coreos.com", "PrometheusRule")
	w := startWithMetrics(t)
	rules := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "mine"}}
	recorded := jmxexporter.PrometheusRule(w.Cluster("orders"), nil)
	theirs := jmxexporter.PrometheusRule(w.Cluster("orders"), []byte("{}"))
	theirs.SetOwnerReferences(nil)
	w.Must(w.Client.Create(w, theirs))
	w.Clock.Step(certificates.RenewInterval)
	w.PassAndPlay(2)
	if !w.Exists(exporterName, recorded) {
		t.Fatal("a user's PrometheusRule is deleted")
	}
	w.Must(w.Client.Delete(w, theirs))
	expect := func(name, warning string) {
		t.Helper()
		w.Clock.Step(certificates.SourceInterval)
		w.PassAndPlay(2)
		config := string(testenv.Get(w.World, exporterName, &corev1.Secret{}).Data[string(jmxexporter.Kafka)])
		if isApplied := name != ""; strings.Contains(config, "my_leaders") != isApplied || !strings.Contains(config, name) || w.Exists(exporterName, recorded) != isApplied {
			t.Errorf("want the rule %q and its PrometheusRule, got:\n%s", name, config)
		}
		message := w.Condition("orders", v1beta1.ConditionSpecAccepted).Message
		if strings.Contains(message, "spec.metrics.rules") != (warning != "") || !strings.Contains(message, warning) {
			t.Errorf("got %q, want the warning %q", message, warning)
		}
		if reason := w.NodeStatus("orders", 100).RestartReason; reason != "" {
			t.Errorf("a broker restarts: %s", reason)
		}
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Metrics.Rules = &v1beta1.MetricsRules{ConfigMapName: "mine"}
	})
	expect("", "ConfigMap mine does not exist")
	rules.Data = map[string]string{"a.yml": "{lowercaseOutputName: true, rules: [{pattern: name=LeaderCount, name: my_leaders}]}"}
	w.Must(w.Client.Create(w, rules))
	expect("my_leaders", "")
	rules.Data["a.yml"] = strings.Replace(rules.Data["a.yml"], "name=", "(name=", 1)
	w.Must(w.Client.Update(w, rules))
	expect("my_leaders", "rule 1: its pattern is invalid")
	rules.Data["b.yml"] = "{lowercaseOutputName: true, rules: [{pattern: name=LeaderCount, name: my_leaders_2}]}"
	w.Must(w.Client.Update(w, rules))
	expect("my_leaders", "[a.yml, b.yml]")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Metrics.Rules.Key = "b.yml" })
	expect("my_leaders_2", "")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Metrics.Rules = nil })
	expect("", "")
}

func TestInvalidLagSelectionIsReported(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.ConsumerLag = &v1beta1.ConsumerLag{TopicExcludeRegex: "*-dlq"}
	w.Start(kc)
	if c := w.Condition("orders", v1beta1.ConditionSpecAccepted); !strings.Contains(c.Message, "correct topicExcludeRegex") {
		t.Errorf("got %q", c.Message)
	}
}
