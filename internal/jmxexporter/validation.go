package jmxexporter

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// WhyInvalid says why a step would make the Prometheus operator reject the PodMonitor, or keep a whole Prometheus from starting.
func WhyInvalid(step v1beta1.Relabeling, metrics *v1beta1.Metrics) string {
	all := slices.Concat(metrics.Relabelings, metrics.MetricRelabelings)
	// Only a step can write such a label, and the operator accepts that only for Prometheus 3.
	hasUTF8 := slices.ContainsFunc(all, func(s v1beta1.Relabeling) bool {
		return UTF8Label(s) != "" && whyRejected(s) == "" && invalidSource(s) < 0
	})
	if slices.Contains(step.SourceLabels, "") {
		return "sourceLabels has an empty name"
	}
	if i := invalidSource(step); i >= 0 && !hasUTF8 {
		return fmt.Sprintf("Prometheus calls the source label %q %s", step.SourceLabels[i], notInLabel.ReplaceAllString(step.SourceLabels[i], "_"))
	}
	return whyRejected(step)
}

func invalidSource(step v1beta1.Relabeling) int {
	return slices.IndexFunc(step.SourceLabels, func(label string) bool { return !classicLabel.MatchString(label) })
}

// actionsWithTarget write or compare a label.
var actionsWithTarget = []string{"replace", "lowercase", "uppercase", "keepequal", "dropequal"}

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
	notInLabel     = regexp.MustCompile(`^\d|\W`)
	groupReference = regexp.MustCompile(`\$(\w+|\{\w+})`)
)

// UTF8Label returns the label that a step writes, if Prometheus 2 does not allow its name.
func UTF8Label(step v1beta1.Relabeling) string {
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
