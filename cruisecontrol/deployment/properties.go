package deployment

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/properties"
)

// Where files are in the container.
const (
	configFolder    = "/etc/cruise-control/config"
	kafkaFolder     = "/etc/cruise-control/kafka"
	apiFolder       = "/etc/cruise-control/api"
	dataFolder      = "/var/lib/cruise-control"
	temporaryFolder = "/tmp"
)

// keystorePasswordVariable is the environment variable with the password of the key store of the REST API.
const keystorePasswordVariable = "KEYSTORE_PASSWORD"

const (
	partitionWindows = 5
	brokerWindows    = 20

	// taskRetention is how long Cruise Control remembers a task.
	taskRetention = 14 * 24 * time.Hour
)

// refusals are properties that spec.cruiseControl.config must not contain, and why.
var refusals = []struct {
	pattern *regexp.Regexp
	why     string
}{
	{regexp.MustCompile(`[^A-Za-z0-9._-]|^$`), "the name of a property contains only letters, digits, '.', '_' and '-'"},
	{regexp.MustCompile(`(password|jaas\.config)$`), "config is stored in a ConfigMap, which is no place for a password"},
	{regexp.MustCompile(`^(webserver|vertx|ssl|sasl)\.`), "Koperator secures the REST API and the connections to Kafka"},
	{regexp.MustCompile(`^(bootstrap\.servers|security\.protocol|capacity\.config\.file|failed\.brokers\.file\.path|metric\.reporter\.topic)$|sample\.store\.topic`),
		"Koperator sets the connection to Kafka, the capacities of brokers and the topics of Cruise Control"},
	{regexp.MustCompile(`^(two\.step\.verification\.enabled|auto\.stop\.external\.agent|default\.replication\.throttle|max\.active\.user\.tasks)$|^self\.healing\.`),
		"Koperator decides what is executed and when; approval and throttles are fields of a CruiseControlOperation"},
	{regexp.MustCompile(`^((default|hard|intra\.broker|anomaly\.detection)\.)?goals$`), "set spec.cruiseControl.goals and hardGoals instead"},
}

// refusal says why a property must not be in the spec; empty if it can be.
func refusal(key string) string {
	for _, r := range refusals {
		if r.pattern.MatchString(key) {
			return r.why
		}
	}
	return ""
}

// checkConfig returns an error that names the first property that Koperator refuses, and never its value, which may be secret.
func checkConfig(config v1beta1.Config) error {
	for _, key := range slices.Sorted(maps.Keys(config)) {
		if why := refusal(key); why != "" {
			return fmt.Errorf("remove %q from spec.cruiseControl.config: %s", key, why)
		}
	}
	return nil
}

// propertiesOf is cruisecontrol.properties, sorted by key. The spec overrides defaults, and Koperator's own properties override
// both.
func propertiesOf(kc *v1beta1.KafkaCluster) []properties.Property {
	merged := map[string]properties.Property{}
	for _, p := range slices.Concat(defaultProperties(), samplingProperties(kc), balanceProperties(kc)) {
		merged[p.Key] = p
	}
	for key, value := range kc.Spec.CruiseControl.Config {
		if refusal(key) == "" {
			merged[key] = properties.Property{Key: key, Value: string(value), Origin: "spec.cruiseControl.config"}
		}
	}
	for _, p := range slices.Concat(kafkaProperties(kc), goalProperties(kc), apiProperties(), ownProperties()) {
		merged[p.Key] = p
	}
	return properties.Sorted(merged)
}

// list makes properties of one origin from keys and values.
func list(origin string, pairs ...string) []properties.Property {
	var all []properties.Property
	for pair := range slices.Chunk(pairs, 2) {
		all = append(all, properties.Property{Key: pair[0], Value: pair[1], Origin: "Koperator: " + origin})
	}
	return all
}

// defaultProperties are those that the spec can override.
func defaultProperties() []properties.Property {
	const monitor = "com.linkedin.kafka.cruisecontrol.monitor.sampling."
	return list("default",
		"metric.sampler.class", monitor+"CruiseControlMetricsReporterSampler",
		"sample.store.class", monitor+"KafkaSampleStore",
		"topic.config.provider.class", "com.linkedin.kafka.cruisecontrol.config.KafkaAdminTopicConfigProvider",
		"anomaly.notifier.class", "com.linkedin.kafka.cruisecontrol.detector.notifier.SelfHealingNotifier",
		"num.partition.metrics.windows", strconv.Itoa(partitionWindows),
		"min.samples.per.partition.metrics.window", "1",
		"num.broker.metrics.windows", strconv.Itoa(brokerWindows),
		"min.samples.per.broker.metrics.window", "1",
		"min.valid.partition.ratio", "0.95",
		// Nobody needs proposals in advance, and computing them all the time costs a core.
		"num.proposal.precompute.threads", "0",
		"execution.progress.check.interval.ms", "10000",
		"removal.history.retention.time.ms", milliseconds(taskRetention),
		"completed.kafka.admin.user.task.retention.time.ms", milliseconds(taskRetention),
		"max.cached.completed.kafka.admin.user.tasks", "100",
		"webserver.request.maxBlockTimeMs", "2000",
	)
}

