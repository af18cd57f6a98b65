//go:build e2e && full

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const (
	// paymentTopic is written in transactions.
	paymentTopic      = "payments"
	paymentPartitions = 3
	// trimmedTopic starts in the middle of a batch in partition 0. Its partition 1 is empty.
	trimmedTopic = "trimmed"
	trimmedStart = 25
	// compactedTopic has gaps in its offsets.
	compactedTopic = "balances"
	// auditor is a group with an offset, and a principal with an ACL. No KafkaUser would recreate them.
	auditor       = "auditor"
	auditorOffset = 7
)

// books are the records that a restore must bring back, by topic, as their producers saw them acknowledged.
type books struct {
	committed map[string][]*kgo.Record
	written   int
}

// withTransactions sizes the transaction log for a small cluster.
func withTransactions(spec *v1beta1.KafkaClusterSpec, replicas int) {
	spec.Config["transaction.state.log.num.partitions"] = "1"
	spec.Config["transaction.state.log.replication.factor"] = v1beta1.ConfigValue(fmt.Sprint(replicas))
	spec.Config["transaction.state.log.min.isr"] = "1"
}

// keepBooks writes the topics whose logs are hard to restore.
func keepBooks(t *testing.T, c *testCluster, replicas int16) *books {
	t.Helper()
	b, cl := &books{committed: map[string][]*kgo.Record{}}, c.strictProducer(t)
	admin := kadm.NewClient(cl)
	spreadTopic(t, cl, paymentTopic, paymentPartitions, replicas)
	spreadTopic(t, cl, trimmedTopic, 2, replicas)
	b.transact(t, c, "till", kgo.TryCommit, kgo.TryAbort, kgo.TryCommit, kgo.TryAbort)

	b.committed[trimmedTopic] = b.write(t, cl, trimmedTopic, 1, 2*trimmedStart)[trimmedStart:]
	var start kadm.Offsets
	start.AddOffset(trimmedTopic, 0, trimmedStart, -1)
	waitNoError(t, "the first records to be deleted", func(ctx context.Context) error {
		deleted, err := admin.DeleteRecords(ctx, start)
		return errors.Join(err, deleted.Error())
	})
	commitAuditor(t, admin)
	_, err := admin.CreateACLs(t.Context(), auditorACL())
	succeed(t, err)
	b.compact(t, c, cl, replicas)
	return b
}

func commitAuditor(t *testing.T, admin *kadm.Client) {
	t.Helper()
	var position kadm.Offsets
	position.AddOffset(paymentTopic, 0, auditorOffset, -1)
	waitNoError(t, "the group's offset to be committed", func(ctx context.Context) error { return admin.CommitAllOffsets(ctx, auditor, position) })
}

func auditorACL() *kadm.ACLBuilder {
	return kadm.NewACLs().Allow("User:" + auditor).AllowHosts("*").Topics(paymentTopic).ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpRead)
}

// strictProducer is idempotent. Like Kafka's own producer, it does not hide OUT_OF_ORDER_SEQUENCE_NUMBER.
func (c *testCluster) strictProducer(t *testing.T, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	own := []kgo.Opt{kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.ZstdCompression()), kgo.StopProducerOnDataLossDetected()}
	cl := c.dial(t, slices.Concat(own, javaTimeouts, options)...)
	waitNoError(t, "a producer ID", func(ctx context.Context) error {
		_, _, err := cl.ProducerID(ctx)
		return err
	})
	return cl
}

// write produces distinct records to the first partitions of a topic. Their timestamps are an hour old, so that a new one shows.
func (b *books) write(t *testing.T, cl *kgo.Client, topic string, partitions, each int) (records []*kgo.Record) {
	t.Helper()
	for i := range partitions * each {
		b.written++
		records = append(records, &kgo.Record{
			Topic: topic, Partition: int32(i % partitions), Timestamp: time.Now().Add(time.Duration(i)*time.Millisecond - time.Hour),
			Key: fmt.Append(nil, "key-", b.written), Value: fmt.Append(nil, "value-", b.written),
			Headers: []kgo.RecordHeader{{Key: "trace", Value: fmt.Append(nil, b.written)}},
		})
	}
	mustProduce(t, cl, records...)
	return records
}

