package migrate

import "koperator.dev/koperator/apis/kafka/v1beta1"

// StrimziMetrics translates metricsConfig and kafkaExporter in the spec of a Strimzi Kafka. Each result is nil if the
// spec lacks its setting. The series get the labels by which Strimzi's dashboards select.
func StrimziMetrics(name string, spec map[string]any) (*v1beta1.Metrics, *v1beta1.ConsumerLag) {
	f := newResource("Kafka", map[string]any{"spec": spec}).get("spec")
	return strimziMetrics(name, f.get("kafka")), strimziConsumerLag(name, f.get("kafkaExporter"))
}

func strimziMetrics(name string, kafka *field) *v1beta1.Metrics {
	config := kafka.get("metricsConfig")
	if !config.or(kafka.get("metrics")).exists() {
		return nil
	}
	metrics := &v1beta1.Metrics{Relabelings: strimziRelabelings(name)}
	ref := config.get("valueFrom", "configMapKeyRef")
	if config.get("type").text() == "jmxPrometheusExporter" && ref.get("name").exists() {
		metrics.Rules = &v1beta1.MetricsRules{ConfigMapName: ref.get("name").text(), Key: ref.get("key").text()}
		ref.get("name").note(Changed, keepRules)
	} else {
		config.get("type").replace(lostRules)
	}
	return metrics
}

func strimziRelabelings(name string) []v1beta1.Relabeling {
	return []v1beta1.Relabeling{
		{TargetLabel: "strimzi_io_cluster", Replacement: new(name)},
		{TargetLabel: "strimzi_io_name", Replacement: new(name + "-kafka")},
		{TargetLabel: "kubernetes_pod_name", SourceLabels: []string{"__meta_kubernetes_pod_name"}},
		{TargetLabel: "node_name", SourceLabels: []string{"__meta_kubernetes_pod_node_name"}},
		{TargetLabel: "node_ip", SourceLabels: []string{"__meta_kubernetes_pod_host_ip"}},
	}
}

func strimziConsumerLag(name string, exporter *field) *v1beta1.ConsumerLag {
	if !exporter.exists() {
		return nil
	}
	exporter.note(Changed, lagIsBuiltIn)
	exporter.handled = len(exporter.entries()) == 0
	return &v1beta1.ConsumerLag{
		GroupRegex: exporter.get("groupRegex").text(), GroupExcludeRegex: exporter.get("groupExcludeRegex").text(),
		TopicRegex: exporter.get("topicRegex").text(), TopicExcludeRegex: exporter.get("topicExcludeRegex").text(),
		Labels: map[string]v1beta1.LabelValue{"strimzi_io_cluster": v1beta1.LabelValue(name)},
	}
}
