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

// File is an entry of a listing.
type File struct {
	Key  string
	Size int64
}

// Reader is a destination that can be read. Its errors name the cause and the fix.
type Reader interface {
	// List returns the files of a directory whose keys sort after a key, in order.
	List(ctx context.Context, dir, after string) ([]File, error)
	// Read returns exactly size bytes of a file.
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

func readExactly(from io.Reader, key string, size int64) ([]byte, error) {
	data := make([]byte, size)
	if _, err := io.ReadFull(from, data); err != nil {
		return nil, transient{fmt.Errorf("reading %s: %w", key, err)}
	}
	return data, nil
}
