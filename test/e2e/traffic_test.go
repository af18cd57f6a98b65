//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// traffic is a producer that never stops: it writes numbered records with acks=all, and remembers which ones Kafka has
// acknowledged. None of those may ever be missing.
type traffic struct {
	topic string
	// padding is the key of every record.
	padding []byte
	// deliveryTimeout, if set, makes a slower write count as failed. The client itself retries indefinitely.
	deliveryTimeout time.Duration
	// stop ends the producer, and done is closed when it has its last answer.
	stopped context.Context
	stop    context.CancelFunc
	done    chan struct{}

	mu     sync.Mutex
	acked  map[int]position
	failed error
	// waits has the time from sending each record to its acknowledgement.
	waits []period
	// worst is the longest time that one record waited for its acknowledgement, worstAt when it was sent, and worstOn its partition.
	worst   time.Duration
	worstAt time.Time
	worstOn int32
}

// position is where Kafka stored a record.
type position struct {
	partition int32
	offset    int64
}

const (
	betweenRecords = 10 * time.Millisecond
	// linger batches the records. With a request for each, small brokers use a whole core, and others take minutes to start.
	linger = 200 * time.Millisecond
)

// startTraffic writes to a topic, a hundred records a second, until the traffic is ended.
func (c *testCluster) startTraffic(t *testing.T, topic string, options ...kgo.Opt) *traffic {
	t.Helper()
	return c.startTrafficThrough(t, topic, c.seeds(t), options...)
}

// startTrafficThrough does so by a listener that is found at seeds.
func (c *testCluster) startTrafficThrough(t *testing.T, topic string, seeds []string, options ...kgo.Opt) *traffic {
	t.Helper()
	tr := newTraffic(t, topic)
	tr.begin(c.dialAt(t, seeds, slices.Concat(producing(topic), []kgo.Opt{kgo.ProducerLinger(linger)}, options)...), cmp.Or(c.pace, betweenRecords))
	tr.waitForMore(t, patience, "before the story begins")
	tr.takeWorst() // The first record also waits for connections.
	return tr
}

// producing are the options of a client that writes to a topic.
func producing(topic string) []kgo.Opt {
	return []kgo.Opt{kgo.DefaultProduceTopic(topic), kgo.RequiredAcks(kgo.AllISRAcks()), kgo.ProducerLinger(0), kgo.RecordPartitioner(kgo.RoundRobinPartitioner())}
}

func newTraffic(t *testing.T, topic string) *traffic {
	tr := &traffic{topic: topic, done: make(chan struct{}), acked: map[int]position{}}
	tr.stopped, tr.stop = context.WithCancel(context.Background())
	t.Cleanup(tr.stop)
	return tr
}

// begin writes with a client.
func (tr *traffic) begin(cl *kgo.Client, pace time.Duration) {
	go func() {
		defer close(tr.done)
		tr.produce(cl, pace)
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		if err := cl.Flush(ctx); err != nil {
			tr.fail(fmt.Errorf("records were never acknowledged: %w", err))
		}
	}()
}

// takeWorst returns the longest time that one record waited since it was last asked for.
func (tr *traffic) takeWorst() time.Duration {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	worst := tr.worst
	tr.worst = 0
	return worst
}

// logWorst says when and where one record waited longest, to compare it with the logs of that time.
func (tr *traffic) logWorst(t *testing.T) {
	t.Helper()
	tr.mu.Lock()
	defer tr.mu.Unlock()
	t.Logf("the longest wait on %s was %s from %s, on partition %d", tr.topic, seconds(tr.worst), tr.worstAt.Format(time.TimeOnly), tr.worstOn)
}

