package report

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/lag"
	"koperator.dev/koperator/internal/jmxexporter"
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
	if why := jmxexporter.WhyAlertsStarve(spec.Metrics.MetricRelabelings); why != "" {
		warnings = append(warnings, why)
	}
	return slices.Concat(warnings, relabelingWarnings("relabelings", spec.Metrics.Relabelings), relabelingWarnings("metricRelabelings", spec.Metrics.MetricRelabelings))
}

// actionsWithTarget write or compare a label.
var actionsWithTarget = []string{"replace", "lowercase", "uppercase", "keepequal", "dropequal"}

func relabelingWarnings(field string, steps []v1beta1.Relabeling) (warnings []string) {
	for i, step := range steps {
		if why := whyRejected(step); why != "" {
			warnings = append(warnings, fmt.Sprintf("spec.metrics.%s[%d] makes the Prometheus operator reject the PodMonitor: %s", field, i, why))
		} else if label := utf8Label(step); label != "" {
			warnings = append(warnings, fmt.Sprintf("%sspec.metrics.%s[%d]: the label %q needs Prometheus 3, or the Prometheus operator rejects the PodMonitor",
				NotePrefix, field, i, label))
		}
	}
	return warnings
}

// whyRejected follows the validation of the Prometheus operator v0.95, which accepts any field that has its default value.
func whyRejected(step v1beta1.Relabeling) string {
	if _, err := regexp.Compile(step.Regex); err != nil {
		return err.Error()
	}
	if step.TargetLabel == "" && slices.Contains(actionsWithTarget, cmp.Or(step.Action, "replace")) {
		return "set targetLabel"
	}
	replacement := ptr.Deref(step.Replacement, "$1")
	buildsValue := replacement != "$1" || ptr.Deref(step.Separator, ";") != ";"
	switch step.Action {
	case "lowercase", "uppercase":
		if replacement != "$1" {
			return "remove replacement"
		}
	case "keepequal", "dropequal":
		if buildsValue || cmp.Or(step.Regex, "(.*)") != "(.*)" {
			return step.Action + " takes only sourceLabels and targetLabel"
		}
	case "labeldrop", "labelkeep":
		if namesLabels := len(step.SourceLabels) > 0 || step.TargetLabel != ""; namesLabels || buildsValue {
			return step.Action + " takes only regex"
		}
	case "labelmap":
		if replacement == "" {
			return "set or remove replacement"
		}
	}
	return ""
}

var (
	classicLabel   = regexp.MustCompile(`^[a-zA-Z_]\w*$`)
	groupReference = regexp.MustCompile(`\$(\w+|\{\w+})`)
)

// utf8Label returns the label that a step writes, if Prometheus 2 does not allow its name.
func utf8Label(step v1beta1.Relabeling) string {
	label, expanded := step.TargetLabel, step.TargetLabel
	if step.Action == "labelmap" {
		label = ptr.Deref(step.Replacement, "")
		expanded = groupReference.ReplaceAllString(label, "_")
	}
	if classicLabel.MatchString(expanded) {
		return ""
	}
	return label
}
