package migrate

import (
	"strings"
	"testing"
)

func chart(version, values string) string {
	return flux("events", "kafka, version: '"+version+"'", "values: "+values)
}

// strimzi is a cluster with one anonymous listener. The arguments are more fields of spec.kafka and of its only pool.
func strimzi(kafka, pool string) string {
	return `{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: shop}, spec: {kafka: {version: 4.2.0,
  listeners: [{name: plain, port: 9093, type: internal, tls: false}], ` + kafka + `}}}
---
{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: nodes, labels: {strimzi.io/cluster: shop}},
  spec: {replicas: 3, roles: [broker, controller], storage: {type: persistent-claim, size: 20Gi}, ` + pool + "}}\n---\n"
}

func TestOutputMeansWhatTheInputDid(t *testing.T) {
	const (
		extra, override = "extraConfig: log.retention.hours=2", "overrideConfiguration: {log.retention.hours: 2}"
		twoHours        = "log.retention.hours: "
		scramUser       = "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: a, labels: {strimzi.io/cluster: shop}}, spec: {authentication: {type: scram-sha-512}}}\n---\n"
	)
	for name, test := range map[string]struct {
		input, has, lacks, reports string
		isRisk                     bool
	}{
		"extraConfig in chart 32":        {input: chart("32.4.3", "{"+extra+"}"), lacks: twoHours, reports: "extraConfig: chart 32 does not apply"},
		"an override in chart 31":        {input: chart("~31.5", "{"+override+"}"), lacks: twoHours, reports: "chart 31 does not apply"},
		"extraConfig in chart 31":        {input: chart("31.x", "{"+extra+"}"), has: twoHours},
		"a patched version":              {input: chart("31.x", "{"+extra+"}") + flux("events", `"", version: 32.0.0`, ""), lacks: twoHours},
		"extraConfig beside config":      {input: chart("26.0.0", "{config: num.io.threads=4, "+extra+"}"), has: "num.io.threads", lacks: twoHours},
		"retention without a version":    {input: extra, has: twoHours, reports: "31 is assumed", isRisk: true},
		"an open range of versions":      {input: chart(">=28.0.0", "{"+override+"}"), has: twoHours, reports: "32 is assumed", isRisk: true},
		"YAML as text":                   {input: "overrideConfiguration: |\n  num.partitions: \"12\" # one each\n", has: "num.partitions: ", lacks: "one each"},
		"an old key in a current chart":  {input: chart("28.3.0", "{replicaCount: 1, logRetentionHours: 1}"), reports: "replicaCount: chart 24 and later ignore it"},
		"legacy images":                  {input: "global: {security: {allowInsecureImages: true}}"},
		"the chart's default heap":       {input: "controller: {resources: {requests: {memory: 1Gi}}}", reports: "default heap, 512Mi"},
		"the chart's pull Secrets":       {input: "{global: {imagePullSecrets: [{name: registry}]}, image: {pullSecrets: [registry]}}", has: "- name: registry"},
		"a variable in a topic":          {input: "provisioning: {enabled: true, topics: [{name: a, config: {retention.ms: '${keep}'}}]}", reports: "unrendered", isRisk: true},
		"Strimzi's default heap":         {input: strimzi("", "resources: {requests: {memory: 512Mi}, limits: {memory: 4Gi}}"), has: "heap: 2Gi"},
		"Strimzi's largest default heap": {input: strimzi("resources: {limits: {memory: 64Gi}}", ""), has: "heap: 5Gi"},
		"a pool without a namespace":     {input: strings.Replace(strimzi("", ""), "name: shop", "name: shop, namespace: streams", 1), has: "name: nodes"},
		"only an anonymous listener":     {input: strimzi("", ""), has: "type: TLS", reports: "mtls-9094 on port 9094 is new"},
		"a user without a listener":      {input: scramUser + strimzi("", ""), reports: "add one with SCRAM"},
		"a pinned metadata version":      {input: strimzi("metadataVersion: 4.1-IV1", ""), has: `metadataVersion: "4.1"`},
		"Strimzi's pull Secrets":         {input: strimzi("template: {pod: {imagePullSecrets: [{name: registry}]}}", ""), has: "- name: registry"},
		"Cruise Control":                 {input: inputOf(t, "strimzi"), has: "rebalancing: {}", reports: "built-in engine"},
	} {
		t.Run(name, func(t *testing.T) {
			got := resultOf(t, test.input)
			if !strings.Contains(got.Manifests, test.has) || test.lacks != "" && strings.Contains(got.Manifests, test.lacks) ||
				!strings.Contains(got.Report(), test.reports) || got.HasRisks() != test.isRisk {
				t.Errorf("want %+v, got:\n%s%s", test, got.Manifests, got.Report())
			}
		})
	}
}

func TestUnusableInputIsRefused(t *testing.T) {
	for input, want := range map[string]string{
		"releases: [{name: events, chart: bitnami/kafka}]\n---\n" + fiveNodes: "helmfile",
		`sasl: {client: {users: [""]}}`:                                       "users[0] is missing",
		`sasl: {client: {users: ["${user}"]}}`:                                "users[0] is a template",
		"controller: {persistence: {storageClass: '${disk_class}'}}":          "storageClass is a template",
		"global: {storageClass: Fast SSD}":                                    "storageClass must be the name of a Kubernetes object",
		"overrideConfiguration: log.retention.hours=2":                        "chart 32 reads it as YAML",
	} {
		if _, err := translated(input); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", input, err, want)
		}
	}
}
