package usage

import (
	"testing"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

func TestMeterFollowsOneInSyncReplica(t *testing.T) {
	type sample struct {
		leader int32 // -1 if the metadata lacks the partition
		isr    []int32
		sizes  map[int32]int64
	}
	both := []int32{1, 2}
	for name, c := range map[string]struct {
		first, second sample
		want          int64
	}{
		"a follower catches up in the ISR": {sample{2, both, map[int32]int64{1: 0, 2: 900}}, sample{2, both, map[int32]int64{1: 1050, 2: 1050}}, 10},
		"the leader changes":               {sample{2, both, map[int32]int64{1: 900, 2: 0}}, sample{1, both, map[int32]int64{1: 1050, 2: 150}}, 10},
		"the leader does not answer":       {sample{2, both, map[int32]int64{1: 0}}, sample{2, both, map[int32]int64{1: 150}}, 10},
		"only a lagging replica answers":   {sample{2, []int32{2}, map[int32]int64{1: 0}}, sample{2, []int32{2}, map[int32]int64{1: 900}}, 0},
		"it has just joined the ISR":       {sample{2, []int32{2}, map[int32]int64{1: 0}}, sample{2, both, map[int32]int64{1: 900}}, 0},
		"retention deletes a segment":      {sample{2, both, map[int32]int64{2: 900}}, sample{2, both, map[int32]int64{2: 150}}, 0},
		"the metadata omits the topic":     {sample{-1, nil, map[int32]int64{1: 0}}, sample{-1, nil, map[int32]int64{1: 150}}, 10},
	} {
		meter, now, stored := Meter{}, time.Unix(0, 0), []kafka.TopicPartition{{Topic: "t"}}
		var writes Writes
		for _, s := range []sample{c.first, c.second} {
			var partitions []kafka.Partition
			if s.leader >= 0 {
				partitions = []kafka.Partition{{Topic: "t", Leader: s.leader, ISR: s.isr}}
			}
			dirs := map[int32][]kafka.LogDir{}
			for id, bytes := range s.sizes {
				dirs[id] = []kafka.LogDir{{Partitions: stored, Sizes: []int64{bytes}}}
			}
			writes, now = meter.Read(partitions, dirs, now), now.Add(15*time.Second)
		}
		if got := writes.To(&kafka.LogDir{Partitions: stored}); got != c.want {
			t.Errorf("%s: got %d bytes per second, want %d", name, got, c.want)
		}
	}
}
