package desired

import (
	"fmt"
	"slices"
	"strings"

	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/podtemplate"
	"koperator.dev/koperator/internal/properties"
	"koperator.dev/koperator/internal/serverproperties"
)

const (
	// ReporterContainer is the name of the init container that copies Cruise Control's metrics reporter into the Pod.
	ReporterContainer = "metrics-reporter"
	reporterVolume    = "metrics-reporter"
	reporterPath      = "/opt/koperator/metrics-reporter"

	// reporterJar is the path in images that are built from Cruise Control's repository.
	reporterJar = "/opt/cruise-control/cruise-control-metrics-reporter*/build/libs/cruise-control-metrics-reporter-*.jar"

	reportersProperty = "metric.reporters"
	reporterClass     = "com.linkedin.kafka.cruisecontrol.metricsreporter.CruiseControlMetricsReporter"
	// kafkaReporter is Kafka's default reporter, which is lost when the property is set.
	kafkaReporter = "org.apache.kafka.common.metrics.JmxReporter"
)

// copyReporter copies the files that match its first argument, and fails with a message if there are none.
const copyReporter = `set -eu
found=
for jar in $1; do
  [ -f "$jar" ] || continue
  cp "$jar" ` + reporterPath + `/
  found=yes
done
[ -n "$found" ] || {
  echo "koperator: no file of this image matches $1: set spec.cruiseControl.metricsReporter.jar, or image, or enabled to false"
  exit 1
}
`

// HasReporter reports whether a node runs Cruise Control's metrics reporter. It is copied from Cruise Control's image, so it
// needs one: an external Cruise Control may have none.
func HasReporter(kc *v1beta1.KafkaCluster, node *Node) bool {
	return node.IsBroker() && reporterImage(kc) != ""
}

func reporterImage(kc *v1beta1.KafkaCluster) string {
	if cluster.MetricsReporter(kc) != v1beta1.MetricsReporterPlugin {
		return ""
	}
	cc := kc.Spec.CruiseControl
	if cc.MetricsReporter != nil && cc.MetricsReporter.Image != "" {
		return cc.MetricsReporter.Image
	}
	return cc.Image
}

func reporterContainer(kc *v1beta1.KafkaCluster) *corev1ac.ContainerApplyConfiguration {
	jar := reporterJar
	if reporter := kc.Spec.CruiseControl.MetricsReporter; reporter != nil && reporter.Jar != "" {
		jar = reporter.Jar
	}
	c := podtemplate.Copier(ReporterContainer, reporterImage(kc), copyReporter, jar)
	if policy := kc.Spec.CruiseControl.ImagePullPolicy; policy != "" {
		c.WithImagePullPolicy(policy)
	}
	return c
}

// addReporter adds the reporter to a Pod. Kafka's start script puts CLASSPATH before its own libraries.
func addReporter(spec *corev1ac.PodSpecApplyConfiguration, kc *v1beta1.KafkaCluster, kafka *corev1ac.ContainerApplyConfiguration) {
	kafka.WithEnv(variable(classPathVariable, reporterPath+"/*"))
	podtemplate.AddJars(spec, kafka, reporterVolume, reporterPath, reporterContainer(kc))
}

const reporterOrigin = "spec.cruiseControl.metricsReporter"

// reporterInterval can be set in config. Its default is Cruise Control's own sampling interval.
const reporterInterval = serverproperties.ReporterPrefix + "metrics.reporting.interval.ms"

// reporterProperties make a broker send its metrics to itself, with its own certificate. cruisecontrol-manager creates the
// topic, because its replication factor depends on the number of brokers, and such a property would restart all brokers.
func reporterProperties(kc *v1beta1.KafkaCluster, node *Node) []properties.Property {
	const prefix = serverproperties.ReporterPrefix
	return []properties.Property{
		own(reportersProperty, reporters(node), reporterOrigin),
		own(reporterServers, reporterAddresses(kc, node), reporterOrigin),
		own(prefix+"security.protocol", "SSL", reporterOrigin),
		own(prefix+"ssl.keystore.type", "PEM", reporterOrigin),
		own(prefix+"ssl.keystore.location", keyStoreFile, reporterOrigin),
		own(prefix+"ssl.truststore.type", "PEM", reporterOrigin),
		own(prefix+"ssl.truststore.location", trustStoreFile, reporterOrigin),
		own("cruise.control.metrics.topic.auto.create", "false", reporterOrigin),
	}
}

const reporterServers = serverproperties.ReporterPrefix + "bootstrap.servers"

// reporterAddresses are the broker itself and the bootstrap Service. The reporter gives up permanently if no address resolves at
// startup, and a new Pod's name may not be in DNS yet. The Service's name exists before any Pod.
func reporterAddresses(kc *v1beta1.KafkaCluster, node *Node) string {
	return fmt.Sprintf("%s:%d,%s:%[2]d",
		cluster.NodeHost(kc, node.ID), cluster.ReplicationPort, cluster.ServiceHost(kc, cluster.BootstrapServiceName(kc.Name)))
}

// forgetReporterFallback keeps only the first address of Koperator's reporter in an intent. The others matter only at startup.
func forgetReporterFallback(pod string, config map[string]string) {
	if first, _, found := strings.Cut(config[reporterServers], ","); found && strings.Contains(pod, reporterPath) {
		config[reporterServers] = first
	}
}

// reporters returns the user's reporters, or Kafka's default, plus Cruise Control's.
func reporters(node *Node) string {
	all := []string{kafkaReporter}
	if at := slices.IndexFunc(node.Config, func(p properties.Property) bool { return p.Key == reportersProperty }); at >= 0 {
		all = slices.DeleteFunc(strings.Split(node.Config[at].Value, ","), func(s string) bool { return strings.TrimSpace(s) == "" })
	}
	for i := range all {
		all[i] = strings.TrimSpace(all[i])
	}
	if !slices.Contains(all, reporterClass) {
		all = append(all, reporterClass)
	}
	return strings.Join(all, ",")
}
