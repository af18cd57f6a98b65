package envoy

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"koperator.dev/koperator/test/cluster/internal/debian"
	"koperator.dev/koperator/test/cluster/internal/image"
)

const (
	// Image is the name of the image.
	Image = "localhost/envoy:" + Version
	// inImage is where the official image has the program.
	inImage = "/usr/local/bin/envoy"
	// user is the one of the official distroless image.
	user = "65532:65532"
)

// Tar returns the path of the image's tar in the cache.
//
// The image has the layout of the official distroless one as far as Koperator needs it: the program, and Debian's C library.
// No shell, no certificate authorities.
func Tar(ctx context.Context, program string, cache image.Cache) (string, error) {
	content, err := os.ReadFile(program)
	if err != nil {
		return "", err
	}
	key := image.Key("envoy image 2", Image, debian.Release, string(content))
	return cache.File(ctx, "envoy-"+Version, key, func(ctx context.Context, file string) error {
		libc := filepath.Join(filepath.Dir(file), "libc")
		if err := debian.Unpack(ctx, libc, "libc6"); err != nil {
			return err
		}
		return writeImage(program, libc, file)
	})
}

func writeImage(program, libc, file string) error {
	layer := image.NewLayer()
	if err := errors.Join(layer.Tree("/", libc), layer.HostFile(inImage, 0o755, program)); err != nil {
		return err
	}
	layer.Remove(regexp.MustCompile(`^usr/share|/gconv`).MatchString)
	layer.Symlink("lib", "usr/lib")
	layer.Symlink("lib64", "usr/lib64")
	layer.File("etc/passwd", 0o644, []byte("root:x:0:0:root:/root:/sbin/nologin\nnonroot:x:65532:65532:nonroot:/home/nonroot:/sbin/nologin\n"))
	layer.Dir("etc/envoy", 0o755, image.Root)
	layer.Dir("tmp", 0o1777, image.Root)
	layerFile := filepath.Join(filepath.Dir(file), "layer.tar")
	if err := layer.WriteFile(layerFile); err != nil {
		return err
	}
	return image.Image{Name: Image, Layers: []string{layerFile}, Config: config()}.WriteFile(file)
}

func config() v1.Config {
	return v1.Config{
		User:       user,
		Entrypoint: []string{inImage},
		Cmd:        []string{"-c", "/etc/envoy/envoy.yaml"},
		WorkingDir: "/",
		Labels: map[string]string{
			"org.opencontainers.image.title":       "Envoy " + Version + " for tests of Koperator",
			"org.opencontainers.image.description": "Made by Koperator's test/cluster from a published wheel. Not the official image, not for production.",
			"org.opencontainers.image.version":     Version,
			"dev.koperator.test-image":             "true",
		},
	}
}
