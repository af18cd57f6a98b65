package cel

import (
	"context"
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/internal/testenv/golden"
)

// maxAnnotations is what all annotations of an object may have together: client-side apply keeps a copy of the object in
// one of them.
const maxAnnotations = 262144

func TestCRDsFitIntoAnAnnotation(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(crdFolder, "bases", "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no CRD: %v", err)
	}
	for _, file := range files {
		content, err := yaml.YAMLToJSON(readFile(t, file))
		if err != nil {
			t.Fatalf("converting %s: %v", file, err)
		}
		t.Logf("%s: %d bytes as JSON", filepath.Base(file), len(content))
		if len(content) >= maxAnnotations {
			t.Errorf("%s has %d bytes as JSON: client-side kubectl apply needs less than %d", file, len(content), maxAnnotations)
		}
	}
}

// TestClientSideApply does what a user does who applies the CRDs again with each release.
func TestClientSideApply(t *testing.T) {
	for _, want := range []string{"", "unchanged"} {
		out, err := kubectl(context.Background(), "", "apply", "--kustomize", crdFolder)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(out, want) || strings.Contains(strings.ToLower(out), "warning") {
			t.Errorf("applying the CRDs: %s", out)
		}
	}
}

// TestExplain shows the manual that the comments on the types make. Read the golden files as a user would.
func TestExplain(t *testing.T) {
	for _, path := range []string{
		"kafkacluster", "kafkacluster.spec", "kafkacluster.spec.nodeGroups", "kafkacluster.spec.nodes", "kafkacluster.spec.nodes.volumes", "kafkacluster.spec.jvm",
		"kafkacluster.spec.listeners", "kafkacluster.spec.listeners.external", "kafkacluster.spec.listeners.external.brokerPorts", "kafkacluster.spec.listeners.external.brokers",
		"kafkacluster.spec.listeners.external.keepalive", "kafkacluster.spec.listeners.external.limits", "kafkacluster.spec.listeners.external.service",
		"kafkacluster.spec.envoy", "kafkacluster.spec.envoy.drain", "kafkacluster.spec.envoy.groups", "kafkacluster.spec.rackAwareness",
		"kafkacluster.spec.cruiseControl", "kafkacluster.spec.cruiseControl.automation", "kafkacluster.spec.cruiseControl.automation.fixOfflineReplicas",
		"kafkacluster.spec.cruiseControl.automation.rebalance", "kafkacluster.spec.cruiseControl.automation.rebalance.onGoalViolation",
		"kafkacluster.spec.cruiseControl.external", "kafkacluster.spec.rebalancing",
		"kafkacluster.spec.cruiseControl.metricsReporter", "kafkacluster.spec.cruiseControl.networkCapacity",
		"kafkacluster.status", "kafkacluster.status.blockedBy", "kafkacluster.status.nodes", "kafkacluster.status.nodes.volumes",
		"kafkacluster.status.externalListeners", "kafkacluster.status.externalListeners.brokers", "kafkacluster.status.cruiseControl",
		"kafkacluster.spec.allowedNamespaces",
		"kafkaadjustment", "kafkaadjustment.spec", "kafkacluster.spec.alerts", "kafkacluster.spec.alerts.actions",
		"kafkabackup", "kafkabackup.spec", "kafkabackup.spec.destination.s3", "kafkabackup.spec.destination.volume", "kafkabackup.status",
		"kafkaconnectorset", "kafkaconnectorset.spec", "kafkaconnectorset.spec.connectors", "kafkaconnectorset.status",
		"kafkarestore", "kafkarestore.spec", "kafkarestore.status",
		"kafkatopic", "kafkatopic.spec", "kafkatopic.status",
		"kafkauser", "kafkauser.spec", "kafkauser.spec.acls", "kafkauser.spec.authentication", "kafkauser.spec.authentication.password",
		"kafkauser.spec.consume", "kafkauser.spec.quotas", "kafkauser.spec.rotation", "kafkauser.status",
		"cruisecontroloperation", "cruisecontroloperation.spec", "cruisecontroloperation.spec.concurrency", "cruisecontroloperation.spec.topics", "cruisecontroloperation.spec.volumes",
		"cruisecontroloperation.status", "cruisecontroloperation.status.progress", "cruisecontroloperation.status.proposal", "cruisecontroloperation.status.task",
	} {
		t.Run(path, func(t *testing.T) {
			out, err := kubectl(context.Background(), "", "explain", path)
			if err != nil {
				t.Fatal(err)
			}
			golden.Compare(t, filepath.Join("testdata", "explain", path+".txt"), trailingSpace.ReplaceAllString(out, "\n"))
		})
	}
}

// TestEveryFieldIsExplained holds that no field of ours goes without a description.
func TestEveryFieldIsExplained(t *testing.T) {
	out, err := kubectl(context.Background(), "", "get", "--raw", "/openapi/v3/apis/kafka.koperator.dev/v1beta1")
	if err != nil {
		t.Fatal(err)
	}
	var document struct {
		Components struct {
			Schemas map[string]map[string]any `json:"schemas"`
		} `json:"components"`
	}
	if err := json.Unmarshal([]byte(out), &document); err != nil {
		t.Fatalf("reading the API: %v", err)
	}
	for name, schema := range document.Components.Schemas {
		if kind := name[strings.LastIndex(name, ".")+1:]; slices.Contains([]string{kafkaAdjustment, kafkaBackup, kafkaCluster, kafkaConnectorSet, kafkaRestore, kafkaTopic, kafkaUser, cruiseControlOperation}, strings.ToLower(kind)) {
			checkDescriptions(t, strings.ToLower(kind), schema)
		}
	}
}

func checkDescriptions(t *testing.T, path string, schema map[string]any) {
	t.Helper()
	properties, _ := schema["properties"].(map[string]any)
	for name, value := range properties {
		property, _ := value.(map[string]any)
		if description, _ := property["description"].(string); description == "" && property["allOf"] == nil {
			t.Errorf("%s.%s has no description", path, name)
		}
		checkDescriptions(t, path+"."+name, property)
	}
	if items, ok := schema["items"].(map[string]any); ok {
		checkDescriptions(t, path, items)
	}
}

var trailingSpace = regexp.MustCompile(`[ \t]+\n`)

// To compare 1e99999999 with anything takes a processor for hours (apimachinery v0.37). No rule compares a quantity before it has looked for
// an exponent: whoever may create a KafkaUser could stop the API server.
func TestNoRuleComparesExponents(t *testing.T) {
	for _, crd := range readCRDs(t) {
		text, err := json.Marshal(crd)
		if err != nil {
			t.Fatal(err)
		}
		for _, rule := range regexp.MustCompile(`"rule":"[^"]*quantity\(self\)[^"]*"`).FindAllString(string(text), -1) {
			if !strings.Contains(rule, "matches('[eE][-+0-9]')") {
				t.Errorf("%s: %s", crd.Name, rule)
			}
		}
	}
}
