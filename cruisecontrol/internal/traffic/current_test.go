package traffic

import (
	"testing"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

func TestCurrentForgetsThePeak(t *testing.T) {
	var meter Meter
	var size int64
	tp, now := kafka.TopicPartition{Topic: "t"}, time.Unix(0, 0)
	write := func(perSecond int64) {
		now, size = now.Add(time.Minute), size+60*perSecond
		meter.Add(Sample{
			At: now, Partitions: []kafka.Partition{{Topic: "t"}},
			LogDirs: map[int32][]kafka.LogDir{0: {{Partitions: []kafka.TopicPartition{tp}, Sizes: []int64{size}}}},
			Offsets: map[kafka.TopicPartition]kafka.Offsets{tp: {End: size / 100, Committed: 2 * size / 100, Groups: 2}},
		})
	}
	for range 60 {
		write(5000)
	}
	for _, want := range []Rate{{100, 200}, {}} {
		if write(want.Write); meter.Current(tp) != want {
			t.Errorf("got %+v, want %+v", meter.Current(tp), want)
		}
	}
}
