package store

import (
	"bufio"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// uploadsDir has the files that are being written.
const uploadsDir = "uploads"

// Dir is a destination on a volume.
type Dir string

func (d Dir) path(key string) (string, error) {
	if !filepath.IsLocal(key) {
		return "", fmt.Errorf("%q is not a file of the backup", key)
	}
	return filepath.Join(string(d), key), nil
}

func (d Dir) List(ctx context.Context, dir, after string) ([]File, error) {
	path, err := d.path(dir)
	if err != nil {
		return nil, err
	}
	names, err := namesAfter(path, strings.TrimPrefix(after, dir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, explainVolume(err)
	}
	var files []File
	for _, name := range names {
		info, err := os.Lstat(filepath.Join(path, name))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, explainVolume(err)
		}
		if !info.IsDir() {
			files = append(files, File{dir + name, info.Size()})
		}
	}
	// Files that have just been deleted must not make the page look like the last one.
	if len(names) == namesPerPage && len(files) < PageSize {
		more, err := d.List(ctx, dir, dir+names[len(names)-1])
		return append(files, more...), err
	}
	return files, nil
}

// namesPerPage is large, because each page reads the whole directory.
const namesPerPage = 10 * PageSize

// namesAfter returns the lowest names after one, in order. It holds only a few pages at a time.
func namesAfter(path, after string) (names []string, _ error) {
	dir, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	for {
		more, err := dir.Readdirnames(namesPerPage)
		if errors.Is(err, io.EOF) {
			return names, nil
		}
		if err != nil {
			return nil, err
		}
		names = append(names, slices.DeleteFunc(more, func(name string) bool { return name <= after })...)
		slices.Sort(names)
		names = names[:min(len(names), namesPerPage)]
	}
}

func (d Dir) Read(_ context.Context, key string, position, size int64) ([]byte, error) {
	path, err := d.path(key)
	if err != nil {
		return nil, err
	}
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s is %w", key, ErrNotFound)
	}
	if err != nil {
		return nil, explainVolume(err)
	}
	defer file.Close()
	data, err := readExactly(io.NewSectionReader(file, position, size), key, size)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, errShorter(key)
	}
	return data, err
}

func (d Dir) Write(_ context.Context, key string, parts ...[]byte) error {
	path, err := d.path(key)
	if err != nil {
		return err
	}
	upload := filepath.Join(string(d), uploadsDir, rand.Text())
	defer os.Remove(upload)
	if err := errors.Join(os.MkdirAll(filepath.Dir(upload), 0o770), os.MkdirAll(filepath.Dir(path), 0o770)); err != nil {
		return explainVolume(err)
	}
	if err := WriteFile(upload, parts...); err != nil {
		return explainVolume(err)
	}
	if err := os.Rename(upload, path); err != nil {
		return explainVolume(err)
	}
	return explainVolume(Sync(filepath.Dir(path)))
}

func (d Dir) Delete(_ context.Context, key string) error {
	path, err := d.path(key)
	if err != nil {
		return err
	}
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return explainVolume(err)
	}
	return nil
}

// DiscardUploads removes what a crashed worker was writing.
func (d Dir) DiscardUploads() error {
	return explainVolume(os.RemoveAll(filepath.Join(string(d), uploadsDir)))
}

// WriteFile writes a file, and flushes it to disk.
func WriteFile(path string, parts ...[]byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o660)
	if err != nil {
		return err
	}
	buffer := bufio.NewWriterSize(file, 64<<10)
	for _, part := range parts {
		_, _ = buffer.Write(part) // Flush returns the error
	}
	return errors.Join(buffer.Flush(), file.Sync(), file.Close())
}

// Sync flushes a file or a directory to disk.
func Sync(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}

func explainVolume(err error) error {
	switch {
	case errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT):
		return fmt.Errorf("the backup's volume is full: grow its PVC, or lower spec.retentionDays (%w)", err)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("the backup's volume is not accessible: give the Pod's user or fsGroup access to it (%w)", err)
	}
	return err
}
