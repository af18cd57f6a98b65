package cel

import (
	"context"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestPolicyForTopics(t *testing.T) {
	waitForPolicy(t)
	const topic = "apiVersion: kafka.koperator.dev/v1beta1\nkind: KafkaTopic\nmetadata: {name: a}\nspec:\n  clusterRef: {name: a}\n  config: "
	for config, isRefused := range map[string]bool{
		`{cleanup.policy: "compact,delete", retention.ms: 1, preallocate: true}`: false,

		`{cleanup.policy: [compact, delete]}`: true,
		`{cleanup.policy: delete,compact}`:    true,
		`{retention: {ms: 1}}`:                true,
	} {
		for _, verb := range []string{"apply", "create"} {
			out, err := kubectl(t.Context(), topic+config, verb, "--dry-run=server", "--filename=-")
			if (err != nil) != isRefused || isRefused && !strings.Contains(out, `"compact,delete"`) {
				t.Errorf("%s %s: %s", verb, config, out)
			}
		}
	}
}

func TestPolicyForConnectors(t *testing.T) {
	waitForPolicy(t)
	for config, want := range map[string]string{
		`{topics: "a,b", tasks.max: 1, database.password: "${secrets:db:password}", aws.secret.access.key: "", use.secret: true}`: "",

		`{topics: [a, b]}`:                "write a list in quotes",
		`{database: {user: a}}`:           "must be a string",
		`{database.password: hunter2}`:    "put the value of database.password into a Secret",
		`{aws.secretAccessKey: 123456}`:   "into a Secret",
		`{client.secret: "${PASSWORD}"}`:  "into a Secret",
		`{basic.auth.user.info: "joe:x"}`: "into a Secret",
	} {
		for _, place := range []string{"config: %s", "connectors: [{name: a, class: a.B, config: %s}]"} {
			set := "apiVersion: kafka.koperator.dev/v1beta1\nkind: KafkaConnectorSet\nmetadata: {name: a}\nspec:\n  clusterRef: {name: a}\n  version: 4.3.1\n  "
			out, err := kubectl(t.Context(), set+strings.Replace(place, "%s", config, 1), "create", "--dry-run=server", "--filename=-")
			if (err != nil) != (want != "") || !strings.Contains(out, want) || strings.Contains(out, "hunter2") {
				t.Errorf("%s: %s", config, out)
			}
		}
	}
}

func TestPolicyForUnits(t *testing.T) {
	waitForPolicy(t)
	for _, at := range []string{"/spec", "/spec/nodeGroups/1", "/spec/nodes/0", "/spec/envoy", "/spec/cruiseControl"} {
		for memory, isRefused := range map[any]bool{"512m": true, int64(4096): true, "512M": false, "1288490188800m": false, int64(0): false} {
			resources := map[string]any{"requests": map[string]any{"memory": memory, "cpu": "1m"}}
			err := change{Create: map[string]any{"resources": resources}}.apply(t, kafkaCluster, at)
			if (err != nil) != isRefused || isRefused && !strings.Contains(err.Error(), "such as 512Mi") {
				t.Errorf("%v in %s: %v", memory, at, err)
			}
		}
	}
}

// What an earlier release has accepted blocks neither other edits nor the status.
func TestStoredMistakesStayWritable(t *testing.T) {
	const spec = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/"
	for _, args := range [][]string{
		{"delete", "validatingadmissionpolicybindings", "--all"},
		{"patch", "crd/kafkausers.kafka.koperator.dev", "--type=json", `--patch=[{"op":"remove","path":"` + spec + `acls/x-kubernetes-validations"}]`},
		{"patch", "crd/kafkaclusters.kafka.koperator.dev", "--type=json", `--patch=[{"op":"remove","path":"` + spec + `nodeGroups/items/properties/volumes/items/properties/size/x-kubernetes-validations"}]`},
	} {
		if _, err := kubectl(t.Context(), "", args...); err != nil {
			t.Fatal(err)
		}
	}
	eventually := func(what string, holds func() bool) {
		if wait.PollUntilContextTimeout(t.Context(), 100*time.Millisecond, 30*time.Second, true, func(context.Context) (bool, error) { return holds(), nil }) != nil {
			t.Errorf("timed out: %s", what)
		}
	}
	cases := []struct {
		kind, field string
		value       any
		edit        map[string]any
	}{
		{kafkaUser, "acls/0/name", "*.salaries", map[string]any{"produce/0": "other"}},
		{kafkaCluster, "nodeGroups/1/volumes/0/size", "10", map[string]any{"nodeGroups/1/volumes/1/size": "1Ti"}},
		{kafkaCluster, "nodeGroups/1/resources/requests/memory", "512m", map[string]any{"nodeGroups/1/resources/limits/memory": "9Gi"}},
		{kafkaTopic, "config/a", []any{"b"}, map[string]any{"config/c": "d"}},
	}
	var stored []*unstructured.Unstructured
	for _, c := range cases {
		obj := readBase(t, c.kind)
		obj.SetName("")
		obj.SetGenerateName("stored-")
		set(t, obj.Object, "/spec", map[string]any{c.field: c.value})
		eventually("storing "+c.field, func() bool { return api.Create(t.Context(), obj) == nil })
		stored = append(stored, obj)
	}
	if err := installCRDs(); err != nil {
		t.Fatal(err)
	}
	for i, c := range cases {
		eventually("refusing "+c.field, func() bool { return change{Create: map[string]any{c.field: c.value}}.apply(t, c.kind, "/spec") != nil })
		set(t, stored[i].Object, "/spec", c.edit)
		if err := api.Update(t.Context(), stored[i]); err != nil {
			t.Errorf("%s blocks an edit: %v", c.field, err)
		}
		if err := api.Status().Patch(t.Context(), stored[i], client.RawPatch(types.MergePatchType, []byte(`{"status":{"conditions":[]}}`))); err != nil {
			t.Errorf("%s blocks the status: %v", c.field, err)
		}
	}
}
