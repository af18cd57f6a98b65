// Package assets finds the executables that tests run. The first use on a machine fetches them into the user's cache.
package assets

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
)

// Kubernetes returns the directory with kube-apiserver, etcd and kubectl.
var Kubernetes = sync.OnceValues(func() (string, error) { return find("KUBEBUILDER_ASSETS", "kubernetes") })

var envoy = sync.OnceValues(func() (string, error) { return find("ENVOY_BIN", "envoy") })

// Envoy returns the path of Envoy.
func Envoy(t testing.TB) string {
	t.Helper()
	path, err := envoy()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// Kubectl returns the API server's kubectl, or else the name to look up on the PATH.
func Kubectl() string {
	if dir, err := Kubernetes(); err == nil {
		if path, err := exec.LookPath(filepath.Join(dir, "kubectl")); err == nil {
			return path
		}
	}
	return "kubectl"
}

// Tests may change HOME or PATH before they ask for an asset.
var environment = os.Environ()

func find(variable, asset string) (string, error) {
	if path := os.Getenv(variable); path != "" {
		return path, nil
	}
	_, file, _, _ := runtime.Caller(0)
	cmd := exec.Command("go", "run", "./assets", asset)
	cmd.Dir = filepath.Join(filepath.Dir(file), "..", "..", "..", "test", "cluster")
	cmd.Env, cmd.Stderr = environment, os.Stderr
	path, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("fetching %s (see `make doctor`, or set %s to use your own): %w", asset, variable, err)
	}
	return strings.TrimSpace(string(path)), nil
}
