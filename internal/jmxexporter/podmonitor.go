package jmxexporter

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// PodMonitor tells the Prometheus operator how to scrape the agents of a cluster. For a cluster without metrics it only has its name.
// config/prometheus/scrape_configs.yaml says the same to a plain Prometheus.
func PodMonitor(kc *v1beta1.KafkaCluster) *unstructured.Unstructured {
	monitor := monitoringObject(kc, "PodMonitor")
	if kc.Spec.Metrics == nil {
		return monitor
	}
	monitor.Object["spec"] = object{
		"selector":            object{"matchLabels": object{v1beta1.LabelCluster: kc.Name}},
		"podMetricsEndpoints": []any{endpoint(SecretName(kc.Name), kc.Spec.Metrics)},
	}
	return monitor
}

// PrometheusRule gives a rule file to the Prometheus operator. It has no spec if there are no rules.
func PrometheusRule(kc *v1beta1.KafkaCluster, file []byte) *unstructured.Unstructured {
	rule, spec := monitoringObject(kc, "PrometheusRule"), object{}
	if json.Unmarshal(file, &spec) == nil {
		rule.Object["spec"] = spec
	}
	return rule
}

func monitoringObject(kc *v1beta1.KafkaCluster, kind string) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: object{"apiVersion": "monitoring.coreos.com/v1", "kind": kind}}
	o.SetNamespace(kc.Namespace)
	o.SetName(SecretName(kc.Name))
	if kc.Spec.Metrics == nil {
		return o
	}
	labels := map[string]string{}
	for name, value := range kc.Spec.Metrics.PodMonitorLabels {
		labels[name] = string(value)
	}
	labels[v1beta1.LabelCluster] = kc.Name
	o.SetLabels(labels)
	o.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(kc, v1beta1.GroupVersion.WithKind("KafkaCluster"))})
	return o
}

// steps leaves out the invalid ones, so that a typo does not end all monitoring.
func steps(metrics *v1beta1.Metrics, relabelings []v1beta1.Relabeling) (all []any) {
	for _, r := range relabelings {
		if WhyInvalid(r, metrics) != "" {
			continue
		}
		if r.Action == "keepequal" || r.Action == "dropequal" {
			r.Regex = "" // the operator accepts the default one, and Prometheus does not
		}
		step, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&r) // it has only strings
		all = append(all, step)
	}
	return all
}

func endpoint(secret string, metrics *v1beta1.Metrics) object {
	key := func(key string) object { return object{"name": secret, "key": key} }
	label := func(from, to string) object {
		return object{"action": "replace", "sourceLabels": []any{"__meta_kubernetes_pod_label_kafka_koperator_dev_" + from}, "targetLabel": to}
	}
	e := object{
		"port":        portName,
		"scheme":      "https",
		"tlsConfig":   object{"serverName": secret, "ca": object{"secret": key(authorityKey)}},
		"basicAuth":   object{"username": key(corev1.BasicAuthUsernameKey), "password": key(corev1.BasicAuthPasswordKey)},
		"relabelings": append([]any{label("cluster", "kafka_cr"), label("node_id", "brokerId")}, steps(metrics, metrics.Relabelings)...),
	}
	if valid := steps(metrics, metrics.MetricRelabelings); len(valid) > 0 {
		e["metricRelabelings"] = valid
	}
	if metrics.Interval != "" {
		e["interval"] = string(metrics.Interval)
	}
	if metrics.ScrapeTimeout != "" {
		e["scrapeTimeout"] = string(metrics.ScrapeTimeout)
	}
	return e
}
