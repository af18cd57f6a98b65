package serverproperties

import (
	"slices"
	"strings"
	"testing"
)

func TestClassify(t *testing.T) {
	tests := map[string]Scope{
		"num.io.threads":                      ClusterWide,
		"log.retention.ms":                    ClusterWide,
		"log.retention.hours":                 ReadOnly,
		"min.insync.replicas":                 ClusterWide,
		"leader.replication.throttled.rate":   ClusterWide,
		"listeners":                           PerBroker,
		"cordoned.log.dirs":                   PerBroker,
		"sasl.jaas.config":                    PerBroker,
		"config.providers.vault.class":        ReadOnly,
		"node.id":                             ReadOnly,
		"num.partitions":                      ReadOnly,
		"ssl.principal.mapping.rules":         ReadOnly,
		"remote.log.manager.thread.pool.size": ReadOnly,
		"controller.quorum.auto.join.enable":  ReadOnly,
		"zookeeper.connect":                   Unknown,
		"my.plugin.setting":                   Unknown,

		"listener.name.internal.ssl.keystore.location":          PerBroker,
		"listener.name.internal.max.connections":                ClusterWide,
		"listener.name.internal.num.network.threads":            ClusterWide,
		"listener.name.internal.connections.max.reauth.ms":      ReadOnly,
		"listener.name.internal.scram-sha-512.sasl.jaas.config": PerBroker,
		"listener.name.internal.my.plugin.setting":              Unknown,
		"listener.name.internal":                                Unknown,
	}
	for key, want := range tests {
		if got := Classify(key); got != want {
			t.Errorf("Classify(%s) = %s, want %s", key, got, want)
		}
	}
}

func TestCheck(t *testing.T) {
	tests := []struct{ key, value, want string }{
		{"num.io.threads", "16", ""},
		{"num.io.threads", " 16 ", ""},
		{"num.io.threads", "abc", `"abc" is not a 32-bit integer`},
		{"num.io.threads", "", `"" is not a 32-bit integer`},
		{"num.io.threads", "3000000000", `"3000000000" is not a 32-bit integer`},
		{"num.io.threads", "0", "0 is less than 1, the minimum that Kafka accepts"},
		{"log.retention.bytes", "3000000000", ""},
		{"log.retention.ms", "-1", ""},
		{"log.retention.ms", "0", "Kafka does not accept 0: use -1 for no limit"},
		{"log.roll.ms", "-1", "-1 is less than 1, the minimum that Kafka accepts"},
		{"log.cleaner.dedupe.buffer.size", "128", "128 is less than 1048576, the minimum that Kafka accepts"},
		{"log.retention.bytes", "1Gi", `"1Gi" is not a 64-bit integer: write "1073741824"`},
		{"log.retention.bytes", "1.073741824e+09", `"1.073741824e+09" is not a 64-bit integer: write "1073741824"`},
		{"log.segment.bytes", "2Gi", `"2Gi" is not a 32-bit integer`},
		{"metric.reporters", `["a.B"]`, `write the list as one string, such as "a,b"`},
		{"offsets.topic.replication.factor", "40000", `"40000" is not a 16-bit integer`},
		{"log.cleaner.min.cleanable.ratio", "0.5", ""},
		{"log.cleaner.min.cleanable.ratio", "0.5d", ""},
		{"log.cleaner.min.cleanable.ratio", "1.5", "1.5 is more than 1, the maximum that Kafka accepts"},
		{"log.cleaner.min.cleanable.ratio", "half", `"half" is not a number`},
		{"auto.create.topics.enable", "True", ""},
		{"auto.create.topics.enable", "yes", `"yes" is not true or false`},
		{"compression.type", "zstd", ""},
		{"compression.type", "brotli", `"brotli" is not one of uncompressed, zstd, lz4, snappy, gzip, producer`},
		{"log.cleanup.policy", "compact, delete", ""},
		{"log.cleanup.policy", "compact,drop", `"drop" is not one of compact, delete`},
		{"log.cleanup.policy", "", ""},
		{"my.plugin.setting", "anything", ""},
		{"listener.name.internal.max.connections", "many", `"many" is not a 32-bit integer`},
		{"listener.name.internal.ssl.cipher.suites", "TLS_AES_256_GCM_SHA384", ""},

		{"node.id", "7", "Koperator sets it from spec.nodeGroups[].ids: remove it"},
		{"broker.rack", "a", "Koperator sets it from spec.rackAwareness: remove it"},
		{"super.users", "User:me", "Koperator sets it from spec.authorization: remove it"},
		{"listener.name.internal.ssl.principal.mapping.rules", "DEFAULT", "Koperator sets it from spec.authorization: remove it"},
		{"principal.builder.class", "com.example.Builder", "Koperator sets it from spec.authorization.principalBuilderClass: remove it"},
		{"listener.name.internal.principal.builder.class", "com.example.Builder", ""},
		{"listener.name.controller.ssl.cipher.suites", "x", "Koperator sets it from the inter-node listeners: remove it"},
		{"listener.name.replication.max.connections", "5", "Koperator sets it from the inter-node listeners: remove it"},
		{"listener.name.internal.ssl.keystore.location", "/x", "Koperator sets it from the cluster's certificates: remove it"},
		{"ssl.truststore.password", "x", "Koperator sets it from the cluster's certificates: remove it"},
		{"listener.name.internal.ssl.client.auth", "none", "Koperator sets it from the cluster's certificates: remove it"},
	}
	for _, tt := range tests {
		expectProblem(t, tt.key, tt.value, tt.want, Check(map[string]string{tt.key: tt.value}))
	}
}

