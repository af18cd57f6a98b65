package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestHintsWorkInANewShell(t *testing.T) {
	dir := t.TempDir()
	mockKubectl := "#!/bin/sh\nprintf '%s|' \"$KUBECONFIG\" \"$@\"\n"
	if err := os.WriteFile(filepath.Join(dir, "kubectl"), []byte(mockKubectl), 0o755); err != nil {
		t.Fatal(err)
	}
	paste := func(commands, want string) {
		t.Helper()
		shell := exec.Command("sh", "-c", commands)
		shell.Env = []string{"PATH=/nowhere"}
		if got, err := shell.CombinedOutput(); err != nil || string(got) != want {
			t.Errorf("%s: got %q and %v, want %q", commands, got, err, want)
		}
	}
	t.Setenv("FETCHED_KUBECTL_DIR", dir)
	t.Setenv("KUBECONFIG", "/the demo's/config")
	t.Setenv("CONTEXT", "")
	paste(kubectlHint("get pods"), "/the demo's/config|get|pods|")
	paste(strings.Join(shellSetup(), "\n")+"\nkubectl get pods", "/the demo's/config|get|pods|")
	t.Setenv("CONTEXT", "mine")
	paste(kubectlHint("get pods"), "|--context=mine|get|pods|")
	paste(strings.Join(shellSetup(), "\n"), "|config|use-context|mine|")
}

func TestNextStepsNameThisDemoAndHaveNoComments(t *testing.T) {
	t.Setenv("DEMO_ARGUMENTS", "CLUSTER_NAME=other")
	if got := nextSteps(); !strings.Contains(got, "  make demo-down CLUSTER_NAME=other\n") || strings.Contains(got, " #") {
		t.Errorf("got:\n%s", got)
	}
}
