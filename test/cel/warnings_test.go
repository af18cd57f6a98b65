package cel

import (
	"context"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/speccheck"
)

// warningsOf returns the warnings of the API server and of package speccheck for a cluster, which must be accepted.
func warningsOf(t *testing.T, settings string) (atApply, inStatus []string) {
	t.Helper()
	if !strings.Contains(settings, "nodeGroups") {
		settings += ", nodeGroups: [{name: all, roles: [controller, broker], ids: [0], volumes: [{name: a, size: 1Gi}]}]"
	}
	manifest := "apiVersion: kafka.koperator.dev/v1beta1\nkind: KafkaCluster\nmetadata: {name: warned}\nspec: {version: 4.3.1, " + settings + "}"
	out, err := kubectl(t.Context(), manifest, "create", "--dry-run=server", "--filename=-", "--output=jsonpath={.spec}")
	if err != nil {
		t.Fatal(err)
	}
	kc := &v1beta1.KafkaCluster{}
	for line := range strings.Lines(out) {
		if _, warning, isWarning := strings.Cut(line, "koperator.dev': "); isWarning {
			atApply = append(atApply, strings.TrimSpace(warning))
		} else if err := yaml.UnmarshalStrict([]byte(line), &kc.Spec); err != nil {
			t.Fatal(err)
		}
	}
	return atApply, speccheck.Warnings(kc)
}

func TestWarningPolicy(t *testing.T) {
	if err := wait.PollUntilContextTimeout(t.Context(), 200*time.Millisecond, 20*time.Second, true, func(context.Context) (bool, error) {
		warnings, _ := warningsOf(t, "envoy: {}")
		return len(warnings) > 0, nil
	}); err != nil {
		t.Fatal("the policy has no effect")
	}
	const (
		windows  = `windows: [{schedule: "0 2 * * 6", duration: 4h}]`
		listener = "listeners: [{name: a, port: 9093, "
		gateway  = listener + "external: {domain: example.com, gateway: {name: g}"
		tiered   = "tieredStorage: {className: a.B, egressPorts: [9000]}"
		inGroup  = "nodeGroups: [{name: a, roles: [controller, broker], ids: [0], config: {log.retention.ms: 1}, volumes: [{name: a, size: 1Gi}]}, " +
			"{name: b, roles: [broker], ids: [1], volumes: [{name: a, size: 1Gi}]}], "
		selector = "rackAwareness: {followerFetching: true}, config: {replica.selector.class: "
	)
	type warningCase struct{ settings, want string }
	shared := []warningCase{
		{"image: apache/kafka:4.3.1-rc1", ""},
		{"image: apache/kafka:4.3", ""},
		{"image: kafka.example.com:4000/kafka", ""},
		{"image: confluentinc/cp-kafka:8.4.0", ""},
		{"image: kafka/platform:4.1.0", ""},
		{"image: kafka:3.2.0-kafka-4.3.1", ""},
		{"image: apache/kafka:4.3.10", "Kafka 4.3.10,"},
		{"image: example.com:5000/my-kafka:v4.4@sha256:" + strings.Repeat("4", 64), "Kafka 4.4,"},
		{"image: kafka:3.9.0-debian-12-r4", "Kafka 3.9.0,"},
		{"image: kafka:2.13-4.2.0", "Kafka 4.2.0,"},
		{"image: broker:1.2.0-kafka-4.2.0", "Kafka 4.2.0,"},
		{"rollout: {" + windows + "}", "policy to Window"},
		{"rollout: {policy: Window, " + windows + "}", ""},
		{"jvm: {options: [-server, -Xms2g]}", "overrides jvm.heap"},
		{"nodes: [{id: 0, jvm: {options: [-XX:MaxHeapSize=2g]}}]", "overrides jvm.heap"},
		{"jvm: {options: [-XX:MaxRAMPercentage=75.0]}", "share of RAM"},
		{"jvm: {options: [-Xmn1g, -Dchild=-Xmx1g]}", ""},
		{"config: {log.retention.ms: 1}, nodes: [{id: 0, config: {log.retention.hours: 1}}]", "prefers log.retention.ms"},
		{"config: {log.retention.hours: 1}, nodes: [{id: 0, config: {log.retention.ms: 1}}]", ""},
		{inGroup + "nodes: [{id: 0, config: {log.retention.hours: 1}}]", "prefers log.retention.ms"},
		{inGroup + "nodes: [{id: 1, config: {log.retention.hours: 1}}]", ""},
		{"config: {leader.replication.throttled.rate: 1}", "set only replicationThrottle"},
		{selector + "a.B}", "followerFetching"},
		{selector + "org.apache.kafka.common.replica.RackAwareReplicaSelector}", ""},
		{"envoy: {replicas: 3}, " + gateway + "}}]", "spec.envoy"},
		{"envoy: {replicas: 3}, " + listener + "external: {domain: example.com}}]", ""},
		{gateway + ", service: {loadBalancerSourceRanges: [10.0.0.0/8]}}}]", "external.service"},
		{tiered, "egressPorts"},
		{tiered + ", networkPolicies: {egress: true}", ""},
		{"alerts: {rebalance: {}}, rebalancing: {maxDataToMove: 1Gi, rebalance: {onGoalViolation: {}}}", ""},
		{"rebalancing: {rebalance: {onGoalViolation: {}, timeZone: Europe/Budapest}}", "timeZone"},
		{"cruiseControl: {image: a, automation: {approval: Manual, maxDataToMove: 1Gi}}", "maxDataToMove"},
		{"cruiseControl: {external: {url: 'https://example.com'}, command: [a], metricsReporter: {enabled: false}}", "command"},
		{"cruiseControl: {image: a, metricsReporter: {enabled: false, image: b}}", "metricsReporter"},
		{"cruiseControl: {image: a, metricsReporter: {enabled: false, type: BuiltIn}}", "metricsReporter.type"},
		{"cruiseControl: {image: a, metricsReporter: {type: BuiltIn, jar: /b.jar}}", "BuiltIn"},
	}
	// The status has its own versions of these, which name the node or listener.
	policyOnly := []warningCase{
		{`config: {offsets.topic.replication.factor: 3, default.replication.factor: "2"}`, "factor, offsets.topic.replication.factor: "},
		{"config: {offsets.topic.replication.factor: 1}", ""},
		{listener + "allowedPeers: [], external: {domain: example.com}}]", "use external.allowedSources"},
		{"networkPolicies: {enabled: false, egress: true}", "your own NetworkPolicy"},
		{listener + "tls: {clientCAs: {secretName: a}}, authentication: {type: SCRAM}}]", "clientCAs"},
		{listener + "tls: {clientCAs: {secretName: a}}}]", ""},
	}
	for i, test := range append(shared, policyOnly...) {
		atApply, inStatus := warningsOf(t, test.settings)
		got := strings.Join(atApply, "; ")
		if len(atApply) > 1 || (got == "") != (test.want == "") || !strings.Contains(got, test.want) {
			t.Errorf("%s: got %q, want %q", test.settings, got, test.want)
		}
		if i < len(shared) && got != strings.Join(inStatus, "; ") {
			t.Errorf("%s: the policy warns %q, and the status %q", test.settings, atApply, inStatus)
		}
	}
}
