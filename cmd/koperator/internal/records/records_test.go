package records

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

type world struct {
	*testing.T
	kafka *kfake.Cluster
	// at is the timestamp of the last record.
	at time.Time
}

func newWorld(t *testing.T, partitions int32) *world {
	kafka, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.SeedTopics(partitions, "pay.orders"), kfake.AllowAutoTopicCreation())
	w := &world{T: t, kafka: kafka, at: time.Now().Add(-time.Hour).Truncate(time.Second)}
	w.must(err)
	t.Cleanup(kafka.Close)
	return w
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) client(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(w.kafka.ListenAddrs()...))...)
	w.must(err)
	w.Cleanup(client.Close)
	return client
}

func (w *world) open() *Topic {
	topic, err := Open(w.Context(), w.client(), "pay.orders", AllPartitions)
	w.must(err)
	return topic
}

func (w *world) writer(options ...kgo.Opt) *kgo.Client {
	return w.client(append(options, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0))...)
}

func (w *world) write(client *kgo.Client, partition int32, values ...string) {
	for _, value := range values {
		w.at = w.at.Add(time.Second)
		w.must(client.ProduceSync(w.Context(), &kgo.Record{Topic: "pay.orders", Partition: partition, Value: []byte(value), Timestamp: w.at}).FirstErr())
	}
}

func (w *world) transact(outcome kgo.TransactionEndTry, values ...string) {
	client := w.writer(kgo.TransactionalID(values[0]))
	w.must(client.BeginTransaction())
	w.write(client, 0, values...)
	w.must(client.EndTransaction(w.Context(), outcome))
}

// read returns the values that a reader emits.
func (w *world) read(do func(*Reader, Spans) error) string {
	w.Helper()
	var values []string
	reader := &Reader{Topic: w.open(), Note: func(note string) { values = append(values, "("+note+")") }}
	reader.Emit = func(records []*kgo.Record) error {
		for _, record := range records {
			values = append(values, string(record.Value))
		}
		return nil
	}
	spans, err := reader.Committed(w.Context())
	w.must(err)
	w.must(do(reader, spans))
	return strings.Join(values, " ")
}

func (w *world) last(count int) string {
	return w.read(func(r *Reader, spans Spans) error { return r.Last(w.Context(), spans, count) })
}

func (w *world) all() string {
	return w.read(func(r *Reader, spans Spans) error { return r.Read(w.Context(), spans) })
}

func (w *world) want(got, want string) {
	w.Helper()
	if got != want {
		w.Errorf("got %q, want %q", got, want)
	}
}

func TestLastRecordsAreTheNewestOfAllPartitions(t *testing.T) {
	w := newWorld(t, 4)
	writer := w.writer()
	for i, partition := range []int32{2, 0, 0, 1, 0, 2, 1} {
		w.write(writer, partition, fmt.Sprint(i))
	}
	w.want(w.last(1), "6")
	w.want(w.last(4), "3 4 5 6")
	w.want(w.last(100), "0 1 2 3 4 5 6")
	if groups, err := kadm.NewClient(writer).ListGroups(t.Context()); err != nil || len(groups) > 0 {
		t.Errorf("looking has left the groups %v: %v", groups, err)
	}
}

func TestLastReadsNoOlderPartition(t *testing.T) {
	w := newWorld(t, 40)
	writer := w.writer()
	for partition := range int32(40) {
		w.write(writer, partition, "old", "old", fmt.Sprint(partition))
	}
	var fetched atomic.Int32
	w.kafka.ControlKey(kmsg.Fetch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		w.kafka.KeepControl()
		fetched.Add(int32(len(request.(*kmsg.FetchRequest).Topics[0].Partitions)))
		return nil, nil, false
	})
	w.want(w.last(2), "old 39")
	if fetched.Load() > 2 {
		t.Errorf("it has fetched from %d partitions", fetched.Load())
	}
}

func TestAbortedAndOpenTransactionsAreSkipped(t *testing.T) {
	w := newWorld(t, 1)
	w.transact(kgo.TryCommit, "a", "b")
	w.transact(kgo.TryAbort, "x1", "x2", "x3", "x4", "x5")
	w.transact(kgo.TryCommit, "c")
	aborted, open := w.writer(kgo.TransactionalID("aborted")), w.writer(kgo.TransactionalID("open"))
	w.must(errors.Join(aborted.BeginTransaction(), open.BeginTransaction()))
	w.write(aborted, 0, "x6")
	w.write(open, 0, "pending")
	w.must(aborted.EndTransaction(t.Context(), kgo.TryAbort)) // its marker is beyond what can be read
	w.want(w.all(), "a b c")
	w.want(w.last(2), "b c")
}

