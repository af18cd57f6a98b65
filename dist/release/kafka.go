package main

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha512"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// kafkaImage is Apache's download of Kafka on top of an image with Java.
type kafkaImage struct {
	version string
	// base has Java, bash and the usual shell tools.
	base string
	// downloads is the URL of a folder with one folder for each version.
	downloads string
}

// kafkaHome is where the official image has Kafka, and where broker-manager starts it.
const kafkaHome = "opt/kafka"

// pushKafka makes an image of Kafka for each platform, and pushes them. The tag follows from the content, so it never takes the place of
// an image that clusters run.
func (r release) pushKafka(transport http.RoundTripper) (name.Tag, error) {
	options := []remote.Option{login, remote.WithTransport(transport)}
	tag, err := name.NewTag(r.registry+"/kafka:"+r.kafka.version, name.StrictValidation)
	if err != nil {
		return tag, fmt.Errorf("naming the image: %w", err)
	}
	// The download takes minutes, so it comes after what can fail at once.
	if err := remote.CheckPushPermission(tag, authn.DefaultKeychain, transport); err != nil {
		return tag, fmt.Errorf("pushing to %s: %w", tag.Repository, err)
	}
	layer := sync.OnceValues(r.kafka.layer)
	index, err := r.newIndex(func(platform v1.Platform) (v1.Image, error) {
		base, err := r.kafka.baseFor(platform, options)
		if err != nil {
			return nil, fmt.Errorf("reading %s: %w", r.kafka.base, err)
		}
		archive, err := layer()
		if err != nil {
			return nil, fmt.Errorf("downloading Kafka %s: %w", r.kafka.version, err)
		}
		return addLayer(base, archive)
	})
	if err != nil {
		return tag, err
	}
	digest, err := index.Digest()
	if err != nil {
		return tag, err
	}
	tag = tag.Tag(r.kafka.version + "-" + digest.Hex[:12])
	return tag, pushIndex(tag, index, options)
}

func (k kafkaImage) layer() ([]byte, error) {
	download, err := k.download()
	if err != nil {
		return nil, err
	}
	return moveToKafkaHome(download)
}

// download fetches the archive, and compares it with its checksum.
func (k kafkaImage) download() ([]byte, error) {
	url := fmt.Sprintf("%s/%[2]s/kafka_2.13-%[2]s.tgz", strings.TrimSuffix(k.downloads, "/"), k.version)
	checksum, err := get(url + ".sha512")
	if err != nil {
		return nil, err
	}
	log.Println("downloading", url)
	archive, err := get(url)
	if err != nil {
		return nil, err
	}
	// Apache's file has groups of capital letters on several lines, as gpg prints them. Mirrors often use sha512sum.
	if !strings.Contains(strings.ToLower(strings.Join(strings.Fields(string(checksum)), "")), fmt.Sprintf("%x", sha512.Sum512(archive))) {
		return nil, fmt.Errorf("%s does not match its checksum", url)
	}
	return archive, nil
}

func get(url string) ([]byte, error) {
	response, err := (&http.Client{Timeout: time.Hour}).Get(url)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", url, response.Status)
	}
	return io.ReadAll(response.Body)
}

// moveToKafkaHome renames the top folder of the download, and gives all files to root.
func moveToKafkaHome(download []byte) ([]byte, error) {
	unpacked, err := gzip.NewReader(bytes.NewReader(download))
	if err != nil {
		return nil, err
	}
	var moved bytes.Buffer
	compressed := gzip.NewWriter(&moved)
	in, out := tar.NewReader(unpacked), tar.NewWriter(compressed)
	// This hides a Kafka that the base has already. Its jars would come first on the class path.
	if err := out.WriteHeader(&tar.Header{Name: kafkaHome + "/.wh..wh..opq", Mode: 0o644}); err != nil {
		return nil, err
	}
	for {
		header, err := in.Next()
		if errors.Is(err, io.EOF) {
			err = errors.Join(out.Close(), compressed.Close())
			return moved.Bytes(), err
		}
		if err == nil {
			err = copyEntry(out, header, in)
		}
		if err != nil {
			return nil, err
		}
	}
}

func copyEntry(out *tar.Writer, header *tar.Header, content io.Reader) error {
	top, inner, _ := strings.Cut(path.Clean(header.Name), "/")
	if !strings.HasPrefix(top, "kafka_") || header.Typeflag != tar.TypeReg && header.Typeflag != tar.TypeDir {
		return fmt.Errorf("%s is not a file or a folder of Kafka", header.Name)
	}
	mode := int64(0o644)
	if header.Mode&0o100 != 0 {
		mode = 0o755
	}
	err := out.WriteHeader(&tar.Header{Typeflag: header.Typeflag, Name: path.Join(kafkaHome, inner), Mode: mode, Size: header.Size, ModTime: header.ModTime})
	if err == nil {
		_, err = io.Copy(out, content)
	}
	return err
}

// baseFor is the image with Java, configured for Kafka.
func (k kafkaImage) baseFor(platform v1.Platform, options []remote.Option) (v1.Image, error) {
	reference, err := name.ParseReference(k.base)
	if err != nil {
		return nil, err
	}
	base, err := remote.Image(reference, append(options, remote.WithPlatform(platform))...)
	if err != nil {
		return nil, err
	}
	file, err := base.ConfigFile()
	if err != nil {
		return nil, err
	}
	// A registry hands out an image for a single platform, whichever one is asked for.
	if has := cmp.Or(file.Platform(), &v1.Platform{}); !has.Satisfies(platform) {
		return nil, fmt.Errorf("it is for %s, not for %s: change PLATFORMS or JAVA_IMAGE", has, platform)
	}
	config := file.Config
	config.User, config.Entrypoint, config.Cmd = "1000:1000", nil, nil
	ours := map[string]string{
		"org.opencontainers.image.title":     "kafka",
		"org.opencontainers.image.version":   k.version,
		"org.opencontainers.image.base.name": reference.Name(),
	}
	config.Labels = maps.Collect(maps.All(config.Labels))
	maps.Copy(config.Labels, ours)
	image, err := mutate.Config(base, config)
	if err != nil {
		return nil, err
	}
	return mutate.Annotations(image, ours).(v1.Image), nil
}
