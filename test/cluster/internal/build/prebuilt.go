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

	"koperator.dev/koperator/test/cluster/internal/debian"
)

const (
	// VersionVariable is the environment variable that chooses the version of Kubernetes.
	VersionVariable = "KUBERNETES_VERSION"
	// newest is the version that is built from source.
	newest = "newest"
	// defaultPrebuilt is the newest version that conda-forge has.
	defaultPrebuilt = "1.34"
)

// prebuilt maps the versions of Kubernetes on conda-forge to the patch releases that the tests use.
var prebuilt = map[string]string{"1.32": "1.32.3", "1.33": "1.33.4", "1.34": "1.34.3"}

// ChooseKubernetes returns the Kubernetes that the environment asks for: by default a prebuilt one if micromamba is installed, and
// otherwise the newest.
func ChooseKubernetes() (Program, error) {
	return kubernetesOf(os.Getenv(VersionVariable), hasPrebuilt())
}

func hasPrebuilt() bool {
	_, err := exec.LookPath("micromamba")
	return err == nil && runtime.GOARCH == "amd64" && debian.Available()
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
		return Program{}, fmt.Errorf("getting Kubernetes %s needs micromamba and apt on amd64: install them, or set %s=%s", version, VersionVariable, newest)
	}
	return Program{
		Name:  "kubernetes-" + release,
		Conda: []string{"kubernetes-server=" + release, "kubernetes-node=" + release, "kubernetes-client=" + release},
		// conda-forge's etcd is too old for watch progress requests, without which the API server rejects some watches.
		Debian: "etcd-server",
		Links:  Kubernetes.Links,
		Usual:  "half a minute",
	}, nil
}

func (p Program) isPrebuilt() bool { return p.Packages == nil }

// download unpacks a program's packages, and keeps only its executables in dir. They need nothing but the C library.
func download(ctx context.Context, p Program, dir string) error {
	root := filepath.Join(dir, "root")
	if err := unpack(ctx, p, root); err != nil {
		return fmt.Errorf("downloading %s (%s=%s builds it instead): %w", p.Name, VersionVariable, newest, err)
	}
	for _, name := range p.Links {
		if err := os.Rename(filepath.Join(root, "usr", "bin", name), filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return os.RemoveAll(root)
}

func unpack(ctx context.Context, p Program, root string) error {
	prefix := filepath.Join(root, "usr")
	if p.Envtest != "" {
		return downloadEnvtest(ctx, p.Envtest, prefix)
	}
	if p.Conda != nil {
		arguments := []string{"create", "--yes", "--quiet", "--no-deps", "--prefix", prefix, "--override-channels", "--channel", "conda-forge"}
		if output, err := exec.CommandContext(ctx, "micromamba", append(arguments, p.Conda...)...).CombinedOutput(); err != nil {
			return fmt.Errorf("running micromamba: %w\n%s", err, output)
		}
	}
	return debian.Unpack(ctx, root, p.Debian)
}
