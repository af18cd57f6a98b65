package jmxexporter

import (
	"cmp"
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Prometheus applies metricRelabelings before it evaluates any rule, so they can starve alerts and recording rules without an error.

// alertedList has the series that Koperator's alerts read. TestAlertedSeries writes it.
//
//go:embed alerted.txt
var alertedList string

const nameLabel = "__name__"

// WhyAlertsStarve says how metricRelabelings take a series from Koperator's alerts. It is empty if they do not.
func WhyAlertsStarve(relabelings []v1beta1.Relabeling) string {
	steps := compile(relabelings)
	for name := range strings.FieldsSeq(alertedList) {
		if loss := lossOf(name, steps); loss != "" {
			return loss + ", which Koperator's alerts need: keep the series in docs/kafka-metrics.md"
		}
	}
	return ""
}

// warnings names a copy that the steps would keep, but whose source they drop.
func (r recording) warnings(relabelings []v1beta1.Relabeling) []string {
	steps := compile(relabelings)
	for i, rule := range r.rules {
		if loss := lossOf(r.sources[i], steps); loss != "" && lossOf(rule.Record, steps) == "" {
			return []string{fmt.Sprintf("%s, from which your %s is copied: keep both", loss, rule.Record)}
		}
	}
	return nil
}

type relabelStep struct {
	v1beta1.Relabeling
	index   int
	pattern *regexp.Regexp
}

// compile leaves out invalid steps, which have their own warning.
func compile(relabelings []v1beta1.Relabeling) (steps []relabelStep) {
	for i, r := range relabelings {
		if pattern, err := regexp.Compile("^(?s:" + cmp.Or(r.Regex, "(.*)") + ")$"); err == nil {
			steps = append(steps, relabelStep{r, i, pattern})
		}
	}
	return steps
}

// lossOf names the first step that drops a series, or changes how rules find it.
func lossOf(series string, steps []relabelStep) string {
	for _, step := range steps {
		if effect := cmp.Or(step.effectOnName(series), step.effectOnLabels()); effect != "" {
			return fmt.Sprintf("spec.metrics.metricRelabelings[%d] %s", step.index, effect)
		}
	}
	return ""
}

// effectOnName judges only steps that read nothing but the name, because other labels are unknown here.
func (step relabelStep) effectOnName(series string) string {
	if !slices.Equal(step.SourceLabels, []string{nameLabel}) {
		return ""
	}
	writesName := cmp.Or(step.Action, "replace") == "replace" && step.TargetLabel == nameLabel
	switch matches := step.pattern.MatchString(series); {
	case step.Action == "keep" && !matches, step.Action == "drop" && matches:
		return "drops " + series
	case writesName && step.pattern.ReplaceAllString(series, ptr.Deref(step.Replacement, "$1")) != series:
		return "renames " + series
	}
	return ""
}

func (step relabelStep) effectOnLabels() string {
	for _, label := range []string{nameLabel, "namespace", "kafka_cr", "brokerId"} {
		switch matches := step.pattern.MatchString(label); {
		case step.Action == "labelkeep" && !matches, step.Action == "labeldrop" && matches:
			return "drops the label " + label
		}
	}
	return ""
}
