//go:build e2e && full

package e2e

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// manualPage runs the commands of a page in docs, so that a procedure is tested as users read it.
type manualPage struct {
	file string
	// dir is the working directory, and namespace replaces the manual's "kafka".
	dir, namespace string
}

var shellBlock = regexp.MustCompile("(?ms)^( *)```sh(\n.*?)^ *```")

// block returns the one shell block that contains a text.
func (p manualPage) block(t *testing.T, containing string) string {
	t.Helper()
	var scripts []string
	for _, block := range shellBlock.FindAllStringSubmatch(fileText(t, settings.root, "docs", p.file), -1) {
		if indent, script := block[1], block[2]; strings.Contains(script, containing) {
			scripts = append(scripts, strings.NewReplacer("\n"+indent, "\n", "-n kafka", "-n "+p.namespace, "NS=kafka", "NS="+p.namespace).Replace(script))
		}
	}
	if len(scripts) != 1 {
		t.Fatalf("%s has %d shell blocks with %q, want one", p.file, len(scripts), containing)
	}
	return scripts[0]
}

// follow runs the shell blocks that contain some texts, in one shell.
func (p manualPage) follow(t *testing.T, containing ...string) {
	t.Helper()
	script := ""
	for _, text := range containing {
		script += p.block(t, text)
	}
	p.run(t, script)
}

func (p manualPage) run(t *testing.T, script string) {
	t.Helper()
	t.Log(script)
	cmd := exec.CommandContext(t.Context(), "bash", "-euo", "pipefail", "-c", script)
	cmd.Dir, cmd.Env = p.dir, append(os.Environ(), "PATH="+filepath.Join(settings.root, "bin")+":"+os.Getenv("PATH"))
	cmd.Stdout = t.Output()
	cmd.Stderr = cmd.Stdout
	if err := cmd.Run(); err != nil {
		t.Fatalf("following %s: %v", p.file, err)
	}
}

// write puts a file into the working directory.
func (p manualPage) write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(p.dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func fileText(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// smallJVM is the field jvm of smallNode, for a manifest.
func smallJVM(t *testing.T) string {
	t.Helper()
	text, err := json.Marshal(smallNode().JVM)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
