package cel

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	celgo "github.com/google/cel-go/cel"
	lua "github.com/yuin/gopher-lua"
	"sigs.k8s.io/yaml"
)

// TestTutorials runs the quick start's commands that apply and patch manifests, in the order in which a reader does.
func TestTutorials(t *testing.T) {
	ctx := context.Background()
	if _, err := kubectl(ctx, "", "apply", "-f", "../../config/namespaces/kafka/namespace.yaml"); err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = kubectl(ctx, "", "delete", "-n", "kafka", "kc,kt,ku,pod", "--all", "--wait=false") }()
	const page = "../../docs/quick-start.md"
	_, text, found := strings.Cut(string(readFile(t, page)), "## Start Kafka")
	if !found {
		t.Fatalf("%s does not start Kafka", page)
	}
	commands := regexp.MustCompile(`(?m)^kubectl (.*) <<EOF\n((?s).*?)^EOF$`).FindAllStringSubmatch(text, -1)
	if len(commands) != strings.Count(text, "kubectl apply")+strings.Count(text, "kubectl patch") {
		t.Errorf("%s: this test only finds manifests between <<EOF and EOF", page)
	}
	for _, command := range commands {
		if out, err := kubectl(ctx, command[2], append(strings.Fields(command[1]), "--warnings-as-errors")...); err != nil || strings.Contains(out, "no change") {
			t.Fatalf("%s: %v\n%s", page, err, out)
		}
	}
}

// TestHealthChecks runs the checks of docs/install.md#flux-and-argo-cd with the interpreters that Argo CD and Flux use.
func TestHealthChecks(t *testing.T) {
	const ready, notReady = `conditions: [{type: Ready, status: "True"}]`, `conditions: [{type: Ready, status: "False"}]`
	type example struct{ kind, status, argo, flux string }
	examples := []example{
		{"KafkaCluster", `conditions: [{type: SpecAccepted, status: "False"}, {type: Ready, status: "False"}]`, "Degraded", "failed"},
		{"KafkaAdjustment", "phase: Proposed, " + notReady, "Suspended", ""},
		{"KafkaAdjustment", "phase: Refused, " + notReady, "Degraded", "failed"},
		{"KafkaAdjustment", "phase: Withdrawn, " + notReady, "Healthy", "current"},
		{"CruiseControlOperation", "phase: Executing, summary: {message: moving}", "Progressing", ""},
		{"CruiseControlOperation", `phase: Executing, conditions: [{type: Stalled, status: "True"}]`, "Progressing", ""},
		{"CruiseControlOperation", "phase: AwaitingApproval", "Suspended", ""},
		{"CruiseControlOperation", "phase: Succeeded", "Healthy", "current"},
		{"CruiseControlOperation", "phase: ProposalOnly", "Healthy", "current"},
		{"CruiseControlOperation", "phase: Cancelled", "Healthy", "current"},
		{"CruiseControlOperation", "phase: Failed", "Degraded", "failed"},
		{"KafkaRestore", "phase: Restoring, conditions: [{type: Ready, status: Unknown}]", "Progressing", ""},
		{"KafkaRestore", "phase: Planning, " + notReady, "Degraded", ""},
		{"KafkaRestore", "phase: Succeeded, " + ready, "Healthy", "current"},
		{"KafkaRestore", "phase: Skipped, " + ready, "Healthy", "current"},
		{"KafkaRestore", "phase: Failed, " + notReady, "Degraded", "failed"},
	}
	for _, crd := range readCRDs(t) {
		if kind := crd.Spec.Names.Kind; kind != "CruiseControlOperation" && kind != "KafkaRestore" {
			examples = append(examples, example{kind, "phase: InEffect, " + ready, "Healthy", "current"}, example{kind, "phase: InEffect, " + notReady, "Progressing", ""})
		}
	}
	for _, e := range examples {
		obj := decoded[map[string]any](t, fmt.Sprintf("{kind: %s, metadata: {generation: 2}, status: {observedGeneration: 2, %s}}", e.kind, e.status))
		if argo, flux := argoHealth(t, obj), fluxHealth(t, obj); argo != e.argo || flux != e.flux {
			t.Errorf("%+v: Argo CD says %q, and Flux %q", e, argo, flux)
		}
		obj["metadata"] = map[string]any{"generation": 3}
		edited := argoHealth(t, obj)
		delete(obj, "status")
		if created := argoHealth(t, obj); edited != "Progressing" || created != "Progressing" {
			t.Errorf("%+v is %s after an edit, and %s without a status", e, edited, created)
		}
	}
}

