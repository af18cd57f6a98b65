package build

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"koperator.dev/koperator/test/cluster/internal/progress"
)

const setupEnvtest = "sigs.k8s.io/controller-runtime/tools/setup-envtest@v0.25.3"

// APIServer returns a directory with kube-apiserver, etcd and kubectl. It prefers the local cluster's, if that is prebuilt or in the
// cache, and then envtest's release. Building from source is the last resort.
func APIServer(ctx context.Context, reporter *progress.Reporter) (string, error) {
	b, err := New(reporter)
	if err != nil {
		return "", err
	}
	version := os.Getenv(VersionVariable)
	if hasPrebuilt() || version == newest || version == "" && b.has(Kubernetes) {
		kubernetes, err := ChooseKubernetes()
		if err != nil {
			return "", err
		}
		return b.Build(ctx, kubernetes)
	}
	minor := cmp.Or(version, defaultPrebuilt)
	dir, err := b.Build(ctx, Program{Name: "envtest-" + minor, Envtest: minor + ".x", Links: []string{"etcd", "kube-apiserver", "kubectl"}, Usual: "half a minute"})
	if err == nil || version != "" {
		return dir, err
	}
	reporter.Say("%v\nBuilding Kubernetes instead.", err)
	return b.Build(ctx, Kubernetes)
}

// downloadEnvtest leaves the executables of a release in prefix/bin.
func downloadEnvtest(ctx context.Context, version, prefix string) error {
	cmd := exec.CommandContext(ctx, "go", "run", setupEnvtest, "use", version, "--bin-dir", prefix, "--print", "path")
	output, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("running setup-envtest: %w", withStderr(err))
	}
	dir := strings.TrimSpace(string(output))
	// setup-envtest makes the directory read-only.
	if err := os.Chmod(dir, 0o755); err != nil {
		return err
	}
	return os.Rename(dir, filepath.Join(prefix, "bin"))
}