// kafkaProperties are the connection to Kafka. It begins at a Service, so that adding a broker changes nothing.
func kafkaProperties(kc *v1beta1.KafkaCluster) []properties.Property {
	factor := strconv.Itoa(replicationFactor(kc))
	return slices.Concat(
		list("the listener between brokers",
			"bootstrap.servers", fmt.Sprintf("%s-bootstrap.%s.svc:%d", kc.Name, kc.Namespace, cluster.ReplicationPort),
			"security.protocol", "SSL",
			"ssl.keystore.type", "PEM",
			"ssl.keystore.location", kafkaFolder+"/"+keystoreKey,
			"ssl.truststore.type", "PEM",
			"ssl.truststore.location", kafkaFolder+"/"+authorityKey),
		list("topics of Cruise Control",
			"metric.reporter.topic", cluster.MetricsTopic,
			"partition.metric.sample.store.topic", partitionSamplesTopic,
			"broker.metric.sample.store.topic", brokerSamplesTopic,
			"partition.sample.store.topic.partition.count", strconv.Itoa(samplePartitions),
			"broker.sample.store.topic.partition.count", strconv.Itoa(samplePartitions),
			"sample.store.topic.replication.factor", factor))
}

// balanceProperties let Cruise Control report only what is worth a rebalance, which itself aims for the lower thresholds: replicas and
// leaders are spread unevenly if a broker has 29 % more than the mean, and not already with 9 %.
func balanceProperties(kc *v1beta1.KafkaCluster) []properties.Property {
	if !isBalancedOnViolation(kc) {
		return nil
	}
	return list("default", "goal.violation.distribution.threshold.multiplier", "1.2")
}

func isBalancedOnViolation(kc *v1beta1.KafkaCluster) bool {
	rebalance := cluster.Automation(kc).Rebalance
	return rebalance != nil && rebalance.OnGoalViolation != nil
}

// goalProperties have soft goals checked, which takes a while in a large cluster, only if something follows from it.
func goalProperties(kc *v1beta1.KafkaCluster) []properties.Property {
	g := goalsOf(kc.Spec.CruiseControl)
	checked := g.hard
	if isBalancedOnViolation(kc) {
		checked = g.wanted
	}
	return list("spec.cruiseControl.goals and hardGoals",
		"goals", classes(g.supported),
		"default.goals", classes(g.wanted),
		"hard.goals", classes(g.hard),
		"intra.broker.goals", classes(diskGoals),
		"anomaly.detection.goals", classes(checked),
		"self.healing.goals", "")
}

// apiProperties let only cruisecontrol-manager use the REST API, over TLS.
func apiProperties() []properties.Property {
	password := "${env:" + keystorePasswordVariable + "}"
	return list("the REST API",
		"webserver.http.address", "0.0.0.0",
		"webserver.http.port", strconv.Itoa(Port),
		"webserver.api.urlprefix", "/kafkacruisecontrol/*",
		"webserver.accesslog.enabled", "false",
		"webserver.security.enable", "true",
		"webserver.security.provider", "com.linkedin.kafka.cruisecontrol.servlet.security.BasicSecurityProvider",
		"webserver.auth.credentials.file", apiFolder+"/"+CredentialsKey,
		"webserver.ssl.enable", "true",
		"webserver.ssl.protocol", "TLS",
		"webserver.ssl.keystore.type", "PKCS12",
		"webserver.ssl.keystore.location", apiFolder+"/"+APIKeystoreKey,
		"webserver.ssl.keystore.password", password,
		"webserver.ssl.key.password", password,
		"vertx.enabled", "false")
}

// ownProperties make sure that Cruise Control executes nothing by itself.
func ownProperties() []properties.Property {
	return list("how operations are executed",
		"capacity.config.file", configFolder+"/"+CapacityKey,
		"failed.brokers.file.path", dataFolder+"/failedBrokers.txt",
		"self.healing.enabled", "false",
		"auto.stop.external.agent", "false",
		"two.step.verification.enabled", "false",
		"max.active.user.tasks", "25")
}

// Properties is cruisecontrol.properties.
func Properties(kc *v1beta1.KafkaCluster) string {
	header := fmt.Sprintf("Cruise Control of KafkaCluster %s/%s. Koperator writes this file from the spec.", kc.Namespace, kc.Name)
	return properties.Render(header, propertiesOf(kc))
}
