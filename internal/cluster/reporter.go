package cluster

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// DefaultCruiseControlVersion is the default of spec.cruiseControl.version.
const DefaultCruiseControlVersion = "2.5.146"

// MetricsReporter says what reports the brokers' load to Cruise Control. It is empty if Koperator provides no reporter.
func MetricsReporter(kc *v1beta1.KafkaCluster) v1beta1.MetricsReporterType {
	cc := kc.Spec.CruiseControl
	if cc == nil {
		return ""
	}
	switch reporter := ptr.Deref(cc.MetricsReporter, v1beta1.MetricsReporter{}); {
	case !ptr.Deref(reporter.Enabled, true):
		return ""
	case reporter.Type != "":
		return reporter.Type
	case !pluginBreaksKafka(kc):
		return v1beta1.MetricsReporterPlugin
	case HasCustomSampler(cc):
		return ""
	}
	return v1beta1.MetricsReporterBuiltIn
}

// HasCustomSampler reports whether Cruise Control reads the load from somewhere other than MetricsTopic.
func HasCustomSampler(cc *v1beta1.CruiseControl) bool {
	sampler := strings.TrimSpace(string(cc.Config["metric.sampler.class"]))
	return sampler != "" && !strings.HasSuffix(sampler, "CruiseControlMetricsReporterSampler")
}

// pluginBreaksKafka agrees with the CRD's rule. Older plugins need the class KafkaThread, which Kafka 4.4 has moved. Despite its number,
// 3.0.x is an older line than 2.5.x.
func pluginBreaksKafka(kc *v1beta1.KafkaCluster) bool {
	kafka, err := version.ParseGeneric(kc.Spec.Version)
	if err != nil || kafka.LessThan(version.MajorMinor(4, 4)) {
		return false
	}
	cc, err := version.ParseGeneric(cmp.Or(kc.Spec.CruiseControl.Version, DefaultCruiseControlVersion))
	if err != nil {
		return false
	}
	isOlderLine := cc.Major() == 3 && cc.Minor() == 0
	return isOlderLine || !cc.GreaterThan(version.MustParseGeneric("2.5.146"))
}