func (tr *traffic) produce(cl *kgo.Client, pace time.Duration) {
	ticker := time.NewTicker(pace)
	defer ticker.Stop()
	for number := 0; ; number++ {
		sent := time.Now()
		// Not with tr.stopped: what has been sent is waited for.
		cl.Produce(context.Background(), kgo.KeySliceRecord(tr.padding, []byte(strconv.Itoa(number))), func(r *kgo.Record, err error) {
			tr.acknowledged(number, position{r.Partition, r.Offset}, sent, err)
		})
		select {
		case <-tr.stopped.Done():
			return
		case <-ticker.C:
		}
	}
}

func (tr *traffic) fail(err error) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.failed = errors.Join(tr.failed, err)
}

func (tr *traffic) failure() error {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return tr.failed
}

func (tr *traffic) acknowledged(number int, at position, sent time.Time, err error) {
	if waited := time.Since(sent); err == nil && tr.deliveryTimeout > 0 && waited > tr.deliveryTimeout {
		err = fmt.Errorf("acknowledged only after %s", seconds(waited))
	}
	if err != nil {
		tr.fail(fmt.Errorf("record %d, sent to partition %d at %s: %w", number, at.partition, sent.Format(time.TimeOnly), err))
		return
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.acked[number] = at
	tr.waits = append(tr.waits, period{sent, time.Now()})
	if waited := time.Since(sent); waited > tr.worst {
		tr.worst, tr.worstAt, tr.worstOn = waited, sent, at.partition
	}
}

func (tr *traffic) count() int {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return len(tr.acked)
}

// waitForMore waits until a hundred more records are acknowledged: Kafka serves now, and not only a moment ago.
func (tr *traffic) waitForMore(t *testing.T, patience time.Duration, when string) time.Duration {
	t.Helper()
	begin := tr.count()
	return waitFor(t, patience, "records to be acknowledged "+when, func(context.Context) (string, bool) {
		more := tr.count() - begin
		return fmt.Sprintf("%d more records", more), more >= 100
	})
}

// end stops the producer and reads everything back. It returns the longest time that a record waited.
func (tr *traffic) end(t *testing.T, c *testCluster) time.Duration {
	t.Helper()
	tr.stop()
	<-tr.done
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if tr.failed != nil {
		t.Errorf("records for %s were refused: %v", tr.topic, tr.failed)
	}
	requireAll(t, tr.topic, sorted(tr.acked), c.readAll(t, tr.topic))
	t.Logf("%d records acknowledged and read back; the longest wait of one was %s, sent %s ago", len(tr.acked), seconds(tr.worst), seconds(time.Since(tr.worstAt)))
	return tr.worst
}

// requireAll fails if an acknowledged record is not there.
func requireAll(t *testing.T, topic string, acknowledged []int, found map[int]int) {
	t.Helper()
	var lost []int
	for _, number := range acknowledged {
		if found[number] == 0 {
			lost = append(lost, number)
		}
	}
	if len(lost) > 0 {
		t.Errorf("%d of %d acknowledged records of %s are LOST: %v", len(lost), len(acknowledged), topic, lost[:min(20, len(lost))])
	}
}

// readAll reads a topic from its beginning to its end and counts how often each number is in it.
func (c *testCluster) readAll(t *testing.T, topic string) map[int]int {
	t.Helper()
	cl := c.dial(t, kgo.ConsumeTopics(topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchMaxWait(200*time.Millisecond))
	defer cl.Close()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	left := endOffsets(ctx, t, cl, topic)
	found := map[int]int{}
	for len(left) > 0 {
		fetches := cl.PollFetches(ctx)
		if err := ctx.Err(); err != nil {
			t.Fatalf("reading %s: %v; partitions still to be read: %v, errors: %v", topic, err, left, fetches.Errors())
		}
		fetches.EachRecord(func(r *kgo.Record) {
			number, err := strconv.Atoi(string(r.Value))
			if err != nil {
				t.Errorf("reading %s: %v", topic, err)
			}
			found[number]++
			if r.Offset+1 >= left[r.Partition] {
				delete(left, r.Partition)
			}
		})
	}
	return found
}

// endOffsets are the ends of all partitions that hold anything. They are asked for until every partition has a leader.
func endOffsets(ctx context.Context, t *testing.T, cl *kgo.Client, topic string) map[int32]int64 {
	t.Helper()
	ends := map[int32]int64{}
	_, err := await(ctx, patience, "the ends of "+topic, func(ctx context.Context) (string, bool) {
		offsets, err := kadm.NewClient(cl).ListEndOffsets(ctx, topic)
		if err = errors.Join(err, offsets.Error()); err != nil {
			return err.Error(), false
		}
		offsets.Each(func(o kadm.ListedOffset) {
			if o.Offset > 0 {
				ends[o.Partition] = o.Offset
			}
		})
		return "", true
	}, t.Logf)
	if err != nil {
		t.Fatal(err)
	}
	return ends
}

// ledger is what was written when a cluster was new.
type ledger struct {
	topic   string
	numbers []int
}

// keepLedger writes records that must be there whenever they are looked for.
func (c *testCluster) keepLedger(t *testing.T, partitions int32, replicas int16) {
	t.Helper()
	c.ledger = &ledger{topic: "ledger"}
	cl := c.dial(t, kgo.DefaultProduceTopic(c.ledger.topic), kgo.RequiredAcks(kgo.AllISRAcks()))
	spreadTopic(t, cl, c.ledger.topic, partitions, replicas)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var records []*kgo.Record
	for number := range 300 {
		c.ledger.numbers = append(c.ledger.numbers, number)
		records = append(records, kgo.StringRecord(strconv.Itoa(number)))
	}
	if err := cl.ProduceSync(ctx, records...).FirstErr(); err != nil {
		t.Fatalf("writing to %s: %v", c.ledger.topic, err)
	}
}

// verify reads the ledger.
func (l *ledger) verify(t *testing.T, c *testCluster) {
	t.Helper()
	if l == nil {
		return
	}
	found := c.readAll(t, l.topic)
	requireAll(t, l.topic, l.numbers, found)
	if len(found) != len(l.numbers) {
		t.Errorf("%s holds %d records, and %d were written", l.topic, len(found), len(l.numbers))
	}
}

// reader reads a topic all the time.
type reader struct {
	mu    sync.Mutex
	found map[int]bool
	// next is the offset that each partition should deliver next. expired are those that retention deleted first.
	next    map[int32]int64
	expired map[position]bool
	// failed is the first error that the client did not get over by itself.
	failed error
}

func readAlong(ctx context.Context, cl *kgo.Client) *reader {
	r := &reader{found: map[int]bool{}, next: map[int32]int64{}, expired: map[position]bool{}}
	go func() {
		for ctx.Err() == nil {
			fetches := cl.PollFetches(ctx)
			fetches.EachRecord(r.consume)
			if ctx.Err() == nil {
				r.fail(fetches.Err())
			}
		}
	}()
	return r
}

func (r *reader) consume(record *kgo.Record) {
	r.see(string(record.Value))
	r.mu.Lock()
	defer r.mu.Unlock()
	for offset := r.next[record.Partition]; offset < record.Offset; offset++ {
		r.expired[position{record.Partition, offset}] = true
	}
	r.next[record.Partition] = max(r.next[record.Partition], record.Offset+1)
}

// countExpired counts the unread records whose offsets were skipped. Two at one offset count once, because the first was lost.
func (r *reader) countExpired(tr *traffic) int {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	expired := map[position]bool{}
	for number, at := range tr.acked {
		if !r.found[number] && r.expired[at] {
			expired[at] = true
		}
	}
	return len(expired)
}

func (r *reader) see(value string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if number, err := strconv.Atoi(value); err == nil {
		r.found[number] = true
	}
}

func (r *reader) fail(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.failed == nil {
		r.failed = err
	}
}

func (r *reader) missing(tr *traffic) int {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	missing := 0
	for number := range tr.acked {
		if !r.found[number] {
			missing++
		}
	}
	return missing
}
