package build

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

const (
	// VersionVariable is the environment variable that chooses the version of Kubernetes.
	VersionVariable = "KUBERNETES_VERSION"
	// newest is the version that is built from source.
	newest = "newest"
	// defaultPrebuilt is the newest version that conda-forge has.
	defaultPrebuilt = "1.34"
	etcdPackage     = "etcd=3.4.16"
)

// prebuilt maps the versions of Kubernetes on conda-forge to the patch releases that the tests use.
var prebuilt = map[string]string{"1.32": "1.32.3", "1.33": "1.33.4", "1.34": "1.34.3"}

// ChooseKubernetes returns the Kubernetes that the environment asks for: by default a prebuilt one if micromamba is installed, and
// otherwise the newest.
func ChooseKubernetes() (Program, error) {
	_, err := exec.LookPath("micromamba")
	return kubernetesOf(os.Getenv(VersionVariable), err == nil && runtime.GOARCH == "amd64")
}

func kubernetesOf(version string, hasConda bool) (Program, error) {
	if version == newest || version == "" && !hasConda {
		return Kubernetes, nil
	}
	if version == "" {
		version = defaultPrebuilt
	}
	release, known := prebuilt[version]
	if !known {
		return Program{}, fmt.Errorf("%s is %q: use %s or %s", VersionVariable, version, strings.Join(slices.Sorted(maps.Keys(prebuilt)), ", "), newest)
	}
	if !hasConda {
		return Program{}, fmt.Errorf("getting Kubernetes %s needs micromamba on amd64: install it, or set %s=%s", version, VersionVariable, newest)
	}
	return Program{
		Name:  "kubernetes-" + release,
		Conda: []string{"kubernetes-server=" + release, "kubernetes-node=" + release, "kubernetes-client=" + release, etcdPackage},
		Links: Kubernetes.Links,
		Usual: "half a minute",
	}, nil
}

// download installs a program's packages from conda-forge, and keeps only its executables in dir. They need no library of the environment.
func download(ctx context.Context, p Program, dir string) error {
	prefix := filepath.Join(dir, "environment")
	arguments := []string{"create", "--yes", "--quiet", "--prefix", prefix, "--override-channels", "--channel", "conda-forge"}
	if output, err := exec.CommandContext(ctx, "micromamba", append(arguments, p.Conda...)...).CombinedOutput(); err != nil {
		return fmt.Errorf("downloading %s (%s=%s builds Kubernetes instead): %w\n%s", p.Name, VersionVariable, newest, err, output)
	}
	for _, name := range p.Links {
		if err := os.Rename(filepath.Join(prefix, "bin", name), filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return os.RemoveAll(prefix)
}
