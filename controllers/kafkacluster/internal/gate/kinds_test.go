package gate

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
	"testing"

	"koperator.dev/koperator/internal/testenv/golden"
)

// A safeguard that a kind no longer passes shows in the diff of the golden file.
func TestKindsAndTheirStages(t *testing.T) {
	kinds := map[string]*Kind{
		"Restart": Restart, "RecoveryRestart": RecoveryRestart, "Stop": Stop, "Removal": Removal, "exemption": exemption, "VoterRemoval": VoterRemoval,
		"DeadVoterRemoval": DeadVoterRemoval, "LostWorker": LostWorker, "DeletedPVC": DeletedPVC, "EmptyStart": EmptyStart,
	}
	stages := declaredWith(t, "beFirst")
	var text strings.Builder
	for _, name := range declaredWith(t, "Restart") {
		kind := kinds[name]
		if kind == nil {
			t.Fatalf("add the kind %s to this test, and to TestGate in package kafkacluster", name)
		}
		fmt.Fprintf(&text, "%s (action: %s, stops Pods: %t)\n", name, kind.action, kind.stopsPods)
		for i, title := range stages {
			verdict := "runs"
			if !kind.runs(stage(i)) {
				verdict = "skipped: " + kind.skips[stage(i)]
			}
			fmt.Fprintf(&text, "  %-13s %s\n", title, verdict)
		}
	}
	golden.Compare(t, "testdata/kinds.txt", text.String())
}

// declaredWith returns all names in the block of kinds.go that declares one of them.
func declaredWith(t *testing.T, name string) []string {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "kinds.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, block := range file.Decls {
		var names []string
		for node := range ast.Preorder(block) {
			if value, isValue := node.(*ast.ValueSpec); isValue {
				names = append(names, value.Names[0].Name)
			}
		}
		if slices.Contains(names, name) {
			return names
		}
	}
	t.Fatalf("kinds.go does not declare %s", name)
	return nil
}
