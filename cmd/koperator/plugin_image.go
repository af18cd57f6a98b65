package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"runtime"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"github.com/spf13/cobra"
)

type pluginImage struct {
	output, architecture string
	layer                v1.Layer
}

func pluginImageCommand() *cobra.Command {
	p := &pluginImage{}
	command := &cobra.Command{
		Use:   "plugin-image IMAGE PATH...",
		Short: "Build an image for spec.plugins from local jars, and push it",
		Long: `Build an image for spec.plugins from local jars, and push it.

Each PATH is a jar, or a directory, .zip or .tar.gz that is searched for jars. The command needs
no container engine, and uses the registry credentials of Docker or Podman. It prints the
image's name for spec.plugins. The same jars always give the same digest.`,
		Example: `  kubectl koperator plugin-image registry.example.com/kafka/opa:1 opa-authorizer.jar
  kubectl koperator plugin-image localhost/tiered-storage:1 core/ s3/ --output image.tar`,
		Args: cobra.MinimumNArgs(2),
		RunE: func(command *cobra.Command, args []string) error {
			reference, err := p.run(command.Context(), args[0], args[1:])
			if err == nil {
				fmt.Fprintln(command.OutOrStdout(), reference)
			}
			return err
		},
	}
	command.Flags().StringVarP(&p.output, "output", "o", "", "Write the image to this tar file instead of pushing it")
	command.Flags().StringVar(&p.architecture, "arch", runtime.GOARCH, "CPU architecture of the image in the tar file. A pushed image has all")
	return command
}

func (p *pluginImage) run(ctx context.Context, image string, paths []string) (reference string, err error) {
	tag, err := name.NewTag(image, name.StrictValidation) // without defaults, so that private jars never go to Docker Hub by mistake
	if err != nil {
		return "", fmt.Errorf("%s must name an image with a registry and a tag, such as registry.example.com/kafka/plugin:1: %w", image, err)
	}
	archive, err := archiveJars(paths)
	if err != nil {
		return "", err
	}
	p.layer, err = tarball.LayerFromOpener(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(archive)), nil }, tarball.WithCompressedCaching)
	if err != nil {
		return "", err
	}
	if p.output == "" {
		return p.push(ctx, tag)
	}
	built, err := p.imageFor(p.architecture)
	if err != nil {
		return "", err
	}
	return image, tarball.WriteToFile(p.output, tag, built)
}

func (p *pluginImage) imageFor(architecture string) (v1.Image, error) {
	image, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{
		OS: "linux", Architecture: architecture, Config: v1.Config{User: "65532:65532"}, RootFS: v1.RootFS{Type: "layers"},
	})
	if err != nil {
		return nil, err
	}
	return mutate.AppendLayers(image, p.layer)
}

// push lists the same layer for each architecture, because a container runtime wants an image for its own.
func (p *pluginImage) push(ctx context.Context, tag name.Tag) (reference string, err error) {
	index := mutate.IndexMediaType(empty.Index, types.DockerManifestList)
	for _, architecture := range []string{"amd64", "arm64", "ppc64le", "s390x"} {
		image, err := p.imageFor(architecture)
		if err != nil {
			return "", err
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: &v1.Platform{OS: "linux", Architecture: architecture}}})
	}
	if err := remote.WriteIndex(tag, index, remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain)); err != nil {
		return "", fmt.Errorf("pushing %s: %w", tag, err)
	}
	digest, err := index.Digest()
	return fmt.Sprintf("%s@%s", tag, digest), err
}
