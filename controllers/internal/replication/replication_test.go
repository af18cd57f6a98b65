package replication

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"koperator.dev/koperator/internal/kafka"
)

// clusterOf has brokers 100 to 105 in the racks a, b and c, and one topic.
func clusterOf(partitions ...kafka.Partition) kafka.Cluster {
	c := kafka.Cluster{Brokers: map[int32]kafka.Broker{}}
	for i := range int32(6) {
		c.Brokers[100+i] = kafka.Broker{ID: 100 + i, Rack: string("abc"[i%3])}
	}
	for i, p := range partitions {
		p.Topic, p.Partition = "orders", int32(i)
		p.MinISR = max(p.MinISR, 1)
		if p.ISR == nil {
			p.ISR = p.Replicas
		}
		c.Partitions = append(c.Partitions, p)
	}
	return c
}

// unlimited lets all brokers answer without any log directory, so that they have room for everything.
func unlimited(f Facts) Facts {
	f.LogDirs = map[int32][]kafka.LogDir{}
	for id := range f.Brokers {
		f.LogDirs[id] = nil
	}
	return f
}

func TestNext(t *testing.T) {
	for name, c := range map[string]struct {
		cluster kafka.Cluster
		change  func(*Facts)
		factor  int32
		want    [][]int32 // by partition; nil if it stays
		waits   string
	}{
		"new replicas are in other racks, on the brokers with the fewest": {
			cluster: clusterOf(kafka.Partition{Leader: 100, Replicas: []int32{100}}, kafka.Partition{Leader: 101, Replicas: []int32{101}}),
			factor:  3, want: [][]int32{{100, 102, 104}, {101, 103, 105}},
		},
		"what is right stays": {
			cluster: clusterOf(kafka.Partition{Leader: 100, Replicas: []int32{100, 101}}), factor: 2, want: [][]int32{nil},
		},
		"a broker that leaves or is fenced gets nothing": {
			cluster: clusterOf(kafka.Partition{Leader: 100, Replicas: []int32{100}}),
			change: func(f *Facts) {
				f.Leaving = map[int32]bool{101: true}
				f.Brokers[102] = kafka.Broker{ID: 102, Rack: "c", Fenced: true}
			},
			factor: 3, want: [][]int32{{100, 104, 105}},
		},
		"more replicas than brokers wait": {
			cluster: clusterOf(kafka.Partition{Leader: 100, Replicas: []int32{100}}), factor: 8, want: [][]int32{nil}, waits: "it needs 8 brokers, but only 6 can hold it: add 2 brokers",
		},
		"the leader stays, and what is out of sync goes first": {
			cluster: clusterOf(kafka.Partition{Leader: 102, Replicas: []int32{100, 101, 102}, ISR: []int32{100, 102}}), factor: 2, want: [][]int32{{100, 102}},
		},
		"of two replicas in a rack, one goes": {
			cluster: clusterOf(kafka.Partition{Leader: 100, Replicas: []int32{100, 103, 101}}), factor: 2, want: [][]int32{{100, 101}},
		},
		"producers keep what they need": {
			cluster: clusterOf(kafka.Partition{Leader: 100, Replicas: []int32{100, 101, 102}, ISR: []int32{100}, MinISR: 2}),
			factor:  2, want: [][]int32{nil}, waits: "only 1 of the replicas that would stay are in sync",
		},
		"a broker that is about to stop does not count": {
			cluster: clusterOf(kafka.Partition{Leader: 101, Replicas: []int32{100, 101, 102}, MinISR: 2}),
			change:  func(f *Facts) { f.Stopping = map[int32]bool{100: true} },
			factor:  2, want: [][]int32{{101, 102}},
		},
		"nor if it leads": {
			cluster: clusterOf(kafka.Partition{Leader: 100, Replicas: []int32{100, 101, 102}, ISR: []int32{100, 101}}),
			change:  func(f *Facts) { f.Stopping = map[int32]bool{100: true} },
			factor:  1, want: [][]int32{{101}},
		},
		"a broker that may be fine does not give way to one that lags": {
			cluster: clusterOf(kafka.Partition{Leader: 100, Replicas: []int32{100, 101, 102}, ISR: []int32{100, 102}}),
			change:  func(f *Facts) { f.Doubted = map[int32]bool{102: true} },
			factor:  2, want: [][]int32{nil}, waits: "not certain yet whether broker 102 stays in the ISR",
		},
		"nor does one that is about to stop": {
			cluster: clusterOf(kafka.Partition{Leader: 100, Replicas: []int32{100, 101, 102}, ISR: []int32{100, 102}}),
			change:  func(f *Facts) { f.Stopping = map[int32]bool{102: true} },
			factor:  2, want: [][]int32{{100, 102}},
		},
		"the only good copy stays, wherever it is": {
			cluster: clusterOf(kafka.Partition{Leader: 100, Replicas: []int32{100, 101}, ISR: []int32{100}}),
			change:  func(f *Facts) { f.Stopping, f.Leaving = map[int32]bool{100: true}, map[int32]bool{100: true} },
			factor:  1, want: [][]int32{nil}, waits: "only 0 of the replicas that would stay are in sync on a broker that keeps running",
		},
		"a broker that leaves loses its replica first": {
			cluster: clusterOf(kafka.Partition{Leader: 100, Replicas: []int32{100, 101, 102}}),
			change:  func(f *Facts) { f.Leaving = map[int32]bool{101: true} },
			factor:  2, want: [][]int32{{100, 102}},
		},
		"a partition without a leader waits": {
			cluster: clusterOf(kafka.Partition{Leader: -1, Replicas: []int32{100, 101}}), factor: 1, want: [][]int32{nil}, waits: "no leader",
		},
		"a partition that moves is left alone": {
			cluster: clusterOf(kafka.Partition{Leader: 100, Replicas: []int32{100, 101}}),
			change: func(f *Facts) {
				f.Reassignments = []kafka.Reassignment{{TopicPartition: kafka.TopicPartition{Topic: "orders"}, Adding: []int32{101}}}
			},
			factor: 3, want: [][]int32{nil},
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := Facts{Cluster: c.cluster, Factors: map[string]int32{"orders": c.factor}}
			if c.change != nil {
				c.change(&f)
			}
			plan := Next(unlimited(f))
			for i, want := range c.want {
				if got := plan.Reassign[kafka.TopicPartition{Topic: "orders", Partition: int32(i)}]; !slices.Equal(got, want) {
					t.Errorf("partition %d gets %v, want %v", i, got, want)
				}
			}
			if plan.Waits == "" != (c.waits == "") || !strings.Contains(plan.Waits, c.waits) {
				t.Errorf("got %q, want %q", plan.Waits, c.waits)
			}
		})
	}
}

