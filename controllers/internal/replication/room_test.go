package replication

import (
	"fmt"
	"testing"

	"koperator.dev/koperator/internal/kafka"
)

// store puts a replica into a broker's first log directory.
func (f *Facts) store(id int32, topic string, partition int32, bytes int64) {
	dir := &f.LogDirs[id][0]
	dir.Partitions, dir.Sizes = append(dir.Partitions, kafka.TopicPartition{Topic: topic, Partition: partition}), append(dir.Sizes, bytes)
	dir.Bytes += bytes
}

// grow adds a partition on broker 100 that should get a second replica.
func (f *Facts) grow(topic string, partition int32, bytes int64) {
	f.Partitions = append(f.Partitions, kafka.Partition{Topic: topic, Partition: partition, Leader: 100, Replicas: []int32{100}, ISR: []int32{100}})
	f.Factors[topic] = 2
	f.store(100, topic, partition, bytes)
}

// The topic orders needs 50 of the 100 bytes of broker 101.
func TestRoom(t *testing.T) {
	inFlight := func(f *Facts) {
		f.grow("views", 0, 40)
		f.Partitions[1].Replicas = []int32{100, 101}
		f.Reassignments = []kafka.Reassignment{{TopicPartition: kafka.TopicPartition{Topic: "views"}, Adding: []int32{101}}}
	}
	secondVolume := func(f *Facts) {
		f.LogDirs[101], f.Sizes[101]["b"] = append(f.LogDirs[101], kafka.LogDir{Path: "b"}), 100
	}
	const refused, waits = "map[] map[] [orders]", "map[] map[] []"
	for name, c := range map[string]struct {
		change func(*Facts)
		want   string
	}{
		"up to the limit":            {func(f *Facts) { f.LogDirs[101][0].Bytes = 30 }, "map[orders-0:[100 101]] map[] []"},
		"beyond it":                  {func(f *Facts) { f.LogDirs[101][0].Bytes = 31 }, refused},
		"other files fill the disk":  {func(f *Facts) { f.LogDirs[101][0].TotalBytes, f.LogDirs[101][0].UsableBytes = 100, 55 }, refused},
		"half a topic is not copied": {func(f *Facts) { f.grow("orders", 1, 50) }, refused},
		"a small topic passes":       {func(f *Facts) { f.grow("orders", 1, 50); f.grow("views", 0, 40) }, "map[views-0:[100 101]] map[] [orders]"},
		"a copy has begun":           {func(f *Facts) { inFlight(f); f.store(101, "views", 0, 1) }, refused},
		"a copy has no volume yet":   {func(f *Facts) { inFlight(f); secondVolume(f) }, refused},
		"another volume has room":    {func(f *Facts) { f.LogDirs[101][0].Bytes = 31; secondVolume(f) }, "map[orders-0:[100 101]] map[101:map[orders-0:b]] []"},
		"the receiver is silent":     {func(f *Facts) { delete(f.LogDirs, 101) }, waits},
		"the leader is silent":       {func(f *Facts) { delete(f.LogDirs, 100) }, waits},
	} {
		t.Run(name, func(t *testing.T) {
			f := Facts{
				Cluster: kafka.Cluster{Brokers: map[int32]kafka.Broker{100: {}, 101: {}}}, Factors: map[string]int32{},
				LogDirs: map[int32][]kafka.LogDir{100: {{Path: "a"}}, 101: {{Path: "a"}}}, Sizes: map[int32]map[string]int64{100: {"a": 1000}, 101: {"a": 100}},
			}
			f.grow("orders", 0, 50)
			c.change(&f)
			plan := Next(f)
			if got := fmt.Sprint(plan.Reassign, plan.Dirs, plan.NoRoom); got != c.want || len(plan.Reassign)+len(plan.Blocked()) == 0 {
				t.Errorf("got %s, blocked by %v, want %s", got, plan.Blocked(), c.want)
			}
		})
	}
}

func TestSilentBrokerDoesNotCostARack(t *testing.T) {
	for _, c := range []struct{ answering, silent, want string }{
		{"a", "b", "map[]"},
		{"a", "a", "map[orders-0:[100 101]]"},
		{"b", "c", "map[orders-0:[100 101]]"},
		{"", "", "map[orders-0:[100 101]]"},
	} {
		f := Facts{
			Cluster: kafka.Cluster{Brokers: map[int32]kafka.Broker{100: {Rack: "a"}, 101: {Rack: c.answering}, 102: {Rack: c.silent}}}, Factors: map[string]int32{},
			LogDirs: map[int32][]kafka.LogDir{100: {{Path: "a"}}, 101: {{Path: "a"}}}, Sizes: map[int32]map[string]int64{100: {"a": 100}, 101: {"a": 100}},
		}
		f.grow("orders", 0, 50)
		if plan := Next(f); fmt.Sprint(plan.Reassign) != c.want || len(plan.Reassign)+len(plan.Blocked()) == 0 {
			t.Errorf("%+v: got %v, blocked by %v", c, plan.Reassign, plan.Blocked())
		}
	}
}
