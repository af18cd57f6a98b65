package report

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/lag"
)

// metricsWarnings names the settings that would leave Prometheus without series.
func metricsWarnings(spec *v1beta1.KafkaClusterSpec) (warnings []string) {
	if spec.ConsumerLag != nil {
		if _, err := lag.Select(spec.ConsumerLag); err != nil {
			warnings = append(warnings, err.Error())
		}
	}
	if spec.Metrics == nil {
		return warnings
	}
	return slices.Concat(warnings, relabelingWarnings("relabelings", spec.Metrics.Relabelings), relabelingWarnings("metricRelabelings", spec.Metrics.MetricRelabelings))
}

// actionsWithTarget write or compare a label.
var actionsWithTarget = []string{"replace", "lowercase", "uppercase", "keepequal", "dropequal"}

func relabelingWarnings(field string, steps []v1beta1.Relabeling) (warnings []string) {
	const advice = "spec.metrics.%s[%d] makes the Prometheus operator reject the PodMonitor: %v"
	for i, step := range steps {
		if _, err := regexp.Compile(step.Regex); err != nil {
			warnings = append(warnings, fmt.Sprintf(advice, field, i, err))
		}
		if step.TargetLabel == "" && slices.Contains(actionsWithTarget, cmp.Or(step.Action, "replace")) {
			warnings = append(warnings, fmt.Sprintf(advice, field, i, "set targetLabel"))
		}
	}
	return warnings
}
