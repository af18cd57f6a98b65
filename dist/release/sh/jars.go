package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// copyJars replaces a directory with the jars at a path. It checks for classes, because Kafka's own error can scroll out of a Pod's status.
func copyJars(path, dir string, classes []string, isRecursive bool) error {
	files, err := findFiles(path)
	if err != nil {
		return err
	}
	if isRecursive {
		files = withDescendants(files, filepath.Dir(filepath.Clean(dir)))
	}
	jars := slices.DeleteFunc(files, func(file string) bool { return !strings.EqualFold(filepath.Ext(file), ".jar") })
	if len(jars) == 0 {
		return fmt.Errorf("the image has no jar at %s: correct path or image in spec.plugins", path)
	}
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o755)); err != nil {
		return err
	}
	for i, jar := range jars {
		name := filepath.Base(jar)
		if slices.ContainsFunc(jars[:i], func(other string) bool { return filepath.Base(other) == name }) {
			name = fmt.Sprintf("%d-%s", i, name)
		}
		if err := cp(jar, filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	for _, class := range classes {
		if !slices.ContainsFunc(jars, func(jar string) bool { return hasClass(jar, class) }) {
			return fmt.Errorf("no jar at %s has the class %s: correct className, or path or image in spec.plugins", path, class)
		}
	}
	return nil
}

// findFiles takes a jar, a directory, or a pattern that matches either.
func findFiles(path string) (files []string, err error) {
	matches := []string{path}
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		if matches, err = filepath.Glob(filepath.Clean(path)); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	for _, match := range matches {
		entries, err := os.ReadDir(match)
		if errors.Is(err, fs.ErrPermission) {
			return nil, fmt.Errorf("%w: make it readable for all users in the image", err)
		} else if err != nil { // not a directory
			files = append(files, match)
		}
		for _, entry := range entries {
			files = append(files, filepath.Join(match, entry.Name()))
		}
	}
	return files, nil
}

// withDescendants replaces each directory with the files below it, and follows links. Because a path can be /, it stays out of the volume
// with the other plugins, and out of other file systems, such as /proc.
func withDescendants(paths []string, volume string) (files []string) {
	seen := map[fileID]bool{idOf(volume): true}
	for _, path := range paths {
		seen[idOf(filepath.Dir(path))] = true
	}
	for queue := slices.Clone(paths); len(queue) > 0; queue = queue[1:] {
		path := queue[0]
		info, err := os.Stat(path)
		if err != nil { // a dangling link
			continue
		}
		if !info.IsDir() {
			files = append(files, path)
			continue
		}
		id := idOf(path)
		isMount := id.device != idOf(filepath.Dir(path)).device
		if seen[id] || isMount {
			continue
		}
		seen[id] = true
		entries, err := os.ReadDir(path)
		if err != nil {
			fmt.Fprintln(os.Stderr, "koperator: skipping a directory:", err)
		}
		for _, entry := range entries {
			queue = append(queue, filepath.Join(path, entry.Name()))
		}
	}
	return files
}

type fileID struct{ device, inode uint64 }

// idOf is zero for a missing file.
func idOf(path string) fileID {
	var stat syscall.Stat_t
	_ = syscall.Stat(path, &stat)
	return fileID{uint64(stat.Dev), stat.Ino} //nolint:unconvert // Dev is narrower on macOS
}

// hasClass searches the jar's bytes, in which the names of entries are not compressed. A zip.Reader would hold all entries in memory, and
// the bundle of a cloud's SDK has hundreds of thousands.
func hasClass(jar, class string) bool {
	file, err := os.Open(jar)
	if err != nil {
		return false
	}
	defer file.Close()
	entry, buffer := []byte(strings.ReplaceAll(class, ".", "/")+".class"), make([]byte, 1<<20)
	for offset := int64(0); ; offset += int64(len(buffer) - len(entry)) {
		n, err := file.ReadAt(buffer, offset)
		if found := bytes.Contains(buffer[:n], entry); found || err != nil {
			return found
		}
	}
}
