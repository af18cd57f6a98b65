package main

import (
	"fmt"
	"log"
	"path"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// mirror copies images of other projects into the registry. They keep all their platforms, and so their digests.
func (r release) mirror(images []string) error {
	for _, image := range images {
		if err := copyImage(image, r.registry+"/"+path.Base(image)); err != nil {
			return fmt.Errorf("copying %s: %w", image, err)
		}
	}
	return nil
}

func copyImage(from, to string) error {
	source, err := name.NewTag(from)
	if err != nil {
		return err
	}
	target, err := name.NewTag(to, name.StrictValidation)
	if err != nil {
		return err
	}
	image, err := remote.Get(source, login)
	if err != nil {
		return err
	}
	if err := remote.Push(target, image, login); err != nil {
		return err
	}
	log.Printf("pushed %s@%s", target, image.Digest)
	return nil
}
