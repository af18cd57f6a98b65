package desired

import (
	"math"
	"testing"
)

func TestMaxHeap(t *testing.T) {
	for options, want := range map[string]int64{
		"-Xms512m -Xmx512m":       512 << 20,
		"-Xmx1g -Xmx6G -Xms1g":    6 << 30,
		"-Xmx1048576":             1 << 20,
		"-XX:MaxRAMPercentage=50": math.MaxInt64,
		"-Xmx$(HEAP)":             math.MaxInt64,
	} {
		if got := MaxHeap(options); got != want {
			t.Errorf("MaxHeap(%q) = %d, want %d", options, got, want)
		}
	}
}
