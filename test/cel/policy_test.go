package cel

import (
	"context"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The places of config, and the paths that the policy calls them by.
var (
	kafkaConfigs = map[string]string{
		"/spec/config":              "spec.config",
		"/spec/nodeGroups/1/config": "spec.nodeGroups[default].config",
		"/spec/nodes/0/config":      "spec.nodes[102].config",
	}
	cruiseControlConfigs = map[string]string{"/spec/cruiseControl/config": "spec.cruiseControl.config"}
	tieredStorageConfigs = map[string]string{"/spec/tieredStorage/config": "spec.tieredStorage.config"}
)

// policyRules are what the ValidatingAdmissionPolicy accepts and refuses in config.
var policyRules = []struct {
	name     string
	places   []map[string]string
	accepted map[string]any
	refused  map[string]any
	// says is what the message says of each refused property, after the place.
	says string
}{
	{
		name:     "names",
		places:   []map[string]string{kafkaConfigs, cruiseControlConfigs, tieredStorageConfigs},
		accepted: map[string]any{"Aa0._-": "1", strings.Repeat("a", 256): "1"},
		refused:  map[string]any{"": "1", "num io": "1", "a=b\nnode.id": "1", strings.Repeat("a", 257): "1"},
		says:     "the name of a property must have 1 to 256 letters",
	},
	{
		name:     "values",
		places:   []map[string]string{kafkaConfigs, cruiseControlConfigs, tieredStorageConfigs},
		accepted: map[string]any{"a": "text", "b": int64(8), "c": 0.5, "d": true, "e": "", "f": strings.Repeat("v", 8192)},
		refused:  map[string]any{"a": []any{"x", "y"}, "b": map[string]any{"x": "y"}, "c": nil},
		says:     "must be a string, a number or a boolean",
	},
	{
		name:     "long values",
		places:   []map[string]string{kafkaConfigs, cruiseControlConfigs, tieredStorageConfigs},
		accepted: map[string]any{"a": strings.Repeat("v", 8192)},
		refused:  map[string]any{"a": strings.Repeat("v", 8193)},
		says:     "a must have at most 8192 characters",
	},
	{
		name:     "passwords",
		places:   []map[string]string{kafkaConfigs, cruiseControlConfigs, tieredStorageConfigs},
		accepted: map[string]any{"password.encoder.iterations": int64(4096)},
		refused:  anyOf("my.plugin.password", "ssl.truststore.password", "ssl.key.password", "listener.name.internal.plain.sasl.jaas.config"),
		says:     "because config is stored in a ConfigMap, where passwords do not belong",
	},
	{
		name:     "placeholders",
		places:   []map[string]string{kafkaConfigs},
		accepted: map[string]any{"my.plugin.password": "${env:PASSWORD}"},
		refused:  map[string]any{"a.password": "s3cret${env:A}", "b.password": int64(1234), "ssl.key.password": "${env:PASSWORD}"},
		says:     "where passwords do not belong",
	},
	{
		name:     "nodes",
		places:   []map[string]string{kafkaConfigs},
		accepted: anyOf("auto.create.topics.enable", "log.dir.failure.timeout.ms"),
		refused: anyOf("node.id", "broker.id", "process.roles", "broker.rack", "log.dir", "log.dirs", "metadata.log.dir", "cordoned.log.dirs",
			"controller.quorum.voters", "controller.quorum.bootstrap.servers", "controller.quorum.auto.join.enable"),
		says: "which Koperator sets from",
	},
	{
		name:     "listeners",
		places:   []map[string]string{kafkaConfigs},
		accepted: anyOf("listener.name.internal.max.connections"),
		refused: anyOf("listeners", "advertised.listeners", "listener.security.protocol.map", "inter.broker.listener.name",
			"security.inter.broker.protocol", "controller.listener.names", "early.start.listeners"),
		says: "which Koperator sets from listeners",
	},
	{
		name:     "listeners between the nodes",
		places:   []map[string]string{kafkaConfigs},
		accepted: anyOf("listener.name.replications.max.connections"),
		refused:  anyOf("listener.name.controller.ssl.client.auth", "listener.name.replication.max.connections"),
		says:     "because Koperator configures the listeners between the nodes",
	},
	{
		name:     "certificates",
		places:   []map[string]string{kafkaConfigs},
		accepted: anyOf("ssl.enabled.protocols", "listener.name.internal.ssl.cipher.suites"),
		refused: anyOf("ssl.keystore.location", "ssl.keystore.type", "ssl.keystore.key", "ssl.keystore.certificate.chain", "ssl.truststore.location",
			"ssl.truststore.type", "ssl.truststore.certificates", "ssl.client.auth", "listener.name.internal.ssl.client.auth",
			"listener.name.internal.ssl.keystore.location", "listener.name.internal.ssl.truststore.certificates"),
		says: "because Koperator manages the certificates",
	},
	{
		name:   "retention times",
		places: []map[string]string{kafkaConfigs},
		accepted: anyOf("log.retention.ms", "log.retention.hours", "log.retention.check.interval.ms", "log.local.retention.ms", "metadata.max.retention.ms",
			"log.cleanup.policy", "log.cleaner.delete.retention.ms", "offsets.retention.minutes", "rlmm.config.remote.log.metadata.topic.retention.ms"),
		refused: anyOf("retention.ms", "log.retension.ms", "Log.Retention.Ms", "log_retention_ms", "KAFKA_LOG_RETENTION_MS", "log.retention.days", "log.retention"),
		says:    "use log.retention.ms, in milliseconds",
	},
	{
		name:     "other properties that decide deletion",
		places:   []map[string]string{kafkaConfigs},
		accepted: anyOf("log.retention.bytes", "log.retention.minutes", "log.cleaner.min.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"),
		refused:  anyOf("cleanup.policy", "logRetentionHours", "retention.bytes", "delete.retention.ms", "min.compaction.lag.ms", "offset.retention.minutes"),
		says:     "Kafka would ignore",
	},
	{
		name:     "fields of Cruise Control",
		places:   []map[string]string{cruiseControlConfigs},
		accepted: anyOf("num.concurrent.leader.movements", "metric.sampler.class"),
		refused: anyOf("goals", "default.goals", "hard.goals", "intra.broker.goals", "anomaly.detection.goals", "capacity.config.file",
			"metric.reporter.topic", "default.replication.throttle"),
		says: "which Koperator sets from",
	},
	{
		name:     "connections of Cruise Control",
		places:   []map[string]string{cruiseControlConfigs},
		accepted: anyOf("connections.max.idle.ms"),
		refused:  anyOf("webserver.http.port", "webserver.security.enable", "ssl.keystore.location", "sasl.mechanism", "vertx.enabled", "bootstrap.servers", "security.protocol"),
		says:     "because Koperator secures the REST API and the connection to Kafka",
	},
	{
		name:     "decisions of Cruise Control",
		places:   []map[string]string{cruiseControlConfigs},
		accepted: anyOf("max.cached.completed.user.tasks"),
		refused:  anyOf("two.step.verification.enabled", "auto.stop.external.agent", "max.active.user.tasks", "self.healing.enabled", "self.healing.broker.failure.enabled"),
		says:     "because Koperator decides when data moves",
	},
	{
		name:     "data of Cruise Control",
		places:   []map[string]string{cruiseControlConfigs},
		accepted: anyOf("sample.store.class"),
		refused:  anyOf("partition.metric.sample.store.topic", "sample.store.topic.replication.factor", "failed.brokers.file.path"),
		says:     "because Koperator decides where Cruise Control stores its data",
	},
}

func anyOf(names ...string) map[string]any {
	config := map[string]any{}
	for _, name := range names {
		config[name] = "x"
	}
	return config
}

func TestPolicy(t *testing.T) {
	waitForPolicy(t)
	for _, rule := range policyRules {
		for _, places := range rule.places {
			for place, path := range places {
				t.Run(rule.name+" in "+path, func(t *testing.T) {
					if err := createWith(t, place, rule.accepted); err != nil {
						t.Errorf("refused: %v", err)
					}
					for name, value := range rule.refused {
						err := createWith(t, place, map[string]any{name: value})
						if err == nil {
							t.Errorf("%.40q is accepted", name)
						} else if message := err.Error(); !strings.Contains(message, path+": ") || !strings.Contains(message, rule.says) {
							t.Errorf("%.40q is refused for another reason: %v", name, err)
						}
					}
				})
			}
		}
	}
}

func createWith(t *testing.T, place string, config map[string]any) error {
	t.Helper()
	obj := readBase(t, kafkaCluster)
	obj.SetName("policy")
	if tieredStorageConfigs[place] != "" {
		set(t, obj.Object, "/spec/tieredStorage", map[string]any{".": map[string]any{"className": "example.Store"}})
	}
	set(t, obj.Object, place, map[string]any{".": config})
	return api.Create(context.Background(), obj, client.DryRunAll)
}

// waitForPolicy waits until the API server has seen the policy, moments after it was installed.
func waitForPolicy(t *testing.T) {
	t.Helper()
	for range 300 {
		if createWith(t, "/spec/config", anyOf("node.id")) != nil {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	t.Fatal("the policy has no effect")
}

// TestPolicyLetsOthersWork changes a cluster that was created before there was a policy: its labels and finalizers can change,
// and it can be deleted.
func TestPolicyLetsOthersWork(t *testing.T) {
	waitForPolicy(t)
	ctx := context.Background()
	binding := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicyBinding",
		"metadata": map[string]any{"name": "config.kafkaclusters.kafka.koperator.dev"},
	}}
	if err := api.Delete(ctx, binding); err != nil {
		t.Fatal(err)
	}
	obj := readBase(t, kafkaCluster)
	obj.SetName("older")
	obj.SetFinalizers([]string{"example.com/test"})
	set(t, obj.Object, "/spec/config", map[string]any{"node.id": int64(7), "retention.ms": "-1"})
	var err error
	for range 300 {
		if err = api.Create(ctx, obj); err == nil {
			break
		}
		time.Sleep(100 * time.Millisecond)
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := installCRDs(); err != nil {
		t.Fatal(err)
	}
	waitForPolicy(t)

	patch := func(body string) error {
		return api.Patch(ctx, obj, client.RawPatch(types.MergePatchType, []byte(body)))
	}
	if err := patch(`{"spec": {"version": "4.3.2"}}`); err == nil {
		t.Error("the spec can change while it contains a mistake")
	}
	if err := patch(`{"spec": {"config": {"node.id": null}}}`); err != nil {
		t.Errorf("a stored misspelling blocks a change: %v", err)
	}
	if err := patch(`{"spec": {"config": {"retention.bytes": "-1"}}}`); err == nil {
		t.Error("a new misspelling is accepted beside a stored one")
	}
	if err := patch(`{"metadata": {"labels": {"a": "b"}}}`); err != nil {
		t.Errorf("adding a label: %v", err)
	}
	if err := api.Delete(ctx, obj); err != nil {
		t.Errorf("deleting: %v", err)
	}
	if err := patch(`{"metadata": {"finalizers": null}}`); err != nil {
		t.Errorf("removing the finalizer: %v", err)
	}
}
