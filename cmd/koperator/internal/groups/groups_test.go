package groups

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/cmd/koperator/internal/records"
)

// world has two partitions with ten records each, one per minute up to a minute ago.
type world struct {
	*testing.T
	Kafka
	seeds kgo.Opt
	now   time.Time
}

func newWorld(t *testing.T) *world {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.SeedTopics(2, "orders", "refunds"))
	w := &world{T: t, now: time.Now()}
	w.must(err)
	t.Cleanup(cluster.Close)
	w.seeds = kgo.SeedBrokers(cluster.ListenAddrs()...)
	w.Kafka = New(w.connect(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0)))
	for i := range 20 {
		record := &kgo.Record{Topic: "orders", Partition: int32(i % 2), Timestamp: w.now.Add(time.Duration(i/2-10) * time.Minute)}
		w.must(w.client.ProduceSync(t.Context(), record).FirstErr())
	}
	return w
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, w.seeds)...)
	w.must(err)
	w.Cleanup(client.Close)
	return client
}

func (w *world) commit(group, topic string, offsets ...int64) {
	var all kadm.Offsets
	for partition, offset := range offsets {
		all.AddOffset(topic, int32(partition), offset, -1)
	}
	w.must(w.admin.CommitAllOffsets(w.Context(), group, all))
}

func (w *world) get(name string) *Group {
	g, err := w.Get(w.Context(), name)
	w.must(err)
	return g
}

func TestGroupsAreSortedByLagWithItsAgeAndMembers(t *testing.T) {
	w := newWorld(t)
	w.commit("done", "orders", 10, 10)
	w.commit("stuck", "orders", 2, 10)
	w.connect(kgo.ConsumerGroup("stuck"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(), kgo.ClientID("billing-1")).PollRecords(t.Context(), 1)
	w.must(w.Move(t.Context(), &Group{Name: "jobs", Type: typeShare}, []Move{{TopicPartition: (&Position{Topic: "orders"}).key(), To: 7}}))
	all, err := w.List(t.Context(), w.now)
	w.must(err)
	SortByLag(all)
	var got []string
	for _, g := range all {
		got = append(got, fmt.Sprintf("%s %d", g.Name, *g.Lag))
	}
	if want := "[stuck 8 jobs 3 done 0]"; fmt.Sprint(got) != want {
		t.Fatalf("got %v, want %s", got, want)
	}
	if age := *all[0].AgeSeconds; age < 7*60 || age > 9*60 {
		t.Errorf("a record of eight minutes ago has waited for %d s", age)
	}
	if members := all[0].Partitions[0].Members; len(members) != 1 || !strings.HasPrefix(members[0].Label(), "billing-1 at 127.0.0.1") {
		t.Errorf("the stuck partition is read by %v", members)
	}
	if err := w.Move(t.Context(), all[0], []Move{{TopicPartition: all[0].Partitions[0].key(), To: 5}}); !errors.Is(err, ErrNotEmpty) {
		t.Errorf("moving a group with members: %v", err)
	}
}

func TestSeekPlans(t *testing.T) {
	w := newWorld(t)
	w.commit("billing", "orders", 4, 8)
	w.commit("one-stuck", "orders", 4, 10)
	w.commit("two-topics", "orders", 4, 10)
	w.commit("two-topics", "refunds", 0)
	const all = records.AllPartitions
	for _, c := range []struct {
		group, to string
		by        int64
		partition int32
		want      string
	}{
		{"billing", "earliest", 0, all, "[{{orders 0} 4 0} {{orders 1} 8 0}]"},
		{"billing", "LATEST", 0, 1, "[{{orders 1} 8 10}]"},
		{"billing", "3m30s", 0, all, "[{{orders 0} 4 7} {{orders 1} 8 7}]"},
		{"billing", "1s", 0, 0, "[{{orders 0} 4 10}]"},
		{"billing", "6", 0, 1, "[{{orders 1} 8 6}]"},
		{"billing", "6", 0, all, "add --partition"},
		{"billing", "11", 0, 1, "choose one from 0 to 10"},
		{"billing", "-1", 0, 1, "write --by -1"},
		{"billing", "orders:1=3", 0, all, "[{{orders 1} 8 3}]"},
		{"billing", "orders:2=3", 0, all, "does not exist"},
		{"billing", "orders:1=3,orders:1=4", 0, all, "twice"},
		{"billing", "yesterday", 0, all, "not a time"},
		{"billing", "", 1, all, "each would lose some"},
		{"billing", "", 1 << 62, 1, "[{{orders 1} 8 10}]"},
		{"billing", "", -6, all, "[{{orders 0} 4 0} {{orders 1} 8 2}]"},
		{"one-stuck", "", 1, all, "[{{orders 0} 4 5}]"},
		{"two-topics", "3", 0, 0, "needs one --topic"},
	} {
		target, err := Target{By: c.by}, error(nil)
		if c.to != "" {
			target, err = ParseTarget(c.to, w.now)
		}
		var moves []Move
		if err == nil {
			moves, err = w.Plan(t.Context(), w.get(c.group), Seek{Target: target, Partition: c.partition})
		}
		var got []string
		for _, m := range moves {
			got = append(got, fmt.Sprintf("{{%s %d} %d %d}", m.Topic, m.Partition, m.From, m.To))
		}
		if text := fmt.Sprint(got, err); !strings.Contains(text, c.want) {
			t.Errorf("%+v: got %s", c, text)
		}
	}
}

func TestUndoReturnsToWhereTheGroupStopped(t *testing.T) {
	w := newWorld(t)
	w.commit("billing", "orders", 4, 10)
	replay, skip := Seek{Target: Target{IsEarliest: true}, Partition: records.AllPartitions}, Seek{Target: Target{By: 1}, Partition: records.AllPartitions}
	replays, err := w.Plan(t.Context(), w.get("billing"), replay)
	w.must(err)
	skips, err := w.Plan(t.Context(), w.get("billing"), skip)
	w.must(err)
	w.commit("billing", "orders", 6, 10) // its members go on until they are stopped
	if _, err := skip.Rebase(skips, w.get("billing")); err == nil {
		t.Error("it skips another record than that of the preview")
	}
	replays, err = replay.Rebase(replays, w.get("billing"))
	w.must(err)
	w.must(w.Move(t.Context(), w.get("billing"), replays))
	if got := w.get("billing").Partitions[0].Offset; got != 0 || Undo(replays) != "orders:0=6,orders:1=10" {
		t.Errorf("the group is at %d, and the undo is %s", got, Undo(replays))
	}
}
