package throttle

import (
	"slices"
	"testing"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

func TestBackoff(t *testing.T) {
	for name, test := range map[string]struct {
		speed int64
		lag   time.Duration
		// want are the successive limits in MiB/s.
		want []int64
	}{
		"a brief lag":              {110, 15 * time.Second, []int64{0}},
		"half the speed is enough": {110, 30 * time.Second, []int64{0, 55, 69, 86, 108, 135, 169, 0}},
		"a replica is stuck":       {110, time.Hour, []int64{0, 55, 28, 14, 18, 22, 28, 35, 44, 55, 69, 86, 108, 135, 169, 0}},
		"the copies are slow":      {1, time.Hour, []int64{0}},
	} {
		var b Backoff
		var rates []int64
		for elapsed := time.Duration(0); elapsed < time.Hour; elapsed += time.Second {
			load := Load{Speed: test.speed << 20}
			if elapsed < test.lag {
				load.Lagging = 1
			}
			b = b.Next(time.Unix(0, 0).Add(elapsed), load)
			rates = append(rates, b.Rate()>>20)
		}
		if rates = slices.Compact(rates); !slices.Equal(rates, test.want) {
			t.Errorf("%s: got %v, want %v", name, rates, test.want)
		}
	}
}

// Broker 1 lags, 2 is down, 3 has a failed volume, and 4 and 5 receive copies.
func TestCopiesAndOfflineReplicasDoNotCountAsLagging(t *testing.T) {
	cluster := &kafka.Cluster{
		Brokers:       map[int32]kafka.Broker{0: {}, 1: {}, 2: {Fenced: true}, 3: {}, 4: {}, 5: {}},
		Partitions:    []kafka.Partition{{Replicas: []int32{0, 1, 2, 3, 4, 5}, ISR: []int32{0}, Offline: []int32{3}}},
		Reassignments: []kafka.Reassignment{{Adding: []int32{4, 5}}},
	}
	if got := LoadOf(cluster, nil, 100); got != (Load{Lagging: 1, Speed: 100}) {
		t.Errorf("got %+v", got)
	}
}
