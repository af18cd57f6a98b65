//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// paceOfCustomers leaves something of two cores for the brokers.
const paceOfCustomers = 50 * time.Millisecond

// javaTimeouts add up to the 30 seconds of Kafka's own producer. With shorter ones, a slow machine makes clients reconnect, and their TLS
// handshakes slow it further.
var javaTimeouts = []kgo.Opt{kgo.ProduceRequestTimeout(15 * time.Second), kgo.RequestTimeoutOverhead(15 * time.Second)}

// patient prepares a cluster for a machine with more to do than it can: there are fewer logs to load, and who is slow for seconds is not
// taken for dead.
func patient(kc *v1beta1.KafkaCluster) *v1beta1.KafkaCluster {
	kc.Spec.Config["offsets.topic.num.partitions"] = "3"
	kc.Spec.Config["offsets.topic.replication.factor"] = "3" // also while a manifest lacks a broker
	kc.Spec.Config["broker.session.timeout.ms"] = "18000"
	kc.Spec.Config["initial.broker.registration.timeout.ms"] = "90000" // not more: some have joined only after a restart (maybe KAFKA-20514)
	kc.Spec.Config["controller.quorum.fetch.timeout.ms"] = "15000"
	kc.Spec.Config["controller.quorum.request.timeout.ms"] = "10000"
	return kc
}

// startBusy starts a patient cluster that has a ledger, and is scaled down for keepBusy.
func startBusy(t *testing.T, kc *v1beta1.KafkaCluster, partitions int32, replicas int16) *testCluster {
	t.Helper()
	kc.Spec.Config["log.retention.check.interval.ms"] = "5000"
	// Kafka overshoots a throttle by one fetch, so fetches are small. Two records of 64 KiB must fit with their headers: a follower
	// discards a truncated batch, which still counts against the throttle.
	kc.Spec.Config["replica.fetch.max.bytes"] = "132096"
	c := start(t, patient(kc))
	c.pace = paceOfCustomers
	c.keepLedger(t, partitions, replicas)
	return c
}

// customers use a cluster all the time. Each of their topics has a producer with acks=all and a consumer group.
type customers struct {
	*testCluster
	kafka     *kgo.Client
	streams   []*stream
	inspector *inspector
	stopped   context.Context
	stop      context.CancelFunc
}

type stream struct {
	*traffic
	reader     *reader
	leaveGroup func()
	// isIdempotent tells that no record may be there twice.
	isIdempotent bool
	// isHot is true if retention deletes the records, so that only the consumer group sees all of them.
	isHot bool
}

// serve starts light traffic on two topics that keep their records. Each has a partition per broker, with three replicas.
func (c *testCluster) serve(t *testing.T, story string) *customers {
	t.Helper()
	cu := &customers{testCluster: c, kafka: c.dial(t, javaTimeouts...)}
	cu.stopped, cu.stop = context.WithCancel(context.Background())
	t.Cleanup(cu.stop)
	cu.streams = []*stream{
		{traffic: newTraffic(t, story+"-at-least-once")},
		{traffic: newTraffic(t, story+"-exactly-once"), isIdempotent: true},
	}
	for _, s := range cu.streams {
		spreadTopic(t, cu.kafka, s.topic, int32(len(cluster.Brokers(c.mustGet(t)))), 3)
		cu.begin(t, s, cmp.Or(c.pace, betweenRecords))
	}
	cu.warmUp(t)
	cu.inspector = inspect(cu.stopped, cu.kafka)
	return cu
}

