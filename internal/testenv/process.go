package testenv

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
)

// Process is the id of a process whose costs a benchmark reports.
type Process int

// ResidentMiB is the memory that the process has resident.
func (p Process) ResidentMiB(t testing.TB) float64 {
	t.Helper()
	pages, _ := strconv.Atoi(strings.Fields(p.read(t, "statm"))[1])
	return float64(pages*os.Getpagesize()) / (1 << 20)
}

// CPUSeconds is what the process has used so far. Its clock has a hundred ticks a second on all architectures of Linux that Go knows.
func (p Process) CPUSeconds(t testing.TB) float64 {
	t.Helper()
	text := p.read(t, "stat")
	fields := strings.Fields(text[strings.LastIndex(text, ")")+1:])
	user, _ := strconv.Atoi(fields[11])
	system, _ := strconv.Atoi(fields[12])
	return float64(user+system) / 100
}

func (p Process) read(t testing.TB, file string) string {
	t.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", p, file))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