// Kafka has one value of min.insync.replicas for the whole cluster. Every other dynamic property can be a node's own.
func TestCheckCluster(t *testing.T) {
	for key, want := range map[string]string{
		"min.insync.replicas": "Kafka has one value for the whole cluster (KIP-966): move it to spec.config",
		"num.io.threads":      "",
		"num.partitions":      "",
	} {
		expectProblem(t, key, "2", want, CheckCluster(map[string]string{key: "2"}))
		if IsClusterOnly(key) != (want != "") {
			t.Errorf("IsClusterOnly(%s) = %t", key, IsClusterOnly(key))
		}
	}
}

// Nothing that is secret gets into a ConfigMap, and the refusal does not repeat it.
func TestPasswordsAreRefused(t *testing.T) {
	for _, key := range []string{
		"sasl.jaas.config", "listener.name.internal.plain.sasl.jaas.config", "my.plugin.password",
		"sasl.oauthbearer.client.credentials.client.secret", "delegation.token.secret.key",
	} {
		problems := Check(map[string]string{key: "s3cret"})
		want := passwordInConfigMap
		if key == "my.plugin.password" {
			want += ", or " + pluginSecretFix
		}
		if len(problems) != 1 || problems[0].Message != want || strings.Contains(problems[0].String(), "s3cret") {
			t.Errorf("%s: got %v", key, problems)
		}
	}
}

func expectProblem(t *testing.T, key, value, want string, problems []Problem) {
	t.Helper()
	var got string
	for _, p := range problems {
		if p.Key != key {
			t.Errorf("%s=%s: problem of %s", key, value, p.Key)
		}
		got += p.Message
	}
	if got != want {
		t.Errorf("%s=%s: got %q, want %q", key, value, got, want)
	}
}

func TestProblemsAreSorted(t *testing.T) {
	problems := Check(map[string]string{"node.id": "1", "broker.rack": "a", "num.io.threads": "x"})
	var text []string
	for _, p := range problems {
		text = append(text, p.String())
	}
	want := "broker.rack: Koperator sets it from spec.rackAwareness: remove it; " +
		"node.id: Koperator sets it from spec.nodeGroups[].ids: remove it; " +
		`num.io.threads: "x" is not a 32-bit integer`
	if got := strings.Join(text, "; "); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestWarnings(t *testing.T) {
	warnings := Warnings(map[string]string{"num.io.threds": "16", "num.io.threads": "16", "zookeeper.connect": "x"}, "4.4.0")
	if len(warnings) != 2 || warnings[0].Key != "num.io.threds" || warnings[1].Key != "zookeeper.connect" {
		t.Errorf("got %v", warnings)
	}
}

func TestPropertiesOfKafka44(t *testing.T) {
	const key = "max.decompressed.message.bytes"
	config := map[string]string{key: "1048576", "group.streams.assignors": "sticky"}
	if got := append(Warnings(config, "4.4.0"), Check(config)...); len(got) > 0 {
		t.Errorf("with Kafka 4.4: %v", got)
	}
	if got := Warnings(config, "4.3.1"); len(got) != 2 || got[1].Message != "Kafka 4.3.1 ignores this property, which needs 4.4.0 or later" {
		t.Errorf("with Kafka 4.3: %v", got)
	}
	if got := Check(map[string]string{key: "2147483647"}); len(got) != 1 || !strings.Contains(got[0].Message, "more than 2147483639") {
		t.Errorf("too large a value: %v", got)
	}
	if !NeverRestarts(key) {
		t.Error("a dynamic property restarts the nodes")
	}
}

// Whatever Koperator sets itself is not the user's, with its own definition in Kafka.
func TestOwnedPropertiesAreKnown(t *testing.T) {
	for _, o := range owners {
		if Classify(o.key) == Unknown {
			t.Errorf("Kafka does not have %s", o.key)
		}
	}
	for _, key := range slices.Concat(certificateProperties, authenticationProperties) {
		if Classify(key) == Unknown {
			t.Errorf("%s is %s", key, Classify(key))
		}
	}
}
