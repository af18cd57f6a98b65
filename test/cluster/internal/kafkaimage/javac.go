package kafkaimage

import (
	"context"
	"errors"
	"os"
	"path"
	"path/filepath"
	"strings"

	"koperator.dev/koperator/test/cluster/internal/image"
	"koperator.dev/koperator/test/cluster/internal/progress"
)

// dependencyPlugin is the plugin of Maven that pom.xml names too.
const dependencyPlugin = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy"

// Base returns the path of the layer with the minimal Debian that Kafka's images are made on, for others.
func Base(ctx context.Context, cache image.Cache, reporter *progress.Reporter) (string, error) {
	b := &builder{cache: cache, reporter: reporter}
	return b.base(ctx)
}

// Download puts a jar into a new folder, by its Maven coordinates.
func Download(ctx context.Context, artifact, dir string) error {
	return run(ctx, filepath.Dir(dir), "mvn", "--batch-mode", "--no-transfer-progress", dependencyPlugin,
		"-Dartifact="+artifact, "-DoutputDirectory="+dir)
}

// Compile compiles one class that needs one jar, by its Maven coordinates, and returns its content. It works in dir.
func Compile(ctx context.Context, dir, class, source, artifact string) ([]byte, error) {
	libraries, classes := filepath.Join(dir, "libs"), filepath.Join(dir, "classes")
	if err := Download(ctx, artifact, libraries); err != nil {
		return nil, err
	}
	jars, err := filepath.Glob(filepath.Join(libraries, "*.jar"))
	if err != nil {
		return nil, err
	}
	file := filepath.Join(dir, path.Base(class)+".java")
	if err := errors.Join(os.Mkdir(classes, 0o755), os.WriteFile(file, []byte(source), 0o644)); err != nil {
		return nil, err
	}
	err = run(ctx, dir, "javac", "--release", "17", "-proc:none", "-cp", strings.Join(jars, ":"), "-d", classes, file)
	if err != nil {
		return nil, err
	}
	return os.ReadFile(filepath.Join(classes, class+".class"))
}
