package migrate

import (
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/jmxexporter"
)

const (
	keepRules    = "copy the ConfigMap to the new namespace, and check that it has lowercaseOutputName: true. See " + dashboardsPage
	lagIsBuiltIn = "Koperator exports Kafka Exporter's series itself, so Prometheus must scrape the operator: see " + dashboardsPage
)

func bitnamiMetrics(f *field) *v1beta1.Metrics {
	jmx, monitor := f.get("jmx"), f.get("serviceMonitor")
	if !jmx.get("enabled").isTrue() {
		jmx.unused, monitor.unused = sectionDisabled, "there are no JMX metrics to scrape"
		return nil
	}
	metrics := &v1beta1.Metrics{}
	if rules := jmx.get("existingConfigmap"); rules.exists() && !isTemplate(rules) {
		metrics.Rules = &v1beta1.MetricsRules{ConfigMapName: objectName(rules)}
		rules.note(Changed, keepRules)
	} else {
		jmx.get("enabled").note(Changed, lostRules)
	}
	if monitor.get("enabled").isTrue() {
		metrics.PodMonitorLabels = labelsOf(monitor.get("labels"))
		metrics.MetricRelabelings = relabelingsOf(monitor.get("metricRelabelings"))
		if why := jmxexporter.WhyAlertsStarve(&v1beta1.Metrics{MetricRelabelings: metrics.MetricRelabelings}); why != "" {
			monitor.get("metricRelabelings").note(Changed, why)
		}
	}
	return metrics
}

// relabelingsOf translates all steps or none, because each depends on the previous ones.
func relabelingsOf(f *field) []v1beta1.Relabeling {
	var steps []v1beta1.Relabeling
	if f.contains(isTemplate) || !f.fits(&steps) {
		return nil
	}
	f.handled = true
	for i := range steps {
		steps[i].Action = strings.ToLower(steps[i].Action)
	}
	return steps
}

func bitnamiConsumerLag(exporter *field) *v1beta1.ConsumerLag {
	if !exporter.get("enabled").isTrue() {
		return nil
	}
	exporter.get("enabled").note(Changed, lagIsBuiltIn)
	flags := exporter.get("extraFlags")
	return &v1beta1.ConsumerLag{
		GroupRegex: flags.find("group.filter").text(), GroupExcludeRegex: flags.find("group.exclude").text(),
		TopicRegex: flags.find("topic.filter").text(), TopicExcludeRegex: flags.find("topic.exclude").text(),
	}
}
