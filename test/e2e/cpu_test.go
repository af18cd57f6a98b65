//go:build e2e

package e2e

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"koperator.dev/koperator/test/internal/cputime"
)

// cpu tells a starved machine from a slow product.
var cpu cpuHistory

// Above this CPU use, a figure says more about the machine than about Koperator.
const starved = 0.8

type cpuHistory struct {
	mu      sync.Mutex
	samples []cputime.Sample
}

// record runs for as long as the process.
func (h *cpuHistory) record() {
	for ; ; time.Sleep(time.Second) {
		h.mu.Lock()
		h.samples = append(h.samples, cputime.Read())
		h.mu.Unlock()
	}
}

// during returns the CPU use between the samples that enclose a period.
func (h *cpuHistory) during(p period) cputime.Use {
	h.mu.Lock()
	defer h.mu.Unlock()
	from, to := h.samples[0], cputime.Read()
	for _, sample := range h.samples {
		if sample.At.Before(p.from) {
			from = sample
		}
		if sample.At.After(p.to) {
			to = sample
			break
		}
	}
	return to.UseSince(from)
}

// use describes how busy the machine has been until now.
func (h *cpuHistory) use(last time.Duration) string {
	now := time.Now()
	return fmt.Sprintf("CPU use %s in the last %.0f s", h.during(period{now.Add(-last), now}), last.Seconds())
}

// logSpeed logs a figure that depends on the machine.
func logSpeed(t *testing.T, format string, args ...any) {
	t.Helper()
	t.Logf("SPEED: %s (%s)", fmt.Sprintf(format, args...), cpu.use(time.Minute))
}
