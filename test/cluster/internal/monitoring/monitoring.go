// Package monitoring builds test images of Prometheus and Alertmanager from Debian's packages, and one of the JMX exporter from Maven's.
package monitoring

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"koperator.dev/koperator/test/cluster/internal/debian"
	"koperator.dev/koperator/test/cluster/internal/image"
	"koperator.dev/koperator/test/cluster/internal/kafkaimage"
	"koperator.dev/koperator/test/cluster/internal/progress"
)

// Image is some files of one package, on top of the minimal Debian.
type Image struct {
	Name string
	// Shell is a static executable. If set, the image has it as /bin/sh instead of Debian, like that of a release.
	Shell string

	source string
	// fetch unpacks the source into a new folder.
	fetch func(ctx context.Context, source, dir string) error
	// paths are the files and folders of the source that the image gets.
	paths      []string
	entrypoint string
}

const exporterFolder = "/opt/jmx-exporter"

// Images are all of them.
var Images = []Image{
	packaged("prometheus", "prometheus"),
	packaged("alertmanager", "prometheus-alertmanager"),
	{Name: "jmx-exporter", source: "io.prometheus.jmx:jmx_prometheus_javaagent:1.0.1", fetch: fromMaven, paths: []string{exporterFolder}, entrypoint: "/bin/sh"},
}

func packaged(name, source string) Image {
	program := "/usr/bin/" + source
	return Image{Name: name, source: source + "/" + debian.Release, fetch: fromDebian, paths: []string{program, "/usr/share/prometheus"}, entrypoint: program}
}

func fromDebian(ctx context.Context, source, dir string) error {
	return debian.Unpack(ctx, dir, source)
}

func fromMaven(ctx context.Context, source, dir string) error {
	folder := filepath.Join(dir, exporterFolder)
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	return kafkaimage.Download(ctx, source, folder)
}

// Reference is the image's full name.
func (i Image) Reference() string { return "localhost/" + i.Name + ":test" }

// Tar returns the path of the image's tar in the cache.
func (i Image) Tar(ctx context.Context, cache image.Cache, reporter *progress.Reporter) (string, error) {
	base, err := i.base(ctx, cache, reporter)
	if err != nil {
		return "", fmt.Errorf("making the base: %w", err)
	}
	layer, err := i.layer(ctx, cache)
	if err != nil {
		return "", err
	}
	key := image.Key("monitoring 1", i.Reference(), i.entrypoint, filepath.Base(base), filepath.Base(layer))
	return cache.File(ctx, i.Name, key, func(_ context.Context, file string) error {
		config := v1.Config{User: "65534:65534", Env: []string{"PATH=/usr/bin:/bin"}, Entrypoint: []string{i.entrypoint}}
		return image.Image{Name: i.Reference(), Layers: []string{base, layer}, Config: config}.WriteFile(file)
	})
}

func (i Image) base(ctx context.Context, cache image.Cache, reporter *progress.Reporter) (string, error) {
	if i.Shell == "" {
		return kafkaimage.Base(ctx, cache, reporter)
	}
	shell, err := os.ReadFile(i.Shell)
	if err != nil {
		return "", err
	}
	return cache.File(ctx, "layer-shell", image.Key(string(shell)), func(_ context.Context, file string) error {
		layer := image.NewLayer()
		layer.File("/bin/sh", 0o755, shell)
		return layer.WriteFile(file)
	})
}

func (i Image) layer(ctx context.Context, cache image.Cache) (string, error) {
	return cache.File(ctx, "layer-"+i.Name, image.Key(i.source, fmt.Sprint(i.paths)), func(ctx context.Context, file string) error {
		root := filepath.Join(filepath.Dir(file), "root")
		if err := i.fetch(ctx, i.source, root); err != nil {
			return err
		}
		layer := image.NewLayer()
		for _, path := range i.paths {
			if err := layer.Tree(path, filepath.Join(root, path)); err != nil {
				return err
			}
		}
		return layer.WriteFile(file)
	})
}

// Promtool returns the path of promtool: this machine's, or else Debian's in the cache.
func Promtool(ctx context.Context, cache image.Cache) (string, error) {
	const name = "promtool"
	if installed, err := exec.LookPath(name); err == nil {
		return installed, nil
	}
	return cache.File(ctx, name, image.Key(debian.Release), func(ctx context.Context, file string) error {
		root := filepath.Join(filepath.Dir(file), "root")
		if err := debian.Unpack(ctx, root, name); err != nil {
			return err
		}
		return os.Rename(filepath.Join(root, "usr", "bin", name), file)
	})
}