// transact runs one transaction over all partitions for each outcome.
func (b *books) transact(t *testing.T, c *testCluster, id string, outcomes ...kgo.TransactionEndTry) {
	t.Helper()
	cl := c.strictProducer(t, kgo.TransactionalID(id))
	defer cl.Close()
	for _, outcome := range outcomes {
		succeed(t, cl.BeginTransaction())
		records := b.write(t, cl, paymentTopic, paymentPartitions, 10)
		succeed(t, cl.EndTransaction(t.Context(), outcome))
		if outcome == kgo.TryCommit {
			b.committed[paymentTopic] = append(b.committed[paymentTopic], records...)
		}
	}
}

// leaveOpen begins a transaction that is not in the books, and commits another behind it. It returns the producer of the open one.
func (b *books) leaveOpen(t *testing.T, c *testCluster) *kgo.Client {
	t.Helper()
	cl := c.strictProducer(t, kgo.TransactionalID("slow-till"), kgo.TransactionTimeout(15*time.Minute))
	succeed(t, cl.BeginTransaction())
	b.write(t, cl, paymentTopic, paymentPartitions, 10)
	b.transact(t, c, "till", kgo.TryCommit)
	return cl
}

// compact overwrites every second key, and waits until the cleaner has removed the old values.
func (b *books) compact(t *testing.T, c *testCluster, cl *kgo.Client, replicas int16) {
	t.Helper()
	c.createTopic(t, compactedTopic, v1beta1.KafkaTopicSpec{Partitions: 1, ReplicationFactor: int32(replicas), Config: v1beta1.Config{
		"cleanup.policy": "compact", "segment.ms": "60000", "min.cleanable.dirty.ratio": "0.01",
	}})
	var kept []*kgo.Record
	// Kafka rolls segments by the records' timestamps, so each round gets its own. The last one stays active.
	for round, keys := range []string{"abcdefghi", "acegi", "z"} {
		var records []*kgo.Record
		for _, key := range keys {
			kept = slices.DeleteFunc(kept, func(r *kgo.Record) bool { return string(r.Key) == string(key) })
			at := time.Now().Add(time.Duration(round-3) * time.Hour)
			records = append(records, &kgo.Record{Topic: compactedTopic, Key: []byte(string(key)), Value: fmt.Append(nil, round), Timestamp: at})
		}
		mustProduce(t, cl, records...)
		kept = append(kept, records...)
	}
	b.committed[compactedTopic] = kept
	waitFor(t, patience, "the cleaner", func(context.Context) (string, bool) {
		time.Sleep(time.Second) // each read connects again
		left := len(c.readCommitted(t, compactedTopic))
		return fmt.Sprintf("%d records instead of %d", left, len(kept)), left == len(kept)
	})
}

// requireRestored fails unless a cluster has exactly the committed records at their offsets, with what belongs to them.
func (b *books) requireRestored(t *testing.T, c *testCluster) {
	t.Helper()
	cl := c.dial(t, javaTimeouts...)
	defer cl.Close()
	for _, topic := range sorted(b.committed) {
		waitInSync(t, cl, topic)
		requireSameRecords(t, topic, c.readCommitted(t, topic), b.committed[topic])
	}
	if bounds := c.logBounds(t, trimmedTopic); len(bounds) != 2 || bounds[0].start != trimmedStart || bounds[1].start != 0 {
		t.Errorf("%s has the offsets %v, want two partitions that start at %d and 0", trimmedTopic, bounds, trimmedStart)
	}
	admin := kadm.NewClient(cl)
	if policy, err := topicConfig(t.Context(), admin, compactedTopic, "cleanup.policy"); policy != "compact" {
		t.Errorf("%s has cleanup.policy %q (%v)", compactedTopic, policy, err)
	}
	offsets, err := admin.FetchOffsets(t.Context(), auditor)
	if got, _ := offsets.Lookup(paymentTopic, 0); got.At != auditorOffset {
		t.Errorf("group %s is at offset %d, want %d (%v)", auditor, got.At, auditorOffset, err)
	}
	if acls, err := admin.DescribeACLs(t.Context(), auditorACL()); len(acls) != 1 || len(acls[0].Described) != 1 {
		t.Errorf("the ACL of %s is missing: %+v (%v)", auditor, acls, err)
	}
}

