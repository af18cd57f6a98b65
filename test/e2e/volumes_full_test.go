//go:build e2e && full

package e2e

import (
	"context"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// onVolume runs a script in the root of a volume, and returns its output. It does so on the worker node, which needs no running Pod.
func (c *testCluster) onVolume(t *testing.T, pvc, script, stdin string) string {
	t.Helper()
	command := c.commandOnVolume(t, pvc, script)
	cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
	cmd.Stdin, cmd.Stderr = strings.NewReader(stdin), t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("running %q on %s: %v", script, pvc, err)
	}
	return string(out)
}

func (c *testCluster) commandOnVolume(t *testing.T, pvc, script string) []string {
	t.Helper()
	pv := mustKubectl(t, "get", "pvc", pvc, "-n", c.namespace, "-o=jsonpath={.spec.volumeName}")
	worker, path, _ := strings.Cut(mustKubectl(t, "get", "pv", pv, "-o=jsonpath={.spec.nodeAffinity..values[0]} {.spec.local.path}"), " ")
	return slices.Concat(settings.clusterTool, []string{"node-run", worker, "--", "sh", "-ec", `cd "$0"; ` + script, path})
}

// stopAll stops the cluster, and waits until its volumes are unused.
func (c *testCluster) stopAll(t *testing.T) {
	t.Helper()
	c.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = true })
	waitFor(t, patience, "the cluster to stop", func(context.Context) (string, bool) { return "Pods are left", len(c.podList(t)) == 0 })
}

func (c *testCluster) resume(t *testing.T) {
	t.Helper()
	c.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = false })
}