func decoded[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func healthCheckOf(t *testing.T, tool string) string {
	_, section, _ := strings.Cut(string(readFile(t, "../../docs/install.md")), "### "+tool)
	return strings.TrimPrefix(strings.Split(section, "```")[1], "yaml")
}

func argoHealth(t *testing.T, obj map[string]any) string {
	type nested = map[string]map[string]string
	checks := decoded[nested](t, decoded[nested](t, healthCheckOf(t, "Argo CD"))["data"]["resource.customizations"])
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer state.Close()
	lua.OpenBase(state)
	state.SetGlobal("obj", luaValue(state, obj))
	if err := state.DoString(checks["kafka.koperator.dev/*"]["health.lua"]); err != nil {
		t.Fatal(err)
	}
	return state.GetField(state.Get(-1), "status").String()
}

func luaValue(state *lua.LState, value any) lua.LValue {
	table := state.NewTable()
	switch value := value.(type) {
	case map[string]any:
		for key, entry := range value {
			table.RawSetString(key, luaValue(state, entry))
		}
	case []any:
		for _, entry := range value {
			table.Append(luaValue(state, entry))
		}
	default:
		return lua.LString(fmt.Sprint(value))
	}
	return table
}

// fluxHealth names the first expression that is true. Without one, Flux waits.
func fluxHealth(t *testing.T, obj map[string]any) string {
	kustomization := decoded[struct {
		Spec struct{ HealthCheckExprs []map[string]string }
	}](t, healthCheckOf(t, "Flux"))
	for _, check := range kustomization.Spec.HealthCheckExprs {
		for _, name := range []string{"failed", "current"} {
			if check["kind"] == obj["kind"] && check[name] != "" && holds(t, check[name], obj) {
				return name
			}
		}
	}
	return ""
}

func holds(t *testing.T, expression string, obj map[string]any) bool {
	env, err := celgo.NewEnv()
	if err != nil {
		t.Fatal(err)
	}
	parsed, issues := env.Parse(expression)
	if issues.Err() != nil {
		t.Fatal(issues)
	}
	program, err := env.Program(parsed)
	if err != nil {
		t.Fatal(err)
	}
	result, _, err := program.Eval(obj)
	if err != nil {
		t.Fatal(err)
	}
	return result.Value() == true
}

func TestToolsPassPodSecurity(t *testing.T) {
	if _, err := kubectl(t.Context(), "", "apply", "-f", "../../config/namespaces/kafka/namespace.yaml"); err != nil {
		t.Fatal(err)
	}
	documented := regexp.MustCompile(`(?m)^securityContext:\n(  .*\n)+`).FindString(string(readFile(t, "../../docs/clients.md")))
	create := func(settings string) error {
		pod := "apiVersion: v1\nkind: Pod\nmetadata: {name: tool}\nspec:\n  containers:\n  - name: tool\n    image: tool" + strings.ReplaceAll("\n"+settings, "\n", "\n    ")
		_, err := kubectl(t.Context(), pod, "create", "-n", "kafka", "--dry-run=server", "-f", "-")
		return err
	}
	if with, without := create(documented), create(""); with != nil || without == nil {
		t.Errorf("with the security context: %v; without it: %v", with, without)
	}
}

func TestProceduresThatStopKafkaSuspendTheSync(t *testing.T) {
	pages, err := filepath.Glob("../../docs/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("there are no pages: %v", err)
	}
	stops := regexp.MustCompile(`"stopped": true|(?m)^ *(\$ )?kubectl koperator recover-quorum `)
	for _, page := range pages {
		if text := string(readFile(t, page)); stops.MatchString(text) && !strings.Contains(text, "install.md#suspending-the-sync") {
			t.Errorf("%s stops Kafka, but does not say to suspend Argo CD or Flux", page)
		}
	}
}
