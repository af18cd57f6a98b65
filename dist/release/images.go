package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// writeImages writes the images, and everything that names them by their digests.
func (r release) writeImages() error {
	jar, err := r.agent.jar()
	if err != nil {
		return err
	}
	digests := map[string]string{}
	for _, image := range append([]string{exporterImage}, programs...) {
		entrypoint, layer := "/"+image, func(platform string) ([]byte, error) { return r.programArchive(platform, image) }
		if image == exporterImage {
			entrypoint, layer = "/bin/sh", func(platform string) ([]byte, error) { return r.exporterArchive(platform, jar) }
		}
		config := v1.Config{User: "65532:65532", Entrypoint: []string{entrypoint}, Labels: map[string]string{
			"org.opencontainers.image.title":    image,
			"org.opencontainers.image.version":  r.version,
			"org.opencontainers.image.url":      homepage,
			"org.opencontainers.image.licenses": "Apache-2.0",
		}}
		digest, err := r.writeIndex(image, config, layer)
		if err != nil {
			return fmt.Errorf("making the image of %s: %w", image, err)
		}
		digests[image] = digest.String()
	}
	if err := r.copyChart(); err != nil {
		return err
	}
	return errors.Join(r.writeManifests(digests), r.writeBundle(digests))
}

// writeIndex writes an OCI layout with an image of one layer for each platform.
func (r release) writeIndex(repository string, config v1.Config, layerFor func(platform string) ([]byte, error)) (v1.Hash, error) {
	index, err := r.newIndex(func(platform v1.Platform) (v1.Image, error) {
		layer, err := layerFor(platform.String())
		if err != nil {
			return nil, err
		}
		return newImage(&v1.ConfigFile{OS: platform.OS, Architecture: platform.Architecture, Config: config, RootFS: v1.RootFS{Type: "layers"}}, layer)
	})
	if err != nil {
		return v1.Hash{}, err
	}
	if _, err := layout.Write(filepath.Join(r.out, "images", repository), index); err != nil {
		return v1.Hash{}, err
	}
	return index.Digest()
}

// newIndex has an image for each platform.
func (r release) newIndex(imageFor func(v1.Platform) (v1.Image, error)) (v1.ImageIndex, error) {
	var index v1.ImageIndex = empty.Index
	for _, text := range r.platforms {
		platform, err := v1.ParsePlatform(text)
		if err != nil {
			return nil, err
		}
		image, err := imageFor(*platform)
		if err != nil {
			return nil, err
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: platform}})
	}
	return index, nil
}

func newImage(config *v1.ConfigFile, archive []byte) (v1.Image, error) {
	image, err := mutate.ConfigFile(mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON), config)
	if err != nil {
		return nil, err
	}
	return addLayer(image, archive)
}

// addLayer gives the layer a type that fits the image: Podman refuses a mix of Docker's types and OCI's.
func addLayer(image v1.Image, archive []byte) (v1.Image, error) {
	manifestType, err := image.MediaType()
	if err != nil {
		return nil, err
	}
	layerType := types.OCILayer
	if manifestType == types.DockerManifestSchema2 {
		layerType = types.DockerLayer
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(archive)), nil }
	layer, err := tarball.LayerFromOpener(open, tarball.WithMediaType(layerType))
	if err != nil {
		return nil, err
	}
	return mutate.AppendLayers(image, layer)
}

// login uses the credentials of Docker or Podman.
var login = remote.WithAuthFromKeychain(authn.DefaultKeychain)

func (r release) push(options ...remote.Option) error {
	options = append(options, login)
	built, err := os.ReadDir(filepath.Join(r.out, "images"))
	if err != nil {
		return fmt.Errorf("finding the images: %w", err)
	}
	for _, entry := range built {
		if !entry.IsDir() {
			continue
		}
		repository := entry.Name()
		tag, err := name.NewTag(r.imageName(repository), name.StrictValidation)
		if err != nil {
			return fmt.Errorf("naming the image: %w", err)
		}
		index, err := layout.ImageIndexFromPath(filepath.Join(r.out, "images", repository))
		if err != nil {
			return fmt.Errorf("reading %s: %w", tag, err)
		}
		if err := pushIndex(tag, index, options); err != nil {
			return err
		}
	}
	return nil
}

func pushIndex(tag name.Tag, index v1.ImageIndex, options []remote.Option) error {
	digest, err := index.Digest()
	if err == nil {
		err = remote.WriteIndex(tag, index, options...)
	}
	if err != nil {
		return fmt.Errorf("pushing %s: %w", tag, err)
	}
	log.Printf("pushed %s@%s", tag, digest)
	return nil
}
