package report

import (
	"regexp"
	"strings"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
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
