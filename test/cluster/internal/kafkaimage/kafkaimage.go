// Package kafkaimage builds an image of Apache Kafka for tests: no container engine, no image registry, and small,
// because every node of a test cluster imports it. It has the folders, shell, tools, user, PATH and volumes of the
// official image (docker/jvm/Dockerfile in apache/kafka), so that a Pod for the one runs with the other. It differs in having glibc
// instead of musl, and launch scripts that only imitate Apache's.
//
// Three layers, lowest first: a minimal Debian, Java, Kafka. Images with the same Java share the first two.
package kafkaimage

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"koperator.dev/koperator/test/cluster/internal/image"
	"koperator.dev/koperator/test/cluster/internal/progress"
)

// Versions that Koperator runs in tests: the main one, and those that upgrades start from.
var Versions = []string{"4.4.0", "4.3.1", "4.2.1"}

// AllVersions can be built. They add the one for tiered storage, and those that adoptions start from.
var AllVersions = slices.Concat(Versions, []string{"4.3.2", "4.0.0", "3.9.1"})

// Paths inside the image.
const (
	javaHome    = "/opt/java/openjdk"
	kafkaHome   = "/opt/kafka"
	archivePath = kafkaHome + "/kafka.jsa"
	dataDir     = "/var/lib/kafka/data"
)

// appUser owns little more than the volumes: the image has to run with any user, on a read-only root file system.
var appUser = image.Owner{UID: 1000, GID: 1000}

var volumes = map[string]struct{}{"/etc/kafka/secrets": {}, dataDir: {}, "/mnt/shared/config": {}}

// Name is the name of the image with this version of Kafka.
func Name(version string) string {
	return "localhost/kafka:" + version
}

// Tar returns the path of the image's tar in the cache. Building it takes about a minute and needs sudo.
func Tar(ctx context.Context, version string, cache image.Cache, reporter *progress.Reporter) (string, error) {
	if !slices.Contains(AllVersions, version) {
		return "", fmt.Errorf("no image of Kafka %s: it has to be one of %s", version, strings.Join(AllVersions, ", "))
	}
	b := &builder{version: version, cache: cache, reporter: reporter}
	return b.image(ctx)
}

type builder struct {
	version  string
	cache    image.Cache
	reporter *progress.Reporter
}

func (b *builder) image(ctx context.Context) (string, error) {
	// The number is to be counted up when the code makes something else of the same inputs, here and in the other keys.
	key := image.Key("kafka image 2", b.version, baseKey(), javaKey(javaOf(b.version)), kafkaKey(b.version))
	return b.cache.File(ctx, "kafka-"+b.version, key, b.write)
}

func (b *builder) write(ctx context.Context, file string) error {
	base, err := b.base(ctx)
	if err != nil {
		return err
	}
	javaVersion := javaOf(b.version)
	java, err := b.cache.File(ctx, "layer-java-"+javaVersion, javaKey(javaVersion), func(ctx context.Context, file string) error {
		return step(b.reporter, "unpacking Java", usualJava, func() error { return writeJava(ctx, javaVersion, file) })
	})
	if err != nil {
		return err
	}
	kafka := filepath.Join(filepath.Dir(file), "kafka.tar")
	if err := b.writeKafka(ctx, []string{base, java}, kafka); err != nil {
		return err
	}
	return image.Image{Name: Name(b.version), Layers: []string{base, java, kafka}, Config: config(b.version)}.WriteFile(file)
}

// base is the layer below all others.
func (b *builder) base(ctx context.Context) (string, error) {
	return b.cache.File(ctx, "layer-debian", baseKey(), func(ctx context.Context, file string) error {
		return step(b.reporter, "extracting a minimal Debian", usualBase, func() error { return writeBase(ctx, file) })
	})
}

func config(version string) v1.Config {
	return v1.Config{
		User:         "appuser", // the kubelet refuses a name under runAsNonRoot, unless the Pod sets runAsUser
		Volumes:      volumes,
		Env:          environment(),
		WorkingDir:   "/",
		ExposedPorts: map[string]struct{}{"9092/tcp": {}},
		Labels: map[string]string{
			"org.opencontainers.image.title":       "Apache Kafka " + version + " for tests of Koperator",
			"org.opencontainers.image.description": "Made by Koperator's test/cluster from published jars. Not the official image, not for production.",
			"org.opencontainers.image.version":     version,
			"dev.koperator.test-image":             "true",
		},
	}
}

func environment() []string {
	return []string{
		"PATH=" + javaHome + "/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", // without Kafka's tools
		"JAVA_HOME=" + javaHome,
		"LANG=C.UTF-8",
	}
}