// begin starts a stream's producer and consumer group. The options apply to both.
func (cu *customers) begin(t *testing.T, s *stream, pace time.Duration, options ...kgo.Opt) {
	t.Helper()
	options = append(options, javaTimeouts...)
	consumer := []kgo.Opt{kgo.ConsumerGroup(s.topic), kgo.ConsumeTopics(s.topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchMaxWait(time.Second)}
	member := cu.dial(t, append(consumer, options...)...)
	s.reader = readAlong(cu.stopped, member)
	s.leaveGroup = member.LeaveGroup
	producer := append(producing(s.topic), kgo.ProducerBatchCompression(kgo.NoCompression()))
	if !s.isIdempotent {
		producer = append(producer, kgo.DisableIdempotentWrite())
	}
	s.begin(cu.dial(t, append(producer, options...)...), pace)
}

// warmUp waits until all streams flow, and discards the latency of their first records, which includes connecting.
func (cu *customers) warmUp(t *testing.T) {
	t.Helper()
	enough := 2 * len(cu.seeds(t))
	for _, s := range cu.streams {
		waitFor(t, patience, "the consumer group of "+s.topic+" to read", func(context.Context) (string, bool) {
			return fmt.Sprintf("too few records (%v)", s.failure()), s.count()-s.reader.missing(s.traffic) >= enough
		})
	}
	cu.waitInSync(t)
	for _, s := range cu.streams {
		s.takeWorst()
	}
}

// takeWorst returns the longest time that a record of any producer waited since it was last asked for.
func (cu *customers) takeWorst(t *testing.T) time.Duration {
	t.Helper()
	worst := time.Duration(0)
	for _, s := range cu.streams {
		s.logWorst(t)
		worst = max(worst, s.takeWorst())
	}
	return worst
}

// restartOne asks for the restart of one broker, as a person does, and returns the longest time that a record waited.
func (cu *customers) restartOne(t *testing.T, id int32) time.Duration {
	t.Helper()
	before := cu.lives(t)
	cu.takeWorst(t)
	if _, err := kubectl(t.Context(), "annotate", "pod", cu.pod(t, id).Name, "--namespace="+cu.namespace, v1beta1.AnnotationRestart+"=yes"); err != nil {
		t.Fatal(err)
	}
	took := waitFor(t, 5*time.Minute, fmt.Sprintf("broker %d to be restarted", id), func(context.Context) (string, bool) {
		pod := cu.podList(t)[id]
		if pod == nil {
			return "no Pod", false
		}
		return describePod(pod), lifeOf(pod).pod != before[id].pod && podIsReady(pod)
	})
	cu.waitReady(t, 2*time.Minute)
	cu.waitInSync(t)
	cu.requireSameLives(t, before, id)
	t.Logf("from the request to the restart of one broker: %s", seconds(took))
	return cu.takeWorst(t)
}

// waitInSync waits until the customers' topics have all their replicas.
func (cu *customers) waitInSync(t *testing.T) {
	t.Helper()
	for _, s := range cu.streams {
		waitInSync(t, cu.kafka, s.topic)
	}
}

// leave ends everything, and fails if a record is lost, or was not read by its consumer group, or if a partition had too few
// replicas at any time.
func (cu *customers) leave(t *testing.T) {
	t.Helper()
	cu.waitInSync(t)
	cu.inspector.end(t)
	for _, s := range cu.streams {
		if s.isHot {
			cu.endHot(t, s)
			continue
		}
		s.end(t, cu.testCluster)
		waitFor(t, time.Minute, "the consumer group of "+s.topic+" to have read everything", func(context.Context) (string, bool) {
			missing := s.reader.missing(s.traffic)
			return fmt.Sprintf("%d records are missing", missing), missing == 0
		})
		if s.isIdempotent {
			requireOnce(t, s.topic, cu.readAll(t, s.topic))
		}
	}
	cu.stop()
}

func requireOnce(t *testing.T, topic string, found map[int]int) {
	t.Helper()
	var repeated []int
	for _, number := range sorted(found) {
		if found[number] > 1 {
			repeated = append(repeated, number)
		}
	}
	if len(repeated) > 0 {
		t.Errorf("%d records of %s are there more than once, although their producer is idempotent: %v", len(repeated), topic, repeated[:min(20, len(repeated))])
	}
}

// inspector looks at all partitions every second.
type inspector struct {
	stop context.CancelFunc
	done sync.WaitGroup

	mu                sync.Mutex
	looks, unanswered int
	// short are the partitions that had fewer in-sync replicas than min.insync.replicas, which is 2.
	short map[string]time.Time
	// fewest is the smallest number of in-sync replicas of a partition.
	fewest   int
	laggards laggards
}

func inspect(ctx context.Context, cl *kgo.Client) *inspector {
	ctx, stop := context.WithCancel(ctx)
	in := &inspector{stop: stop, short: map[string]time.Time{}, fewest: 3}
	in.done.Go(func() {
		ticker := time.NewTicker(time.Second)
		defer ticker.Stop()
		for ctx.Err() == nil {
			in.look(ctx, cl)
			<-ticker.C
		}
	})
	return in
}

func (in *inspector) look(ctx context.Context, cl *kgo.Client) {
	ctx, cancel := context.WithTimeout(ctx, patienceOfKafka)
	defer cancel()
	metadata, err := describeTopics(ctx, cl)
	in.mu.Lock()
	defer in.mu.Unlock()
	if err != nil {
		in.unanswered++
		in.laggards.inSyncSince = nil // a broker may restart unseen
		return
	}
	in.looks++
	in.laggards.observe(metadata)
	for _, topic := range metadata.Topics {
		for _, p := range topic.Partitions {
			if len(p.Replicas) < 3 {
				continue // nobody can keep it writable
			}
			in.fewest = min(in.fewest, len(p.ISR))
			if name := fmt.Sprintf("%s-%d with %v of %v", *topic.Topic, p.Partition, p.ISR, p.Replicas); len(p.ISR) < 2 && in.short[name].IsZero() {
				in.short[name] = time.Now()
			}
		}
	}
}

// belowMinISR returns the partitions that have been below min.insync.replicas so far.
func (in *inspector) belowMinISR() []string {
	in.mu.Lock()
	defer in.mu.Unlock()
	return sorted(in.short)
}

func (in *inspector) end(t *testing.T) {
	t.Helper()
	in.stop()
	in.done.Wait()
	for _, name := range sorted(in.short) {
		t.Errorf("%s was below min.insync.replicas at %s", name, in.short[name].Format(time.TimeOnly))
	}
	if in.looks == 0 {
		t.Error("Kafka never said how its partitions are")
	}
	t.Logf("looked at all partitions %d times, and got no answer %d times: the fewest in-sync replicas were %d", in.looks, in.unanswered, in.fewest)
}
