package cel

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// TestUniqueNames lists every short name and category. No CRD may be in the category kafka: kubectl delete kafka --all, meant for
// Strimzi, would delete its resources.
func TestUniqueNames(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../config")); err != nil {
		t.Fatal(err)
	}
	for components, want := range map[string]string{
		"":                        "cco koperator; ka koperator; kopb koperator; kc kopc koperator; kopcs koperator; kopr koperator; kt kopt koperator; ku kopu koperator",
		"components/unique-names": "cco koperator; ka koperator; kopb koperator; kopc koperator; kopcs koperator; kopr koperator; kopt koperator; kopu koperator",
	} {
		if err := os.WriteFile(filepath.Join(dir, "kustomization.yaml"), fmt.Appendf(nil, "resources: [crd]\ncomponents: [%s]\n", components), 0o600); err != nil {
			t.Fatal(err)
		}
		manifests, err := kubectl(t.Context(), "", "kustomize", dir)
		if err != nil {
			t.Fatal(err)
		}
		var found []string
		for manifest := range strings.SplitSeq(manifests, "\n---\n") {
			var crd struct {
				Spec struct {
					Names *struct{ ShortNames, Categories []string }
				}
			}
			if err := yaml.Unmarshal([]byte(manifest), &crd); err != nil {
				t.Fatal(err)
			}
			if names := crd.Spec.Names; names != nil {
				found = append(found, strings.Join(append(names.ShortNames, names.Categories...), " "))
			}
		}
		if got := strings.Join(found, "; "); got != want {
			t.Errorf("with components [%s]: got %s, want %s", components, got, want)
		}
	}
}
