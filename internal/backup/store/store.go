// Package store reads and writes the files of a backup's destination: an S3 bucket, a directory, or a directory that another Pod serves.
package store

import (
	"context"
	"errors"
	"fmt"
	"io"
)

// ErrNotFound means that a file does not exist.
var ErrNotFound = errors.New("missing")

// ErrArchived means that a file's storage class keeps it from being read.
var ErrArchived = errors.New("in an archive storage class")

// PageSize is what S3 lists in one request.
const PageSize = 1000

// connections is how many are kept open to a server. It covers the parallel reads of indexes and records.
const connections = 128

// File is an entry of a listing.
type File struct {
	Key  string
	Size int64
}

// Reader is a destination that can be read. Its errors name the cause and the fix.
type Reader interface {
	// List returns the next files of a directory whose keys sort after a key, in order: at least PageSize, unless they are the last.
	List(ctx context.Context, dir, after string) ([]File, error)
	// Read returns exactly size bytes of a file. Bytes beyond its end are ErrNotFound.
	Read(ctx context.Context, key string, position, size int64) ([]byte, error)
}

// Store is a destination that can be written too.
type Store interface {
	Reader
	// Write stores the concatenated parts durably. Readers see the whole file or none of it.
	Write(ctx context.Context, key string, parts ...[]byte) error
	// Delete accepts a file that does not exist.
	Delete(ctx context.Context, key string) error
}

// errShorter is for a file that was replaced since it was listed, as a catalog can be.
func errShorter(key string) error { return fmt.Errorf("the end of %s is %w", key, ErrNotFound) }

func readExactly(from io.Reader, key string, size int64) ([]byte, error) {
	data := make([]byte, size)
	if _, err := io.ReadFull(from, data); err != nil {
		return nil, transient{fmt.Errorf("reading %s: %w", key, err)}
	}
	return data, nil
}
