package main

import (
	"archive/tar"
	"archive/zip"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// fileVisitor can open a file only until it returns.
type fileVisitor func(name string, open func() (io.ReadCloser, error)) error

// eachFile visits the files in a directory or an archive, or else the file itself.
func eachFile(path string, visit fileVisitor) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	switch extension := strings.ToLower(filepath.Ext(path)); {
	case info.IsDir():
		return eachInDirectory(path+string(filepath.Separator), visit) // follows a symbolic link
	case extension == ".zip":
		return eachInZip(path, visit)
	case extension == ".gz" || extension == ".tgz":
		return eachInTarGz(path, visit)
	}
	return eachInDirectory(path, visit)
}

func eachInDirectory(root string, visit fileVisitor) error {
	return filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		return visit(name, func() (io.ReadCloser, error) { return os.Open(name) })
	})
}

func eachInZip(path string, visit fileVisitor) error {
	archive, err := zip.OpenReader(path)
	if err != nil {
		return damaged(path, err)
	}
	defer archive.Close()
	for _, file := range archive.File {
		if !file.Mode().IsRegular() {
			continue
		}
		if err := visit(filepath.Join(path, file.Name), file.Open); err != nil {
			return err
		}
	}
	return nil
}

func eachInTarGz(path string, visit fileVisitor) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	stream, err := gzip.NewReader(file)
	if err != nil {
		return damaged(path, err)
	}
	archive := tar.NewReader(stream)
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return damaged(path, err)
		}
		if header.Typeflag != tar.TypeReg {
			continue
		}
		if err := visit(filepath.Join(path, header.Name), func() (io.ReadCloser, error) { return io.NopCloser(archive), nil }); err != nil {
			return err
		}
	}
}

func damaged(name string, cause error) error {
	return fmt.Errorf("%s is damaged: download or build it again: %w", name, cause)
}
