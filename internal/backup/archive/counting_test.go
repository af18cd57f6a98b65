package archive_test

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/store"
)

// countingStore is a test double of S3 that counts its requests, and lists a page at a time.
type countingStore struct {
	mu    sync.Mutex
	keys  []string
	files map[string]storedFile
	cost
	// fault can fail a request, or hold it up.
	fault func(verb, key string) error
}

// storedFile reads as zeros beyond its content.
type storedFile struct {
	content []byte
	size    int64
}

type cost struct {
	lists, reads, writes, deletes int
	downloaded                    int64
	// cpu is the time that it took, without any latency.
	cpu time.Duration
}

func (c cost) requests() int { return c.lists + c.reads + c.writes + c.deletes }

// duration allows 30 ms for a request, and 100 MiB/s. Listings are serial. Nothing is assumed to overlap.
func (c cost) duration() time.Duration {
	rounds := float64(c.lists) + float64(c.requests()-c.lists)/archive.Parallel
	return c.cpu + time.Duration((rounds*0.03+float64(c.downloaded)/(100<<20))*float64(time.Second))
}

func newCountingStore() *countingStore { return &countingStore{files: map[string]storedFile{}} }

func (s *countingStore) measure(work func()) cost {
	s.cost = cost{}
	begin := time.Now()
	work()
	s.cpu = time.Since(begin)
	return s.cost
}

func (s *countingStore) request(verb, key string, count *int, do func()) error {
	if s.fault != nil {
		if err := s.fault(verb, key); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	*count++
	do()
	return nil
}

// in returns a directory's keys after one.
func (s *countingStore) in(dir, after string) []string {
	from, _ := slices.BinarySearch(s.keys, max(dir, after)+"\x00")
	to, _ := slices.BinarySearch(s.keys, dir+"\xff")
	return s.keys[from:to]
}

func (s *countingStore) List(_ context.Context, dir, after string) (page []store.File, err error) {
	err = s.request("list", dir, &s.lists, func() {
		keys := s.in(dir, after)
		for _, key := range keys[:min(len(keys), store.PageSize)] {
			page = append(page, store.File{Key: key, Size: s.files[key].size})
		}
	})
	return page, err
}

func (s *countingStore) Read(_ context.Context, key string, position, size int64) (data []byte, err error) {
	err = s.request("read", key, &s.reads, func() {
		if file, exists := s.files[key]; exists && position+size <= file.size {
			data = make([]byte, size)
			copy(data, file.content[min(position, int64(len(file.content))):])
			s.downloaded += size
		}
	})
	if err == nil && data == nil {
		return nil, store.ErrNotFound
	}
	return data, err
}

func (s *countingStore) Write(_ context.Context, key string, parts ...[]byte) error {
	content := bytes.Join(parts, nil)
	return s.request("write", key, &s.writes, func() { s.put(key, storedFile{content, int64(len(content))}) })
}

func (s *countingStore) put(key string, file storedFile) {
	if i, exists := slices.BinarySearch(s.keys, key); !exists {
		s.keys = slices.Insert(s.keys, i, key)
	}
	s.files[key] = file
}

func (s *countingStore) Delete(_ context.Context, key string) error {
	return s.request("delete", key, &s.deletes, func() {
		if i, exists := slices.BinarySearch(s.keys, key); exists {
			s.keys = slices.Delete(s.keys, i, i+1)
		}
		delete(s.files, key)
	})
}
