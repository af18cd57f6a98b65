package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

func TestPluginImage(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, emptyZip := t.TempDir(), "PK\x05\x06"+strings.Repeat("\x00", 18)
	t.Chdir(dir)
	t.Setenv("DOCKER_CONFIG", dir)
	for file, content := range map[string]string{
		"config.json": "{}", "core/a.jar": emptyZip, "core/._a.jar": "", "core/lib/b.jar": emptyZip, "a.jar": emptyZip,
		"other/a.jar": "x" + emptyZip, "404.jar": "<html>", "s3.tgz": "", "s3.rar": "",
	} {
		check(os.MkdirAll(filepath.Dir(file), 0o700))
		check(os.WriteFile(file, []byte(content), 0o600))
	}
	build := func(args string) (string, error) {
		var out strings.Builder
		command := newCommand()
		command.SetArgs(strings.Fields("plugin-image " + args))
		command.SetOut(&out)
		command.SetErr(io.Discard)
		err := command.ExecuteContext(t.Context())
		return strings.TrimSpace(out.String()), err
	}
	expectJars := func(image v1.Image, err error) {
		t.Helper()
		check(err)
		var got []string
		archive := tar.NewReader(mutate.Extract(image))
		for header, err := archive.Next(); err == nil; header, err = archive.Next() {
			if header.Mode == 0o644 {
				got = append(got, header.Name)
			}
		}
		if strings.Join(got, " ") != "plugins/a.jar plugins/b.jar" {
			t.Errorf("the image has %v", got)
		}
	}
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	tag := server.Listener.Addr().String() + "/plugin:1"

	pushed, err := build(tag + " core a.jar")
	check(err)
	if again, err := build(tag + " core/lib a.jar"); again != pushed || !strings.HasPrefix(pushed, tag+"@") {
		t.Fatalf("the same jars give %s and %s (%v)", pushed, again, err)
	}
	check(writeArchives("core"))
	for _, archive := range []string{"core.zip", "core.tar.gz"} {
		if unpacked, err := build(tag + " " + archive); unpacked != pushed {
			t.Errorf("%s gives %s instead of %s (%v)", archive, unpacked, pushed, err)
		}
	}
	digest, err := name.NewDigest(pushed)
	check(err)
	expectJars(remote.Image(digest, remote.WithPlatform(v1.Platform{OS: "linux", Architecture: "arm64"})))
	_, err = build("localhost/plugin:1 core -o image.tar")
	check(err)
	expectJars(tarball.ImageFromPath("image.tar", nil))

	for args, want := range map[string]string{
		"a.jar core": "with a registry and a tag", tag + " typo": "no such file", tag + " s3.tgz": "damaged", tag + " s3.rar": "neither a jar",
		tag + " 404.jar": "damaged", tag + " core other": "the same name",
	} {
		if _, err := build(args + " -o image.tar"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", args, err, want)
		}
	}
}

func writeArchives(dir string) error {
	var zipped, gzipped bytes.Buffer
	compressor := gzip.NewWriter(&gzipped)
	z, t := zip.NewWriter(&zipped), tar.NewWriter(compressor)
	return errors.Join(z.AddFS(os.DirFS(dir)), z.Close(), t.AddFS(os.DirFS(dir)), t.Close(), compressor.Close(),
		os.WriteFile(dir+".zip", zipped.Bytes(), 0o600), os.WriteFile(dir+".tar.gz", gzipped.Bytes(), 0o600))
}
