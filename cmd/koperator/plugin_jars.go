package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
)

// archiveJars returns an image layer with the jars in /plugins, the default of spec.plugins[].path.
func archiveJars(paths []string) ([]byte, error) {
	jars := jarSet{}
	for _, path := range paths {
		if err := jars.addAll(path); err != nil {
			return nil, err
		}
	}
	var layer bytes.Buffer
	archive := tar.NewWriter(&layer)
	if err := archive.WriteHeader(&tar.Header{Name: "plugins/", Typeflag: tar.TypeDir, Mode: 0o755}); err != nil {
		return nil, err
	}
	for _, jar := range slices.Sorted(maps.Keys(jars)) {
		if err := archive.WriteHeader(&tar.Header{Name: "plugins/" + jar, Mode: 0o644, Size: int64(len(jars[jar]))}); err != nil {
			return nil, err
		}
		if _, err := archive.Write(jars[jar]); err != nil {
			return nil, err
		}
	}
	err := archive.Close()
	return layer.Bytes(), err
}

// jarSet has the contents of jars by file name.
type jarSet map[string][]byte

func (s jarSet) addAll(path string) error {
	found := false
	err := eachFile(path, func(name string, open func() (io.ReadCloser, error)) error {
		// macOS stores a file's attributes in ._NAME.
		if !strings.EqualFold(filepath.Ext(name), ".jar") || strings.HasPrefix(filepath.Base(name), "._") {
			return nil
		}
		found = true
		return s.add(name, open)
	})
	if err == nil && !found {
		return fmt.Errorf("%s is neither a jar, nor a directory, .zip or .tar.gz with jars", path)
	}
	return err
}

// maxJar is far above the largest bundle of a cloud's SDK.
const maxJar = 2 << 30

func (s jarSet) add(name string, open func() (io.ReadCloser, error)) error {
	file, err := open()
	if err != nil {
		return err
	}
	defer file.Close()
	content, err := io.ReadAll(io.LimitReader(file, maxJar))
	if err == nil {
		_, err = zip.NewReader(bytes.NewReader(content), int64(len(content)))
	}
	if err != nil {
		return damaged(name, err)
	}
	if other, exists := s[filepath.Base(name)]; exists && !bytes.Equal(other, content) {
		return fmt.Errorf("%s differs from another jar with the same name: rename or remove one", name)
	}
	s[filepath.Base(name)] = content
	return nil
}