// continueIn lets new idempotent and transactional producers append to a restored cluster.
func (b *books) continueIn(t *testing.T, c *testCluster) {
	t.Helper()
	// Whether a new producer gets the ID of an old one depends on the order of requests, so no old ID may be within reach.
	for _, topic := range sorted(b.committed) {
		if ids := c.producersOf(t, topic); len(ids) == 0 || ids[0] < 1<<32 {
			t.Errorf("%s has the producer IDs %v, which this cluster can hand out again", topic, ids)
		}
	}
	bounds := c.logBounds(t, trimmedTopic)
	records := b.write(t, c.strictProducer(t), trimmedTopic, len(bounds), 10)
	for _, first := range records[:len(bounds)] {
		if want := bounds[first.Partition].end; first.Offset != want {
			t.Errorf("%s-%d continues at offset %d, want %d", trimmedTopic, first.Partition, first.Offset, want)
		}
	}
	b.committed[trimmedTopic] = append(b.committed[trimmedTopic], records...)
	b.transact(t, c, "slow-till", kgo.TryAbort, kgo.TryCommit)
	b.requireRestored(t, c)
}

// producersOf returns the distinct producer IDs of a topic's committed records, in ascending order.
func (c *testCluster) producersOf(t *testing.T, topic string) []int64 {
	t.Helper()
	ids := map[int64]bool{}
	for _, r := range c.readCommitted(t, topic) {
		ids[r.ProducerID] = true
	}
	return sorted(ids)
}

func requireSameRecords(t *testing.T, topic string, got, want []*kgo.Record) {
	t.Helper()
	lines := func(records []*kgo.Record) (all []string) {
		for _, r := range records {
			all = append(all, fmt.Sprintf("partition %d, offset %4d: %q=%q %q at %d", r.Partition, r.Offset, r.Key, r.Value, r.Headers, r.Timestamp.UnixMilli()))
		}
		slices.Sort(all)
		return all
	}
	only := func(in, notIn []string) string {
		return shorten(fmt.Sprint(slices.DeleteFunc(slices.Clone(in), func(line string) bool { return slices.Contains(notIn, line) })))
	}
	if has, wants := lines(got), lines(want); len(wants) == 0 || !slices.Equal(has, wants) {
		t.Errorf("%s has %d committed records, want %d\nmissing: %s\nunexpected: %s", topic, len(has), len(wants), only(wants, has), only(has, wants))
	}
}

// offsetRange is a partition's log start offset and high watermark.
type offsetRange struct{ start, end int64 }

func (c *testCluster) logBounds(t *testing.T, topic string) map[int32]offsetRange {
	t.Helper()
	admin, bounds := kadm.NewClient(c.dial(t, javaTimeouts...)), map[int32]offsetRange{}
	defer admin.Close()
	waitNoError(t, "the offsets of "+topic, func(ctx context.Context) error {
		starts, startsErr := admin.ListStartOffsets(ctx, topic)
		ends, endsErr := admin.ListEndOffsets(ctx, topic)
		if err := errors.Join(startsErr, endsErr, starts.Error(), ends.Error()); err != nil {
			return err
		}
		ends.Each(func(o kadm.ListedOffset) {
			bounds[o.Partition] = offsetRange{starts[topic][o.Partition].Offset, o.Offset}
		})
		return nil
	})
	return bounds
}

// readCommitted reads a whole topic. It fails if a transaction stays open.
func (c *testCluster) readCommitted(t *testing.T, topic string) (records []*kgo.Record) {
	t.Helper()
	left := map[int32]int64{}
	for partition, bounds := range c.logBounds(t, topic) {
		if bounds.start < bounds.end {
			left[partition] = bounds.end
		}
	}
	// A transaction marker can be a partition's last record.
	cl := c.dial(t, append([]kgo.Opt{kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords(),
		kgo.FetchMaxWait(200 * time.Millisecond)}, javaTimeouts...)...)
	defer cl.Close()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for len(left) > 0 {
		fetches := cl.PollFetches(ctx)
		if ctx.Err() != nil {
			t.Fatalf("reading %s did not reach the offsets %v: is a transaction open?", topic, left)
		}
		fetches.EachError(func(_ string, partition int32, err error) { t.Logf("reading %s-%d: %v", topic, partition, err) })
		fetches.EachRecord(func(r *kgo.Record) {
			if !r.Attrs.IsControl() {
				records = append(records, r)
			}
			if r.Offset+1 >= left[r.Partition] {
				delete(left, r.Partition)
			}
		})
	}
	return records
}
