//go:build e2e && full

package e2e

import (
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

// startBusy starts a patient cluster that has a ledger.
func startBusy(t *testing.T, kc *v1beta1.KafkaCluster, partitions int32, replicas int16) *testCluster {
	t.Helper()
	c := start(t, patient(kc))
	c.pace = paceOfCustomers
	c.keepLedger(t, partitions, replicas)
	return c
}

// customers use a cluster all the time. Each of their two topics has a producer with acks=all and a consumer group, and one
// of the producers is idempotent.
type customers struct {
	*testCluster
	kafka     *kgo.Client
	streams   []*stream
	inspector *inspector
	stop      context.CancelFunc
}

type stream struct {
	*traffic
	reader *reader
	// isIdempotent tells that no record may be there twice.
	isIdempotent bool
}

// serve lets customers come. Their topics have a partition for each broker, on three of them.
func (c *testCluster) serve(t *testing.T, story string) *customers {
	t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	t.Cleanup(stop)
	cu := &customers{testCluster: c, kafka: c.dial(t), stop: stop}
	partitions := int32(len(cluster.Brokers(c.mustGet(t))))
	cu.streams = []*stream{
		cu.begin(ctx, t, story+"-at-least-once", partitions, kgo.DisableIdempotentWrite()),
		cu.begin(ctx, t, story+"-exactly-once", partitions),
	}
	cu.streams[1].isIdempotent = true
	cu.waitInSync(t)
	cu.inspector = inspect(ctx, cu.kafka)
	return cu
}

func (cu *customers) begin(ctx context.Context, t *testing.T, topic string, partitions int32, options ...kgo.Opt) *stream {
	t.Helper()
	spreadTopic(t, cu.kafka, topic, partitions, 3)
	group := cu.dial(t, kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchMaxWait(200*time.Millisecond))
	s := &stream{traffic: cu.startTraffic(t, topic, options...), reader: readAlong(ctx, group)}
	waitFor(t, time.Minute, "the consumer group of "+topic+" to read", func(context.Context) (string, bool) {
		return "it has nothing yet", s.reader.missing(s.traffic) < s.count()
	})
	return s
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

	looks, unanswered int
	// short are the partitions that had fewer in-sync replicas than min.insync.replicas, which is 2.
	short map[string]time.Time
	// fewest is the smallest number of in-sync replicas of a partition.
	fewest int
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
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	metadata, err := describeTopics(ctx, cl)
	if err != nil {
		in.unanswered++
		return
	}
	in.looks++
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
