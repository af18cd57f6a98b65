package migrate

import (
	"strings"
	"testing"
)

const fiveNodes = "{controller: {replicaCount: 5, persistence: {size: 500Gi}}, global: {storageClass: ssd}}"

func flux(name, chart, spec string) string {
	return "\n---\n{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: " + name + "}, spec: {chart: {spec: {chart: " + chart + "}}, " + spec + "}}\n---\n"
}

func argo(spec string) string {
	return "\n---\n{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: events, namespace: argocd}, spec: {" + spec + "}}\n---\n"
}

func TestValuesAreFoundWhereverTheyAre(t *testing.T) {
	want := resultOf(t, fiveNodes).Manifests
	oneNode, five := strings.Replace(fiveNodes, "5,", "1,", 1), "{controller: {replicaCount: 5}}"
	for name, input := range map[string]string{
		"helm get values":     "USER-SUPPLIED VALUES:\n<<: " + fiveNodes,
		"an alias":            "bus: " + fiveNodes,
		"two parents":         "infra: {kafka: " + fiveNodes + "}",
		"a parent's own keys": "{auth: {a: b}, replicaCount: 2, kafka: " + fiveNodes + "}",
		"a parent's globals":  "{global: {storageClass: ssd}, kafka: " + strings.Replace(fiveNodes, "ssd", "hdd", 1) + "}",
		"several files":       oneNode + "\n---\nbroker: {replicaCount: 2}\n---\nbroker: null\n---\n" + five,
		"leftovers":           fiveNodes + "\n---\n{replicaCount: 1, persistence: {size: 1Gi}}",
		"Flux":                flux("proxy", "ingress-nginx", "values: "+oneNode) + flux("bus", "kafka, version: 32.x", "values: "+fiveNodes),
		"two releases":        flux("other", "kafka", "values: "+oneNode) + flux("events", "kafka", "values: "+fiveNodes),
		"a patch":             flux("bus", `""`, "values: "+five) + flux("bus", "kafka", "values: "+oneNode),
		"Flux and a parent":   flux("shop", "shop", "values: {kafka: "+fiveNodes+"}"),
		"a ConfigMap": flux("bus", "kafka", "valuesFrom: [{kind: ConfigMap, name: v}], values: "+five) +
			"{apiVersion: v1, kind: ConfigMap, metadata: {name: v}, data: {values.yaml: '" + oneNode + "'}}",
		"Argo CD":      argo("source: {chart: kafka, helm: {values: '" + fiveNodes + "'}}"),
		"valuesObject": argo("source: {chart: kafka, helm: {values: 'broker: {replicaCount: 1}', valuesObject: " + fiveNodes + "}}"),
		"valueFiles":   argo("sources: [{ref: git}, {chart: kafka, helm: {valueFiles: [$git/v.yaml], valuesObject: "+five+"}}]") + oneNode,
		"parameters":   argo("source: {chart: kafka, helm: {parameters: [{name: controller.replicaCount, value: '5'}], valuesObject: " + oneNode + "}}"),
	} {
		if got, err := translated(input); err != nil || got.Manifests != want || got.HasRisks() {
			t.Errorf("%s: got %v, and:\n%s%s", name, err, got.Manifests, got.Report())
		}
	}
	for key, input := range map[string]string{"a.b": "{a: {b: " + fiveNodes + "}, c: " + oneNode + "}", ".": fiveNodes + "\n---\nc: " + oneNode} {
		chosen := options
		chosen.ValuesKey = key
		if got, err := Translate([]File{{"input", []byte(input)}}, chosen); err != nil || got.Manifests != want {
			t.Errorf("--values-key %s: got %v, and:\n%s", key, err, got.Manifests)
		}
	}
}

func TestParametersAreReadAsByHelm(t *testing.T) {
	got := resultOf(t, argo(`destination: {namespace: prod}, source: {chart: kafka, helm: {parameters: [
  {name: provisioning.enabled, value: "true"}, {name: "provisioning.topics[0].name", value: a},
  {name: 'provisioning.topics[0].config.retention\.ms', value: "-1"}, {name: sasl.client.users, value: "{b,c}"}]}}`))
	want := resultOf(t, "{namespaceOverride: prod, provisioning: {enabled: true, topics: [{name: a, config: {retention.ms: -1}}]}, sasl: {client: {users: [b, c]}}}")
	if got.Manifests != want.Manifests {
		t.Errorf("got:\n%s", got.Manifests)
	}
}

func TestUnclearValuesAreRefused(t *testing.T) {
	for input, want := range map[string]string{
		"auth: {clientProtocol: tls}":                                                "old version of the chart",
		"listeners: ['PLAINTEXT://:9092']":                                           "old version of the chart",
		"kafka: {replicaCount: 3}":                                                   "under kafka: replicaCount belongs to an old version",
		"{a: " + fiveNodes + ", kafka: {sasl: {}}}":                                  "--values-key a or --values-key kafka",
		"{apiVersion: v2, name: a, version: 1.0.0}":                                  "Chart.yaml",
		flux("a", "kafka", "") + flux("b", "kafka", ""):                              "HelmRelease b also installs Kafka",
		argo(`source: {chart: kafka, helm: {values: "a: 1\na: 2"}}`):                 "helm.values has an error in its line 2: a duplicate key",
		argo(`source: {chart: kafka, helm: {parameters: [{name: "a[999999999]"}]}}`): "name must be a path",
	} {
		if _, err := translated(input); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", input, err, want)
		}
	}
}

func TestWhichValuesAreRisks(t *testing.T) {
	for input, want := range map[string]bool{
		"persistence: {size: 500Gi}":                                       true,
		"{broker: {url: a}, kafka: {sasl: {a: b}}}":                        true,
		"architecture: replication":                                        true,
		"kafka: {enabled: false}":                                          true,
		fiveNodes + "\n---\nauth: {clientProtocol: tls}":                   false, // The chart ignores it.
		flux("a", "kafka", "valuesFrom: [{kind: Secret, name: v}]"):        true,
		flux("a", "kafka", "valuesFrom: [{targetPath: a}]") + "{}":         true,
		flux("a", "kafka", "postRenderers: [{kustomize: {}}]"):             true,
		flux("a", "kafka, version: 22.1.5", ""):                            true,
		argo("source: {chart: kafka, helm: {valueFiles: [a, b]}}") + "{}":  true,
		argo("source: {path: charts/kafka, helm: {}}"):                     true,
		"tls: {enabled: false, existingSecret: a}":                         true, // The chart has no such switch.
		"provisioning: {enabled: true, postScript: a}":                     true,
		"provisioning: {enabled: no, postScript: a}":                       false,
		"networkPolicy: {enabled: false, allowExternal: false}":            false,
		"externalAccess: {enabled: false, broker: {loadBalancerIPs: [a]}}": false,
	} {
		if got := resultOf(t, input); got.HasRisks() != want {
			t.Errorf("%s: want a risk: %t, got:\n%s", input, want, got.Report())
		}
	}
}
