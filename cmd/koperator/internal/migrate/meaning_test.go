package migrate

import (
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// edited is an input in which each old text is replaced with the new one that follows it.
func edited(t *testing.T, source string, oldNew ...string) string {
	t.Helper()
	input := inputOf(t, source)
	for pair := range slices.Chunk(oldNew, 2) {
		if !strings.Contains(input, pair[0]) {
			t.Fatalf("%s has no %q", source, pair[0])
		}
		input = strings.Replace(input, pair[0], pair[1], 1)
	}
	return input
}

func resultOf(t *testing.T, input string) Result {
	t.Helper()
	result, err := translated(input)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func clusterOf(t *testing.T, input string) *v1beta1.KafkaCluster {
	t.Helper()
	kc := &v1beta1.KafkaCluster{}
	if err := yaml.UnmarshalStrict([]byte(resultOf(t, input).Manifests), kc); err != nil {
		t.Fatal(err)
	}
	return kc
}

func TestThePropertyThatWasInForceWins(t *testing.T) {
	const retention = "log.retention.ms"
	for name, test := range map[string]struct{ input, key, want string }{
		"dynamic beats static":               {edited(t, "banzai", "background.threads=6", "log.retention.ms=-1", "num.io.threads=12", "log.retention.ms=1000"), retention, "-1"},
		"an override beats a group's config": {"{overrideConfiguration: {log.retention.ms: -1}, controller: {config: {log.retention.ms: 1000}}}", retention, "-1"},
		"a group's config replaces config":   {"{config: {log.retention.ms: 1000}, controller: {config: {num.io.threads: 4}}}", retention, ""},
		"the only group is the cluster":      {"controller: {overrideConfiguration: {min.insync.replicas: 3}}", "min.insync.replicas", "3"},
	} {
		got := ""
		for _, p := range cluster.Nodes(clusterOf(t, test.input))[1].Config {
			if p.Key == test.key {
				got = p.Value
			}
		}
		if got != test.want {
			t.Errorf("%s: %s is %q, want %q", name, test.key, got, test.want)
		}
	}
}

func TestControllersOfTheOlderKoperatorStayControllers(t *testing.T) {
	kc := clusterOf(t, edited(t, "banzai", `zkAddresses: ["zk.old:2181"]`, "kRaft: true",
		"{id: 0,", "{id: 0, brokerConfig: {processRoles: [controller, broker]},",
		"{id: 1,", "{id: 1, brokerConfig: {processRoles: [broker]},",
		"brokerConfig:\n", "brokerConfig:\n      processRoles: [controller]\n"))
	if brokers, controllers := cluster.Brokers(kc), cluster.Controllers(kc); !slices.Equal(brokers, []int32{0, 1}) || !slices.Equal(controllers, []int32{0, 2}) {
		t.Fatalf("got the brokers %v and the controllers %v", brokers, controllers)
	}
	if volumes := kc.Spec.NodeGroups[2].Volumes; len(volumes) != 1 {
		t.Errorf("a controller has the volumes %v", volumes)
	}
}

func TestWhatWouldDoHarmIsNotCopied(t *testing.T) {
	const annotation = "example.com/token: hunter2"
	for _, test := range []struct{ input, harmful string }{
		{edited(t, "strimzi", "min.insync.replicas: 2", `ssl.endpoint.identification.algorithm: ""`), "identification"},
		{edited(t, "strimzi", "retention.ms: 86400000", "remote.storage.enable: true"), "remote.storage"},
		{edited(t, "banzai", annotation, "kubernetes.digitalocean.com/load-balancer-id: taken"), "taken"},
		{edited(t, "banzai", annotation, "load-balancer.hetzner.cloud/name: taken"), "taken"},
		{edited(t, "banzai", annotation, "metallb.io/loadBalancerIPs: taken"), "taken"},
		{edited(t, "banzai", annotation, "service.beta.kubernetes.io/aws-load-balancer-eip-allocations: taken"), "taken"},
		{edited(t, "banzai", "io/zone]", "io/region]", "io/region,", "io/zone,"), "region"},
		{"{heapOpts: -Xmx8g, controller: {resources: {limits: {memory: 2Gi}}}}", "heap"}, // The chart ignores it.
	} {
		if strings.Contains(resultOf(t, test.input).Manifests, test.harmful) {
			t.Errorf("the output has %q", test.harmful)
		}
	}
}

func TestRisksHaveToBeAccepted(t *testing.T) {
	if result := resultOf(t, inputOf(t, "strimzi")+"---\n{}"); result.HasRisks() {
		t.Fatalf("the input has risks before it is edited:\n%s", result.Report())
	}
	for name, input := range map[string]string{
		"retention from a template":     `overrideConfiguration: {log.retention.ms: "{{ .Values.keep }}"}`,
		"retention of an old chart":     "logRetentionHours: -1",
		"in-sync replicas of one group": "broker: {replicaCount: 3, overrideConfiguration: {min.insync.replicas: 3}}",
		"commands that can write ACLs":  "provisioning: {enabled: true, extraProvisioningCommands: [kafka-acls.sh]}",
		"compaction from a provider":    edited(t, "strimzi", "min.insync.replicas: 2", `log.cleanup.policy: "${env:POLICY}"`),
		"tiered storage":                edited(t, "strimzi", "metadataVersion: 4.3-IV0", "tieredStorage: {type: custom}"),
		"an internal load balancer":     edited(t, "strimzi", "metadataVersion: 4.3-IV0", "template: {perPodService: {metadata: {annotations: {networking.gke.io/load-balancer-type: Internal}}}}"),
		"an unmanaged topic":            edited(t, "strimzi", "{name: carts,", `{name: carts, annotations: {strimzi.io/managed: "false"},`),
		"a paused user":                 edited(t, "strimzi", "{name: checkout,", `{name: checkout, annotations: {strimzi.io/pause-reconciliation: "true"},`),
		"a refused topic":               edited(t, "strimzi", "kind: KafkaTopic", "kind: KafkaTopic\nstatus: {conditions: [{type: Ready, status: 'False'}]}"),
		"another tool's topic":          "{apiVersion: kafka.banzaicloud.io/v1alpha1, kind: KafkaTopic, metadata: {name: a, annotations: {managedBy: b}}, spec: {clusterRef: {name: c}}}",
	} {
		if !resultOf(t, input).HasRisks() {
			t.Errorf("%s is no risk", name)
		}
	}
}

func TestOtherDefaultsAreReported(t *testing.T) {
	for _, key := range []string{"min.insync.replicas", "default.replication.factor"} {
		if !strings.Contains(resultOf(t, "{}").Report(), key) {
			t.Errorf("the report does not name %s", key)
		}
	}
}

func TestUsersOfANamesakeGetNoRights(t *testing.T) {
	for _, input := range []string{
		edited(t, "strimzi-export", "robot, namespace: old", "robot, namespace: staging"),
		edited(t, "banzai", "clusterRef: {name: ledger, namespace: old}", "clusterRef: {name: ledger, namespace: staging}"),
	} {
		if _, err := Translate([]File{{"input", []byte(input)}}, Options{Namespace: "new", Validate: options.Validate}); err == nil || !strings.Contains(err.Error(), "old and staging") {
			t.Errorf("got %v", err)
		}
	}
}

func TestRenamedClustersStayApart(t *testing.T) {
	_, err := translated(edited(t, "strimzi-v1beta1", "cluster: 3scale.kafka", "cluster: 3scale-kafka"))
	if err == nil || !strings.Contains(err.Error(), "would both be called n3scale-kafka") {
		t.Errorf("got %v", err)
	}
}

func TestRepeatsAreSummedUp(t *testing.T) {
	input := "provisioning: {enabled: true, topics: [{name: a, x: 1}, {name: b, x: 1}, {name: c, x: 1}]}"
	for _, name := range strings.Fields("a b c last") {
		input += "\n---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, spec: {authentication: {type: tls}}, metadata: {name: " + name + ", labels: {strimzi.io/cluster: shop, team: x}}}"
	}
	result := resultOf(t, input)
	for text, want := range map[string]int{
		"4 KafkaUser objects, including a and b": 2, "labels.team": 1, "Secret NAME-kafka": 1, "KafkaUser last": 0,
		"topics[*].x: unknown key: check its spelling and indentation (3 times)": 1, "--full-report": 1,
	} {
		if strings.Count(result.Report(), text) != want {
			t.Errorf("want %q %d times in:\n%s", text, want, result.Report())
		}
	}
	if full := result.FullReport(); strings.Count(full, "labels.team") != 4 {
		t.Errorf("got:\n%s", full)
	}
}
