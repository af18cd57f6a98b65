package store

import (
	"context"
	"strings"
)

// ReaderIn returns a directory of a destination as a destination of its own. dir is empty, or ends with a slash.
func ReaderIn(r Reader, dir string) Reader { return subReader{r, dir} }

// In is ReaderIn for a Store.
func In(s Store, dir string) Store { return subStore{subReader{s, dir}, s} }

type subReader struct {
	reader Reader
	dir    string
}

func (s subReader) List(ctx context.Context, dir, after string) ([]File, error) {
	if after != "" {
		after = s.dir + after
	}
	files, err := s.reader.List(ctx, s.dir+dir, after)
	for i := range files {
		files[i].Key = strings.TrimPrefix(files[i].Key, s.dir)
	}
	return files, err
}

func (s subReader) Read(ctx context.Context, key string, position, size int64) ([]byte, error) {
	return s.reader.Read(ctx, s.dir+key, position, size)
}

type subStore struct {
	subReader
	store Store
}

func (s subStore) Write(ctx context.Context, key string, parts ...[]byte) error {
	return s.store.Write(ctx, s.dir+key, parts...)
}

func (s subStore) Delete(ctx context.Context, key string) error {
	return s.store.Delete(ctx, s.dir+key)
}
