package main

import (
	"archive/tar"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// mockMaven is a repository whose agent has this content.
func mockMaven(t *testing.T, jar string) agent {
	routes := http.NewServeMux()
	routes.HandleFunc("/io/prometheus/jmx/jmx_prometheus_javaagent/"+agentVersion+"/"+agentJar, func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, jar)
	})
	server := httptest.NewServer(routes)
	t.Cleanup(server.Close)
	return agent{repository: server.URL, sha256: fmt.Sprintf("%x", sha256.Sum256([]byte(jar)))}
}

// defaultExporters are the values of exporterVariable, by the name of the Deployment.
func defaultExporters[T any](deployments []T) map[string]string {
	found := map[string]string{}
	for _, deployment := range deployments {
		container := field[[]any](deployment, "spec.template.spec.containers")[0]
		for _, variable := range field[[]any](container, "env") {
			if field[string](variable, "name") == exporterVariable {
				found[field[string](container, "name")] = field[string](variable, "value")
			}
		}
	}
	return found
}

func TestPushedExporterIsTheDefault(t *testing.T) {
	server := httptest.NewServer(newRegistry())
	defer server.Close()
	r := tiny(t)
	r.registry = server.Listener.Addr().String() + "/team"
	must(t, r.run("images"))
	must(t, r.run("push"))

	installed := defaultExporters(ofKind(parsed(t, read(t, r.out, "install.yaml")), "Deployment"))
	pinned := installed["broker-manager"]
	csv := parsed(t, read(t, r.out, "bundle/manifests/koperator.v1.2.3.clusterserviceversion.yaml"))[0]
	for source, got := range map[string]map[string]string{
		"install.yaml": installed,
		"the chart":    defaultExporters(ofKind(parsed(t, read(t, r.out, "chart/files/default.yaml")), "Deployment")),
		"the bundle":   defaultExporters(field[[]any](csv, "spec.install.spec.deployments")),
	} {
		if got["broker-manager"] != pinned || got["cruisecontrol-manager"] != pinned {
			t.Errorf("%s has %v, want %s", source, got, pinned)
		}
	}
	if related := fmt.Sprint(field[[]any](csv, "spec.relatedImages")); !strings.Contains(related, pinned) {
		t.Errorf("a mirror of the bundle would get only %s", related)
	}
	digest, err := name.NewDigest(pinned)
	must(t, err)
	for _, architecture := range []string{"amd64", "arm64"} {
		image, err := remote.Image(digest, remote.WithPlatform(v1.Platform{OS: "linux", Architecture: architecture}))
		must(t, err)
		if shell, jar := entrypoint(t, image), fileOf(t, image, "opt/jmx-exporter/"+agentJar); shell != "linux/"+architecture+"/"+exporterImage || jar != "a jar" {
			t.Errorf("the image for %s has %q and %q", architecture, shell, jar)
		}
	}
}

func fileOf(t *testing.T, image v1.Image, path string) string {
	root := mutate.Extract(image)
	defer root.Close()
	for archive := tar.NewReader(root); ; {
		header, err := archive.Next()
		must(t, err)
		if header.Name == path {
			content, err := io.ReadAll(archive)
			must(t, err)
			return string(content)
		}
	}
}

func TestAgentMustMatchItsChecksum(t *testing.T) {
	right, wrong := mockMaven(t, "a jar"), mockMaven(t, "another jar")
	right.cache = t.TempDir()
	wrong.sha256, wrong.cache = right.sha256, right.cache
	must(t, files{agentJar: []byte("half a j")}.write(right.cache))
	if _, err := wrong.jar(); err == nil || !strings.Contains(err.Error(), "checksum") {
		t.Errorf("got %v", err)
	}
	for _, source := range []agent{right, wrong} { // the second one finds it in the cache
		if jar, err := source.jar(); err != nil || string(jar) != "a jar" {
			t.Errorf("got %q, %v", jar, err)
		}
	}
}

// The script is that of broker-manager's golden Pod.
func TestShellRunsTheInitContainer(t *testing.T) {
	root := t.TempDir()
	shell := filepath.Join(root, "sh")
	if output, err := exec.Command("go", "build", "-buildvcs=false", "-o", shell, "./sh").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	pod := parsed(t, read(t, "../../controllers/internal/desired/testdata/metrics/0-pod.yaml"))[0]
	var args []string
	for _, word := range field[[]any](field[[]any](pod, "spec.initContainers")[0], "command")[1:] {
		args = append(args, strings.ReplaceAll(word.(string), "/opt/", root+"/opt/"))
	}
	run := func() (string, error) {
		command := exec.Command(shell, args...)
		command.Env = []string{"PATH=" + root}
		output, err := command.CombinedOutput()
		return string(output), err
	}
	if output, err := run(); err == nil || !strings.Contains(output, "exactly one file of this image must match") {
		t.Errorf("without a jar: %v, %s", err, output)
	}
	must(t, files{"opt/jmx-exporter/" + agentJar: []byte("a jar")}.write(root))
	if output, err := run(); err == nil || !strings.Contains(output, "agent.jar") {
		t.Errorf("without the volume: %v, %s", err, output)
	}
	must(t, os.MkdirAll(filepath.Join(root, "opt/koperator/jmx-exporter"), 0o755))
	for range 2 { // an init container can run again
		if output, err := run(); err != nil || string(read(t, root, "opt/koperator/jmx-exporter/agent.jar")) != "a jar" {
			t.Errorf("%v: %s", err, output)
		}
	}
}