func TestFollowingOutlastsDeletionAndANewLeader(t *testing.T) {
	w := newWorld(t, 1)
	writer := w.writer()
	w.write(writer, 0, "a", "b", "c")
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	got := w.read(func(r *Reader, _ Spans) error {
		w.must(r.Delete(ctx, Spans{0: {0, 2}}))
		w.must(w.kafka.MoveTopicPartition("pay.orders", 0, 1-r.Partitions[0].Leader))
		emit, seen := r.Emit, 0
		r.Emit = func(records []*kgo.Record) error {
			if seen++; seen == 1 {
				w.write(w.writer(), 0, "d")
			} else {
				stop()
			}
			return emit(records)
		}
		if err := r.Read(ctx, Spans{0: {0, Endless}}); !errors.Is(err, context.Canceled) {
			return err
		}
		return nil
	})
	w.want(got, "(offsets 0 to 1 of partition 0 were deleted before they could be read) c d")
}

func TestWrongNamesChangeNothing(t *testing.T) {
	w := newWorld(t, 2)
	for range 2 { // the first attempt has created no topic
		_, err := Open(t.Context(), w.client(), "pay.order", AllPartitions)
		w.want(fmt.Sprint(err), `there is no topic "pay.order". Did you mean one of these: pay.orders`)
	}
	_, err := Open(t.Context(), w.client(), "pay.orders", 2)
	w.want(fmt.Sprint(err), "topic pay.orders has no partition 2, only 0 to 1")
}

func TestWriteStopsAtABadLine(t *testing.T) {
	w := newWorld(t, 1)
	topic, err := Open(t.Context(), w.client(ProducerOptions(AllPartitions)...), "pay.orders", AllPartitions)
	w.must(err)
	written, err := topic.Write(t.Context(), Lines(strings.NewReader("\ufeffa\r\n\nb"), false))
	w.want(fmt.Sprint(written.Count, err), "2 <nil>")
	written, err = topic.Write(t.Context(), Lines(strings.NewReader(`{"value": {"n": 1}}`+"\n"+`{"vaule": "d"}`+"\n"+`{"value": "e"}`), true))
	if written.Count != 1 || !strings.Contains(fmt.Sprint(err), `line 2 is not a record`) {
		t.Errorf("wrote %d: %v", written.Count, err)
	}
	_, err = topic.Write(t.Context(), Lines(strings.NewReader(strings.Repeat("x", 2<<20)+"\nafter"), false))
	if !strings.Contains(fmt.Sprint(err), "line 1 is larger") {
		t.Errorf("a large record: %v", err)
	}
	w.want(w.all(), `a b {"n": 1}`)
}

func TestNoRecordDisturbsTheTerminal(t *testing.T) {
	for _, data := range [][]byte{[]byte("\x1b[2J"), []byte("a\nb\r"), []byte("\u009b31m\x7f"), []byte("\u202eevil"), {0xff, 0, 0x9b}, {}, nil, []byte("grüß <b>")} {
		record := &kgo.Record{Key: data, Value: data, Headers: []kgo.RecordHeader{{Key: strings.ToValidUTF8(string(data), ""), Value: data}}}
		document, err := JSON(record)
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range []string{Line(record), document} {
			if strings.ContainsAny(line, "\x1b\n\r\u009b\x7f\u202e\x00\ufffd") {
				t.Errorf("%q is printed as %q", data, line)
			}
		}
		back, err := ParseJSON([]byte(document))
		if err != nil {
			t.Fatal(err)
		}
		for _, got := range [][]byte{back.Key, back.Value, back.Headers[0].Value} {
			if !slices.Equal(got, data) || (got == nil) != (data == nil) {
				t.Errorf("%q comes back from %s as %q", data, document, got)
			}
		}
	}
}

func TestParseTime(t *testing.T) {
	now := time.Date(2027, 3, 2, 10, 30, 0, 0, time.FixedZone("", 3600))
	for text, want := range map[string]string{
		"90m": "03-02T08:00", "-90m": "03-02T08:00", "2d": "02-28T09:30", "09:00": "03-02T08:00", "9:00": "03-02T08:00", " 09:00Z ": "03-02T09:00",
		"09:00 UTC": "03-02T09:00", "2027-03-01": "02-28T23:00", "2027-03-01 09:00": "03-01T08:00", "2027-03-01t09:00:00.5z": "03-01T09:00",
		"2027-03-01T09:00:00-05:00": "03-01T14:00", "11:00": "in the future", "": "not a time", "5": "not a time", "9am": "not a time", "1.5d": "not a time",
		"01/03/2027": "not a time", "2027-02-30": "not a time", "09:00 CET": "not a time", "1969-01-01": "not a time",
	} {
		at, err := ParseTime(text, now)
		if got := fmt.Sprint(at.UTC().Format(time.RFC3339), err); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}
