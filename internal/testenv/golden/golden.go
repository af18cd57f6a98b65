// Package golden compares what is rendered with files in testdata. `make update-golden` writes them again.
package golden

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/diff"
)

var update = flag.Bool("update", false, "write the golden files again")

// Updating tells whether the golden files are written instead of compared.
func Updating() bool { return *update }

// Compare compares got with the golden file.
func Compare(t testing.TB, file, got string) {
	t.Helper()
	if *update {
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatalf("reading golden file (`make update-golden` writes it): %v", err)
	}
	if got != string(want) {
		t.Errorf("%s has changed; if it should, run `make update-golden` and review the difference (-want +got):\n%s",
			file, diff.Diff(strings.Split(string(want), "\n"), strings.Split(got, "\n")))
	}
}
