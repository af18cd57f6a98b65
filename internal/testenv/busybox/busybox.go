// Package busybox gives tests the shell and the tools of a minimal image, such as Alpine.
package busybox

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"koperator.dev/koperator/internal/testenv/assets"
)

// Tools returns a directory with sh and all other commands of busybox, for use as PATH.
func Tools(t testing.TB) string {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("busybox exists only for Linux")
	}
	program := assets.Busybox(t)
	names, err := exec.Command(program, "--list").Output()
	if err != nil {
		t.Fatalf("running %s: %v", program, err)
	}
	dir := t.TempDir()
	for name := range strings.FieldsSeq(string(names)) {
		if err := os.Symlink(program, filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}
