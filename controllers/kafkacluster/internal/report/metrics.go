package report

import (
	"fmt"
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/jmxexporter"
	"koperator.dev/koperator/internal/lag"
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
	if why := jmxexporter.WhyAlertsStarve(spec.Metrics); why != "" {
		warnings = append(warnings, why)
	}
	return slices.Concat(warnings,
		relabelingWarnings(spec.Metrics, "relabelings", spec.Metrics.Relabelings),
		relabelingWarnings(spec.Metrics, "metricRelabelings", spec.Metrics.MetricRelabelings))
}

func relabelingWarnings(metrics *v1beta1.Metrics, field string, steps []v1beta1.Relabeling) (warnings []string) {
	for i, step := range steps {
		if why := jmxexporter.WhyInvalid(step, metrics); why != "" {
			warnings = append(warnings, fmt.Sprintf("spec.metrics.%s[%d] is invalid, and left out of the PodMonitor: %s", field, i, why))
		} else if label := jmxexporter.UTF8Label(step); label != "" {
			warnings = append(warnings, fmt.Sprintf("%sspec.metrics.%s[%d]: the label %q needs Prometheus 3, or the Prometheus operator rejects the PodMonitor",
				NotePrefix, field, i, label))
		}
	}
	return warnings
}
