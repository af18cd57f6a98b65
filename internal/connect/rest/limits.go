package rest

import (
	"fmt"
	"io"

	"koperator.dev/koperator/internal/connect"
)

// Limits on one response. A few bytes can become a large value, so responses are decoded as they arrive, and what is kept is counted.
const (
	maxResponse = 8 << 20
	maxTokens   = 250_000
	maxDepth    = 32

	// maxConnectors leaves room for those that a set's spec no longer has.
	maxConnectors     = 200
	maxTasks          = 5000
	maxTasksPerWorker = 500
	maxMetricLine     = 16 << 10
)

// budget bounds the memory of one decoding.
type budget struct{ longestText, kept int }

var (
	// listBudget is for the list of connectors, with their stack traces. A set reads one at a time.
	listBudget = budget{longestText: 256 << 10, kept: 2 << 20}
	// callBudget is for the calls that run side by side.
	callBudget = budget{longestText: 32 << 10, kept: 64 << 10}
)

func exceeds(format string, args ...any) error {
	return &connect.LimitError{What: fmt.Sprintf(format, args...)}
}

// boundedReader fails once it has passed on left bytes.
type boundedReader struct {
	io.Reader
	left int
	err  error
}

func (r *boundedReader) Read(into []byte) (int, error) {
	if r.left < 0 {
		return 0, r.err
	}
	const chunk = 4 << 10 // so that a decoder reads little ahead
	n, err := r.Reader.Read(into[:min(len(into), chunk)])
	r.left -= n
	return n, err
}

func bounded(body io.Reader) io.Reader {
	return &boundedReader{body, maxResponse - 1, exceeds("is larger than %d MiB", maxResponse>>20)}
}
