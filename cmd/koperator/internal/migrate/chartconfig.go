package migrate

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Major versions of Bitnami's chart.
const (
	oldestChart = 24
	// yamlChart replaced extraConfig with overrideConfiguration, and reads config as YAML.
	yamlChart = 32
)

var (
	chartVersion   = regexp.MustCompile(`^[~^=v ]*(\d{1,3})(\.[\dxX*]+)*$`)
	propertiesLine = regexp.MustCompile(`(?m)^\s*[\w.-]+\s*=`)
)

// majorOf returns the major version that a Helm version constraint pins.
func majorOf(constraint string) (major int, isPinned bool) {
	found := chartVersion.FindStringSubmatch(constraint)
	if found == nil {
		return 0, false
	}
	major, _ = strconv.Atoi(found[1])
	return major, true
}

// assumedChart guesses the version from the values that hold broker properties.
func assumedChart(values *field) int {
	major := yamlChart
	for _, f := range []*field{values, values.get("controller"), values.get("broker")} {
		if f.get("overrideConfiguration").exists() {
			return yamlChart
		}
		if f.get("extraConfig").or(f.get("extraConfigYaml")).exists() || isPropertiesFile(f.get("config")) {
			major = yamlChart - 1
		}
	}
	return major
}

func isPropertiesFile(f *field) bool {
	text, _ := f.value.(string)
	return propertiesLine.MatchString(text)
}

// bitnamiConfig returns the properties that the chart gives a group. Copying one that it ignores could shorten retention.
func bitnamiConfig(group, values *field) v1beta1.Config {
	major := cmp.Or(values.doc.chart, assumedChart(values))
	base := group.get("config").or(values.get("config"))
	extra := []*field{values.get("extraConfig"), values.get("extraConfigYaml"), group.get("extraConfig"), group.get("extraConfigYaml")}
	overrides := []*field{values.get("overrideConfiguration"), group.get("overrideConfiguration")}
	var applied []*field
	switch {
	case major >= yamlChart:
		applied = slices.Concat([]*field{base}, overrides)
	case base.exists(): // It replaces the whole file.
		applied = []*field{base}
	default:
		applied = extra
	}
	for _, f := range slices.Concat(extra, overrides) {
		if f.exists() {
			reportChartVersion(f, major, group, slices.Contains(applied, f))
		}
	}
	if major >= yamlChart {
		for i, f := range applied {
			applied[i] = asYAML(f)
		}
	}
	config := configOf(forChart, applied...)
	for key := range defaultAuthorization {
		delete(config, key)
	}
	return config
}

// reportChartVersion notes properties that the chart ignores, or whose effect depends on a version that the input does not state.
func reportChartVersion(f *field, major int, group *field, isApplied bool) {
	if !isApplied {
		f.skip(LeftOut, fmt.Sprintf("chart %d does not apply it to the %ss", major, group.key))
	}
	if f.doc.chart != 0 {
		return
	}
	kind := Changed
	if text, _ := f.value.(string); f.mayProtect() || protective.MatchString(text) {
		kind = Risk
	}
	f.note(kind, fmt.Sprintf("only some versions of the chart read it, and %d is assumed: add --chart-version, as helm list shows it", major))
}

func asYAML(f *field) *field {
	if _, isText := f.value.(string); !isText {
		return f
	}
	if isPropertiesFile(f) {
		f.refuse(fmt.Sprintf("has key=value lines, but chart %d reads it as YAML: write key: value for the properties in effect, or add --chart-version", yamlChart))
	}
	f.handled = true
	return newField(f.doc, f.key, f.path, f.values())
}
