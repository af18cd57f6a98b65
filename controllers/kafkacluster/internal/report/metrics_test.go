package report

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/jmxexporter"
)

func TestInvalidRelabelingsAreNamed(t *testing.T) {
	got := metricsWarnings(&v1beta1.KafkaClusterSpec{Metrics: &v1beta1.Metrics{
		Relabelings:       []v1beta1.Relabeling{{TargetLabel: "a"}, {}},
		MetricRelabelings: []v1beta1.Relabeling{{Action: "drop", Regex: "("}},
	}})
	if !regexp.MustCompile(`^spec.metrics.relabelings\[1\] .*targetLabel\nspec.metrics.metricRelabelings\[0\] .*missing closing.*$`).MatchString(strings.Join(got, "\n")) {
		t.Errorf("got %q", got)
	}
}

func TestRelabelingsThatBreakMonitoring(t *testing.T) {
	for text, want := range map[string]string{
		`{action: labeldrop, regex: pod, sourceLabels: [a]}`:                    "left out.*only regex",
		`{sourceLabels: [app.kubernetes.io/name], targetLabel: app}`:            "left out.*app_kubernetes_io_name",
		`{targetLabel: namespace, replacement: prod}`:                           "overwrites the label namespace",
		`{targetLabel: namespace, sourceLabels: [__meta_kubernetes_namespace]}`: "^$",
		`{action: labelkeep, regex: ".*", targetLabel: a}`:                      "left out.*only regex",
		`{action: labeldrop, regex: pod, replacement: $1, separator: ";"}`:      "^$",
		`{action: lowercase, targetLabel: a, replacement: b}`:                   "left out.*remove replacement",
		`{action: keepequal, targetLabel: a, regex: b}`:                         "left out.*only sourceLabels and targetLabel",
		`{action: dropequal, targetLabel: a, regex: (.*)}`:                      "^$",
		`{action: labelmap, replacement: ""}`:                                   "left out.*replacement",
		`{action: labelmap, replacement: "k8s_${1}"}`:                           "^$",
		`{targetLabel: my-team}`:                                                `^note: .*"my-team".*Prometheus 3`,
		`{action: keep, sourceLabels: [__name__], regex: shop_.*}`:              `\[0] drops kafka_\w+, which Koperator's alerts need`,
		`{action: keep, sourceLabels: [__name__], regex: shop_.*|kafka_.*}`:     "^$",
		`{action: drop, sourceLabels: [__name__], regex: .*brokerstate}`:        "drops kafka_server_kafkaserver_brokerstate",
		`{action: drop, sourceLabels: [__name__], regex: kafka|jvm_.*}`:         "^$",
		`{action: drop, sourceLabels: [__name__, topic], regex: "kafka.*;.+"}`:  "^$",
		`{sourceLabels: [__name__], targetLabel: __name__, replacement: a_$1}`:  "renames kafka_",
		`{action: labeldrop, regex: kafka_.*}`:                                  "drops the label kafka_cr",
	} {
		var step v1beta1.Relabeling
		if err := yaml.UnmarshalStrict([]byte(text), &step); err != nil {
			t.Fatal(err)
		}
		got := metricsWarnings(&v1beta1.KafkaClusterSpec{Metrics: &v1beta1.Metrics{MetricRelabelings: []v1beta1.Relabeling{step}}})
		if !regexp.MustCompile(want).MatchString(strings.Join(got, "\n")) {
			t.Errorf("%s: got %q, want %s", text, got, want)
		}
	}
}

func TestNotesStayOutOfTheHeadline(t *testing.T) {
	if got := (findings{report: &report{specWarnings: []string{"note: harmless", "harmful"}}}).specWarning(); got != "harmful" {
		t.Errorf("got %q", got)
	}
}

func TestTargetRelabelingsThatSilenceAlerts(t *testing.T) {
	got := metricsWarnings(&v1beta1.KafkaClusterSpec{Metrics: &v1beta1.Metrics{Relabelings: []v1beta1.Relabeling{{Action: "labeldrop", Regex: "kafka_cr|brokerId"}}}})
	if len(got) != 1 || !strings.HasPrefix(got[0], "spec.metrics.relabelings[0] drops the label kafka_cr") {
		t.Errorf("got %q", got)
	}
}

// The Prometheus operator passes the first two on, and Prometheus then cannot load any of its configuration.
func TestPodMonitorHasOnlyValidSteps(t *testing.T) {
	kc := &v1beta1.KafkaCluster{Spec: v1beta1.KafkaClusterSpec{Metrics: &v1beta1.Metrics{MetricRelabelings: []v1beta1.Relabeling{
		{SourceLabels: []string{"a.b"}, TargetLabel: "a"}, {Action: "keepequal", TargetLabel: "b", Regex: "(.*)"}, {},
	}}}}
	if got := fmt.Sprint(jmxexporter.PodMonitor(kc).Object); !strings.Contains(got, "metricRelabelings:[map[action:keepequal targetLabel:b]]") {
		t.Errorf("got %s", got)
	}
}
