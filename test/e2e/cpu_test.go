//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"
)

// cpu tells a starved machine from a slow product.
var cpu cpuHistory

// cpuSample has the ticks of all cores since the machine has started.
type cpuSample struct {
	at        time.Time
	idle, all float64
}

type cpuHistory struct {
	mu      sync.Mutex
	samples []cpuSample
}

// record runs for as long as the process, or until it finds no /proc/stat.
func (h *cpuHistory) record() {
	for ; ; time.Sleep(time.Second) {
		text, err := os.ReadFile("/proc/stat")
		if err != nil {
			return
		}
		var user, nice, system, idle, ioWait, irq, softIRQ, stolen float64
		if _, err := fmt.Sscanf(string(text), "cpu %f %f %f %f %f %f %f %f", &user, &nice, &system, &idle, &ioWait, &irq, &softIRQ, &stolen); err != nil {
			return
		}
		h.mu.Lock()
		h.samples = append(h.samples, cpuSample{time.Now(), idle + ioWait, user + nice + system + idle + ioWait + irq + softIRQ + stolen})
		h.mu.Unlock()
	}
}

// use describes how busy the machine has been in the last period.
func (h *cpuHistory) use(period time.Duration) string {
	h.mu.Lock()
	defer h.mu.Unlock()
	first := slices.IndexFunc(h.samples, func(s cpuSample) bool { return time.Since(s.at) <= max(period, 3*time.Second) })
	if first < 0 || first == len(h.samples)-1 {
		return "CPU use unknown"
	}
	from, to := h.samples[first], h.samples[len(h.samples)-1]
	return fmt.Sprintf("CPU %.0f%% busy in the last %.0f s", 100*(1-(to.idle-from.idle)/(to.all-from.all)), to.at.Sub(from.at).Seconds())
}

// logSpeed logs a figure that depends on the machine. Above 80% of CPU, it says more about the machine than about Koperator.
func logSpeed(t *testing.T, format string, args ...any) {
	t.Helper()
	t.Logf("SPEED: %s (%s)", fmt.Sprintf(format, args...), cpu.use(time.Minute))
}
