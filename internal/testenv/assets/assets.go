// Package assets finds the executables that tests run. It fetches nothing: `make assets` does, and links them in bin/assets.
package assets

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
)

// SkipIfShort skips a test that needs more than Go and a shell, or takes long.
func SkipIfShort(t testing.TB, need string) {
	t.Helper()
	if testing.Short() {
		t.Skip("-short leaves out the tests that need " + need)
	}
}

// Kubernetes returns the directory with kube-apiserver, etcd and kubectl.
func Kubernetes() (string, error) { return find("KUBEBUILDER_ASSETS", "kubernetes") }

// Envoy returns the path of Envoy.
func Envoy(t testing.TB) string {
	t.Helper()
	return need(t, "ENVOY_BIN", "envoy")
}

// Busybox returns the path of BusyBox.
func Busybox(t testing.TB) string {
	t.Helper()
	return need(t, "BUSYBOX_BIN", "busybox")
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

func need(t testing.TB, variable, asset string) string {
	t.Helper()
	SkipIfShort(t, asset)
	path, err := find(variable, asset)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func find(variable, asset string) (string, error) {
	if path := os.Getenv(variable); path != "" {
		return path, nil
	}
	_, file, _, _ := runtime.Caller(0)
	path, err := filepath.EvalSymlinks(filepath.Join(filepath.Dir(file), "..", "..", "..", "bin", "assets", asset))
	if err != nil {
		return "", fmt.Errorf("this test needs %s: fetch it with `make assets`, set %s to your own, or skip the test with -short", asset, variable)
	}
	return path, nil
}
