package runner_test

import (
	"bytes"
	"encoding/xml"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// slowS3 is a test double with the latency and the speed per connection of a cloud service.
type slowS3 struct {
	// keeps is how much of a file can be read again. An object's index is at its beginning.
	keeps int64

	mu    sync.Mutex
	files map[string]slowFile
}

type slowFile struct {
	Key     string
	Size    int64
	content []byte
}

const slowLatency, slowRate = 30 * time.Millisecond, 25 << 20

func (s *site) useSlowS3(keeps int64) {
	server := httptest.NewServer(&slowS3{keeps: keeps, files: map[string]slowFile{}})
	s.Cleanup(server.Close)
	s.useEndpoint(server.URL)
}

func (s *site) useEndpoint(url string) {
	s.s3 = &v1beta1.S3Destination{Bucket: "backups", Endpoint: url, Region: "here"}
	s.s3Secret = secretDir(s, map[string]string{"AWS_ACCESS_KEY_ID": "backup", "AWS_SECRET_ACCESS_KEY": "backup"})
}

func (s *slowS3) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ready := time.Now().Add(slowLatency + time.Duration(r.ContentLength)*time.Second/slowRate)
	file := slowFile{Key: strings.TrimPrefix(r.URL.Path, "/backups/"), Size: r.ContentLength}
	file.content, _ = io.ReadAll(io.LimitReader(r.Body, s.keeps))
	_, _ = io.CopyBuffer(struct{ io.Writer }{io.Discard}, r.Body, make([]byte, 256<<10))
	time.Sleep(time.Until(ready))
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case r.Method == http.MethodPut:
		s.files[file.Key] = file
	case file.Key == "":
		s.list(w, r.FormValue("prefix"), r.FormValue("start-after"))
	default:
		http.ServeContent(w, r, "", time.Unix(1, 0), bytes.NewReader(s.files[file.Key].content))
	}
}

func (s *slowS3) list(w io.Writer, prefix, after string) {
	type ListBucketResult struct{ Contents []slowFile }
	var result ListBucketResult
	for _, key := range slices.Sorted(maps.Keys(s.files)) {
		if strings.HasPrefix(key, prefix) && key > after {
			result.Contents = append(result.Contents, s.files[key])
		}
	}
	_ = xml.NewEncoder(w).Encode(result)
}
