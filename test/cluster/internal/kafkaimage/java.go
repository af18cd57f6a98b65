package kafkaimage

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"koperator.dev/koperator/test/cluster/internal/debian"
	"koperator.dev/koperator/test/cluster/internal/image"
)

// javaOf returns the release of Java in the official image of a Kafka version.
func javaOf(version string) string {
	if isBefore(version, "4.4.0") {
		return "21"
	}
	return "25"
}

func javaKey(javaVersion string) string {
	return image.Key("java 2", runtime.GOARCH, debian.Release, javaVersion)
}

// writeJava writes the layer with Debian's Java runtime, at the official image's path.
func writeJava(ctx context.Context, javaVersion, file string) error {
	root := filepath.Join(filepath.Dir(file), "root")
	if err := debian.Unpack(ctx, root, "openjdk-"+javaVersion+"-jre-headless"); err != nil {
		return err
	}
	home := filepath.Join(root, "usr/lib/jvm/java-"+javaVersion+"-openjdk-"+runtime.GOARCH)
	if err := inlineLinks(root, home); err != nil {
		return err
	}
	layer := image.NewLayer()
	if err := layer.Tree(javaHome, home); err != nil {
		return err
	}
	return layer.WriteFile(file)
}

// inlineLinks replaces the absolute links below home with the files of root that they name: Debian keeps Java's settings in /etc.
func inlineLinks(root, home string) error {
	return filepath.WalkDir(home, func(link string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Type() != fs.ModeSymlink {
			return err
		}
		target, err := os.Readlink(link)
		if err != nil || !filepath.IsAbs(target) {
			return err
		}
		if err = os.Rename(filepath.Join(root, target), link); os.IsNotExist(err) {
			return os.Remove(link)
		}
		return err
	})
}