// However many partitions change, no broker receives more than a few at a time, and in the end all are spread evenly.
func TestPace(t *testing.T) {
	var partitions []kafka.Partition
	for range 300 {
		partitions = append(partitions, kafka.Partition{Leader: 100, Replicas: []int32{100}})
	}
	f := Facts{Cluster: clusterOf(partitions...), Factors: map[string]int32{"orders": 3}}
	for round := 1; ; round++ {
		plan := Next(unlimited(f))
		if len(plan.Reassign) == 0 {
			break
		}
		copies := map[int32]int{}
		for name, target := range plan.Reassign {
			p := &f.Partitions[name.Partition]
			for _, id := range target[len(p.Replicas):] {
				copies[id]++
			}
			p.Replicas, p.ISR = target, target
		}
		if most := slices.Max(slices.Collect(maps.Values(copies))); most > copiesPerBroker || round > 200 {
			t.Fatalf("round %d: a broker receives %d replicas at once", round, most)
		}
	}
	replicas := map[int32]int{}
	for _, p := range f.Partitions {
		if len(p.Replicas) != 3 {
			t.Fatalf("partition %d has the replicas %v", p.Partition, p.Replicas)
		}
		for _, id := range p.Replicas {
			replicas[id]++
		}
	}
	delete(replicas, 100) // has had all
	counts := slices.Sorted(maps.Values(replicas))
	if counts[len(counts)-1]-counts[0] > 60 {
		t.Errorf("the replicas are spread unevenly: %v", replicas)
	}
}

// BenchmarkNext is a plan while all 500 brokers are busy, and most of 100,000 partitions wait.
func BenchmarkNext(b *testing.B) {
	f := Facts{Cluster: kafka.Cluster{Brokers: map[int32]kafka.Broker{}}, Factors: map[string]int32{"orders": 3}}
	for id := range int32(500) {
		f.Brokers[id] = kafka.Broker{ID: id, Rack: string("abc"[id%3])}
		for range copiesPerBroker {
			f.Reassignments = append(f.Reassignments, kafka.Reassignment{TopicPartition: kafka.TopicPartition{Topic: "others"}, Adding: []int32{id}})
		}
	}
	for i := range int32(100_000) {
		replicas := []int32{i % 500}
		f.Partitions = append(f.Partitions, kafka.Partition{Topic: "orders", Partition: i, Leader: replicas[0], Replicas: replicas, ISR: replicas, MinISR: 1})
	}
	f = unlimited(f)
	for b.Loop() {
		Next(f)
	}
}
