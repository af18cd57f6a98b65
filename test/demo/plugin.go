package main

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
)

// readWithPlugin shows the last record. It comes late, because the plugin takes a while to compile.
func (d *demo) readWithPlugin(ctx context.Context) error {
	say("building the kubectl plugin")
	if out, err := exec.CommandContext(ctx, "make", "--silent", "--directory", d.root, "kubectl-koperator").CombinedOutput(); err != nil {
		return fmt.Errorf("building the plugin: %w\n%s", err, out)
	}
	args := []string{"consume", topic, "--last", "1", "-n", namespace}
	out, err := exec.CommandContext(ctx, filepath.Join(d.root, "bin", "kubectl-koperator"), args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("reading a record with the plugin: %w\n%s", err, out)
	}
	if !strings.Contains(string(out), " offset=") {
		return fmt.Errorf("the plugin shows no record: %s", out)
	}
	say("bin/kubectl-koperator %s\n    %.160s", strings.Join(args, " "), strings.TrimSpace(string(out)))
	return nil
}
