package main

import (
	"archive/tar"
	"crypto/sha512"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/validate"
)

// checksumOf has the form of Apache's files.
func checksumOf(download []byte) string {
	groups := regexp.MustCompile(`.{8}`).FindAllString(fmt.Sprintf("%X", sha512.Sum512(download)), -1)
	return "kafka.tgz: " + strings.Join(groups[:6], " ") + "\n           " + strings.Join(groups[6:], " ") + "\n"
}

// serveKafka returns the URL of downloads with one version.
func serveKafka(t *testing.T, version string, download []byte, checksum string) string {
	folder, file := t.TempDir(), fmt.Sprintf("%[1]s/kafka_2.13-%[1]s.tgz", version)
	must(t, files{file: download, file + ".sha512": []byte(checksum)}.write(folder))
	server := httptest.NewServer(http.FileServer(http.Dir(folder)))
	t.Cleanup(server.Close)
	return server.URL
}

const startScript = "kafka_2.13-4.3.1/bin/kafka-server-start.sh"

// withKafka is a release whose registry has an image of Java for each platform, and whose download of Kafka has these files.
func withKafka(t *testing.T, content files) release {
	server := httptest.NewServer(newRegistry())
	t.Cleanup(server.Close)
	r := release{version: unreleased, registry: server.Listener.Addr().String() + "/team", platforms: []string{"linux/amd64", "linux/arm64"}}
	download, err := content.archive(startScript)
	must(t, err)
	r.kafka = kafkaImage{version: "4.3.1", base: r.registry + "/java:21", downloads: serveKafka(t, "4.3.1", download, checksumOf(download))}

	java, err := r.newIndex(func(platform v1.Platform) (v1.Image, error) {
		layer, err := files{"java-for-" + platform.Architecture: nil, "opt/kafka/libs/older.jar": nil}.archive("")
		must(t, err)
		config := v1.Config{Env: []string{"JAVA_HOME=/java"}, Entrypoint: []string{"/run-as-root"}, Labels: map[string]string{"approved": "yes"}}
		return newImage(&v1.ConfigFile{OS: platform.OS, Architecture: platform.Architecture, Config: config, RootFS: v1.RootFS{Type: "layers"}}, layer)
	})
	must(t, err)
	must(t, remote.WriteIndex(reference(t, r.kafka.base), java))
	return r
}

func reference(t *testing.T, text string) name.Reference {
	parsed, err := name.ParseReference(text)
	must(t, err)
	return parsed
}

func TestKafkaHasTheStockLayoutOnEveryPlatform(t *testing.T) {
	r := withKafka(t, files{startScript: []byte("start"), "kafka_2.13-4.3.1/libs/kafka.jar": []byte("jar")})
	tag, err := r.pushKafka(remote.DefaultTransport)
	must(t, err)

	for _, architecture := range []string{"amd64", "arm64"} {
		image, err := remote.Image(tag, remote.WithPlatform(v1.Platform{OS: "linux", Architecture: architecture}))
		must(t, err)
		must(t, validate.Image(image))
		want := []string{"java-for-" + architecture + " 644 ", "opt/kafka/bin/kafka-server-start.sh 755 start", "opt/kafka/libs/kafka.jar 644 jar"}
		if got := listing(t, image); !slices.Equal(got, want) {
			t.Errorf("the image has %q, want %q", got, want)
		}
		file, err := image.ConfigFile()
		must(t, err)
		if c := file.Config; c.User != "1000:1000" || len(c.Entrypoint) > 0 || !slices.Contains(c.Env, "JAVA_HOME=/java") || c.Labels["approved"] != "yes" {
			t.Errorf("the image is configured as %+v", c)
		}
	}
}

// Brokers that run the first image have to find it again when they move to another machine.
func TestAnotherKafkaImageGetsAnotherTag(t *testing.T) {
	r := withKafka(t, files{startScript: nil})
	must(t, r.run("push-kafka"))
	must(t, r.run("push-kafka"))
	r.kafka.downloads = withKafka(t, files{startScript: []byte("patched")}).kafka.downloads
	must(t, r.run("push-kafka"))
	if tags, err := remote.List(reference(t, r.registry+"/kafka").Context()); len(tags) != 2 || slices.Contains(tags, "4.3.1") {
		t.Errorf("the tags are %q (%v)", tags, err)
	}
}

// listing has the name, mode and content of each file.
func listing(t *testing.T, image v1.Image) []string {
	root := mutate.Extract(image)
	defer root.Close()
	var lines []string
	for archive := tar.NewReader(root); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			slices.Sort(lines)
			return lines
		}
		must(t, err)
		content, err := io.ReadAll(archive)
		must(t, err)
		lines = append(lines, fmt.Sprintf("%s %o %s", header.Name, header.Mode, content))
	}
}

func TestWrongKafkaIsNotPushed(t *testing.T) {
	for want, spoil := range map[string]func(*release){
		"does not match its checksum": func(r *release) {
			r.kafka.downloads = serveKafka(t, "4.3.1", []byte("half"), checksumOf([]byte("whole")))
		},
		"404 Not Found": func(r *release) { r.kafka.version = "4.3.99" },
		"not a file or a folder of Kafka": func(r *release) {
			r.kafka.downloads = withKafka(t, files{"kafka_2.13-4.3.1/../../etc/passwd": nil}).kafka.downloads
		},
		"it is for linux/amd64, not for linux/arm64": func(r *release) {
			single, err := remote.Image(reference(t, r.kafka.base))
			must(t, err)
			must(t, remote.Write(reference(t, r.kafka.base), single))
		},
	} {
		r := withKafka(t, files{startScript: nil})
		spoil(&r)
		if err := r.run("push-kafka"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		if tags, _ := remote.List(reference(t, r.registry+"/kafka").Context()); len(tags) > 0 {
			t.Errorf("an image was pushed in spite of %q", want)
		}
	}
}
