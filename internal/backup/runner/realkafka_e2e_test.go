//go:build e2e

package runner_test

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/podtemplate"
	"koperator.dev/koperator/internal/testenv/realkafka"
)

type realSite struct {
	*site
	kafka   *realkafka.Kafka
	brokers []int32
}

func startReal(t testing.TB, volume string, dirs int, brokers ...int32) *realSite {
	_, isBenchmark := t.(*testing.B)
	return startRealFor(t, isBenchmark, volume, dirs, brokers...)
}

func startRealFor(t testing.TB, gigabytes bool, volume string, dirs int, brokers ...int32) *realSite {
	k := realkafka.New(t)
	k.Heap = "256m"
	if gigabytes {
		k.Heap, k.Options = "1g", nil // with the tests' options, the broker's TLS would be the limit
	}
	k.Start(k.AddController(0, true).ID)
	for _, id := range brokers {
		k.Configure(k.AddBroker(id, fmt.Sprint("rack-", id), dirs), fmt.Sprintf("offsets.topic.replication.factor=%d\ntransaction.state.log.replication.factor=%[1]d\n", len(brokers))+
			"share.coordinator.state.topic.replication.factor=1\nshare.coordinator.state.topic.min.isr=1\nshare.coordinator.state.topic.num.partitions=1\n"+
			"transaction.state.log.num.partitions=1\ntransaction.state.log.min.isr=1\nlog.cleaner.backoff.ms=200\ngroup.initial.rebalance.delay.ms=0\n")
		k.Start(id)
	}
	config := k.Config(brokers...)
	secret := map[string]string{"bootstrapServers": strings.Join(config.Seeds, ","), "ca.crt": string(config.CA), "tls.crt": string(config.Certificate), "tls.key": string(config.Key)}
	s := &realSite{newSite(t, volume, secret, func(options ...kgo.Opt) *kgo.Client { return k.Client(config, options...) }), k, brokers}
	s.eventually("all brokers", func() bool {
		live, err := s.admin.ListBrokers(t.Context())
		return err == nil && len(live) == len(brokers)
	})
	t.Cleanup(func() {
		if t.Failed() {
			k.Logs()
		}
	})
	return s
}

// logDirs gives each log directory a parent of its own, as a volume does.
func (s *realSite) logDirs(id int32) (dirs []string) {
	for _, dir := range s.kafka.Nodes[id].Dirs {
		link := filepath.Join(s.TempDir(), "kafka-logs")
		s.must(os.Symlink(dir, link))
		dirs = append(dirs, link)
	}
	return dirs
}

// restore does what a KafkaRestore does. It returns the times that writing the volumes and starting the brokers took.
func (s *realSite) restore(at time.Time) (writing, starting time.Duration) {
	request := task.Restore{ID: "test", Time: at}
	if p := s.succeed(task.Task{Kind: task.Plan, Restore: request}).Proposal; len(p.Refusals) > 0 {
		s.Fatal(p.Refusals)
	}
	s.succeed(task.Task{Kind: task.Prepare, Restore: request})
	for _, id := range s.brokers {
		s.kafka.Stop(id, syscall.SIGTERM)
	}
	begin := time.Now()
	for _, kind := range []task.Kind{task.Write, task.Install} {
		for _, id := range s.brokers {
			s.succeed(task.Task{Kind: kind, Restore: request, LogDirs: s.logDirs(id)})
		}
	}
	writing, begin = time.Since(begin), time.Now()
	for _, id := range s.brokers {
		s.kafka.Start(id)
	}
	s.succeed(task.Task{Kind: task.Finish, Restore: request})
	return writing, time.Since(begin)
}

// TestRealKafkaRestores covers the logs that a restore has to reproduce, and the truncation that a backup has to notice.
func TestRealKafkaRestores(t *testing.T) {
	volume := t.TempDir()
	source := startReal(t, volume, 1, 1, 2)
	topics := source.fill()
	// The workers read from broker 2 wherever it follows.
	source.must(os.WriteFile(filepath.Join(source.cluster, podtemplate.RackFile), []byte("rack-2"), 0o600))
	w := source.startWorkers(2)
	source.nextCheckpoint(w)

	// The marker of a committed transaction lies beyond the last stable offset, because another transaction stays open.
	early, open := source.producer(kgo.TransactionalID("early")), source.producer(kgo.TransactionalID("open"), kgo.TransactionTimeout(10*time.Minute))
	source.must(early.BeginTransaction())
	source.produce(early, "payments", 0, "committed late", 2)
	source.must(open.BeginTransaction())
	source.produce(open, "payments", 0, "open", 2)
	source.must(early.EndTransaction(t.Context(), kgo.TryCommit))
	var offsets kadm.Offsets
	offsets.Add(kadm.Offset{Topic: "payments", At: 4, LeaderEpoch: 0, Metadata: "note"})
	source.eventually("a commit", func() bool { return source.admin.CommitAllOffsets(t.Context(), "billing", offsets) == nil })
	at := source.nextCheckpoint(w)
	want := map[string]map[int32][]record{}
	for _, topic := range topics {
		want[topic] = source.committed(topic)
	}
	source.must(open.EndTransaction(t.Context(), kgo.TryCommit))
	source.produce(source.producer(), "large", 0, "too late", 1)

	source.losesRecords(w)
	w.kill()
	source.followerLosesRecords()
	source.requireUnusualRecords(1)
	source.succeed(task.Task{Kind: task.Verify})
	for id := range source.kafka.Nodes {
		source.kafka.Signal(id, syscall.SIGKILL)
	}

	target := startReal(t, volume, 2, 11, 12)
	target.restore(at)
	for _, topic := range topics {
		if got := target.committed(topic); !reflect.DeepEqual(got, want[topic]) {
			t.Errorf("%s has %.300v, want %.300v", topic, fmt.Sprint(got), fmt.Sprint(want[topic]))
		}
	}
	target.checkRestored(source.checkpoint(at))
	target.acceptsNewProducers()

	// The other replica takes over with the same records, and the first recovers its logs after a crash.
	before := target.committed("payments")
	for _, id := range target.brokers {
		target.kafka.Stop(id, syscall.SIGKILL)
		target.kafka.Start(id)
		target.waitInSync()
		if got := target.committed("payments"); !reflect.DeepEqual(got, before) {
			t.Errorf("after a crash of broker %d, payments has %v, want %v", id, got, before)
		}
	}

	target.createTopic("payments-again", 1, 2, "message.timestamp.type=LogAppendTime")
	request := task.Restore{ID: "one", Time: at, Topic: "payments", Into: "payments-again"}
	target.succeed(task.Task{Kind: task.Prepare, Restore: request})
	target.succeed(task.Task{Kind: task.Produce, Restore: request})
	if got := contents(target.committed("payments-again")); !reflect.DeepEqual(got, contents(want["payments"])) {
		t.Errorf("the produced topic has %v, want %v", got, contents(want["payments"]))
	}
}

func (s *realSite) fill() (topics []string) {
	s.createTopic("large", 2, 2, "segment.bytes=1048576", "retention.ms=172800000")
	s.createTopic("payments", 1, 2)
	s.createTopic("emptied", 2, 2)
	s.createTopic("compacted", 1, 2, "cleanup.policy=compact", "segment.ms=100", "min.cleanable.dirty.ratio=0.01")
	plain, transactional := s.producer(kgo.ProducerBatchCompression(kgo.NoCompression())), s.producer(kgo.TransactionalID("shop"), kgo.ProducerBatchCompression(kgo.ZstdCompression()))
	for range 30 {
		s.produce(plain, "large", 0, strings.Repeat("x", 1000), 100)
	}
	s.deleteRecords("large", 0, 150)
	s.produce(plain, "emptied", 0, "gone", 7)
	s.deleteRecords("emptied", 0, 7)
	for _, commits := range []kgo.TransactionEndTry{kgo.TryCommit, kgo.TryAbort, kgo.TryCommit} {
		s.transact(transactional, "payments", 0, fmt.Sprint("commits ", commits), commits)
	}
	s.produce(plain, "compacted", 0, "old", 10)
	s.eventually("compaction", func() bool {
		s.produce(plain, "compacted", 0, "new", 5)
		time.Sleep(200 * time.Millisecond)
		return s.committed("compacted")[0][0].offset > 0
	})
	s.must(second(s.admin.AlterTopicConfigs(s.Context(), []kadm.AlterConfig{{Name: "min.compaction.lag.ms", Value: new("864000000")}}, "compacted")))
	return []string{"large", "payments", "emptied", "compacted"}
}

func second[T any](_ T, err error) error { return err }

func (s *realSite) waitInSync() {
	s.eventually("all replicas to be in sync", func() bool {
		topics, err := s.admin.ListTopicsWithInternal(s.Context())
		isInSync := err == nil
		topics.EachPartition(func(p kadm.PartitionDetail) { isInSync = isInSync && p.Leader >= 0 && len(p.ISR) == len(p.Replicas) })
		return isInSync
	})
}

// losesRecords elects a leader that lacks records which are already copied.
func (s *realSite) losesRecords(w workers) {
	s.createTopic("unclean", 1, 2, "unclean.leader.election.enable=true")
	producer := s.producer(kgo.DisableIdempotentWrite())
	s.produce(producer, "unclean", 0, "kept", 2)
	s.kafka.Stop(2, syscall.SIGTERM)
	s.produce(producer, "unclean", 0, "lost", 2)
	s.nextCheckpoint(w)
	w.kill()
	s.kafka.Stop(1, syscall.SIGTERM)
	s.kafka.Start(2)
	// The log grows past the copy's end, so only the leader epoch shows the truncation.
	s.produce(producer, "unclean", 0, "replaced", 5)
	s.kafka.Start(1)
	s.waitInSync()
	w = s.startWorkers(1)
	at := s.nextCheckpoint(w)
	if gap := w.last().Backup.Gap; !strings.Contains(gap, "unclean-0") || !strings.Contains(gap, "truncated") {
		s.Errorf("the gap is %q", gap)
	}
	w.kill()
	request := task.Restore{ID: "unclean", Time: at, Topic: "unclean", Into: "clean"}
	s.succeed(task.Task{Kind: task.Prepare, Restore: request})
	s.succeed(task.Task{Kind: task.Produce, Restore: request})
	if got, want := s.committed("clean"), s.committed("unclean"); !reflect.DeepEqual(got, want) || len(got[0]) != 7 {
		s.Errorf("after the truncation, the backup has %v, want %v", got, want)
	}
}

// followerLosesRecords keeps a worker running while the follower that it reads from is truncated, and grows past the copy's end again.
func (s *realSite) followerLosesRecords() {
	const topic = "followed"
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = []kmsg.CreateTopicsRequestTopic{{
		Topic: topic, NumPartitions: -1, ReplicationFactor: -1, ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{1, 2}}},
		Configs: []kmsg.CreateTopicsRequestTopicConfig{{Name: "unclean.leader.election.enable", Value: new("true")}},
	}}
	producer, w := s.producer(kgo.DisableIdempotentWrite()), s.startWorkers(1)
	defer w.kill()
	s.must(second(request.RequestWith(s.Context(), producer)))
	s.produce(producer, topic, 0, "kept", 2)
	s.nextCheckpoint(w)
	s.kafka.Stop(1, syscall.SIGTERM)
	s.produce(producer, topic, 0, "lost", 2)
	s.eventually("the copy", func() bool { return s.hasCopied(w, topic, 4) })
	s.kafka.Stop(2, syscall.SIGTERM)
	s.kafka.Start(1)
	s.produce(producer, topic, 0, "replaced", 5)
	s.kafka.Start(2)
	s.waitInSync()
	s.nextCheckpoint(w)
	s.produce(producer, topic, 0, "followed", 3)
	s.eventually("the copy", func() bool { return s.hasCopied(w, topic, 10) })
	if got, want := s.produceAgain(topic, "again", s.nextCheckpoint(w)), contents(s.committed(topic)); !reflect.DeepEqual(got, want) || len(got[0]) != 10 {
		s.Errorf("the backup has %v, want %v", got, want)
	}
}

func (s *realSite) hasCopied(w workers, topic string, end int64) bool {
	return slices.ContainsFunc(s.checkpoint(s.nextCheckpoint(w)).Topics, func(t format.Topic) bool { return t.Name == topic && t.Partitions[0].End == end })
}

func (s *realSite) checkRestored(c *format.Checkpoint) {
	starts, err := s.admin.ListStartOffsets(s.Context())
	s.must(err)
	stable, err := s.admin.ListCommittedOffsets(s.Context())
	s.must(err)
	for _, topic := range c.Topics {
		for i, p := range topic.Partitions {
			if topic.Name == "payments" {
				p.End++ // the marker that aborts the open transaction
			}
			if start, end := starts[topic.Name][int32(i)].Offset, stable[topic.Name][int32(i)].Offset; start != p.Start || end != p.End {
				s.Errorf("%s-%d has the offsets %d to %d, want %d to %d", topic.Name, i, start, end, p.Start, p.End)
			}
		}
	}
	if segments, _ := filepath.Glob(filepath.Join(s.kafka.Dir, "data-11-*", "large-0", "*.log")); len(segments) < 3 {
		s.Errorf("large-0 has the segments %v, want several", segments)
	}
	committed, err := s.admin.FetchOffsets(s.Context(), "billing")
	if o, _ := committed.Lookup("payments", 0); err != nil || o.At != 4 || o.Metadata != "note" || o.LeaderEpoch != -1 {
		s.Errorf("the group has the offset %+v (%v)", o, err)
	}
	if retention, policy := s.config("large", "retention.ms"), s.config("compacted", "cleanup.policy"); retention != "-1" || policy != "compact" {
		s.Errorf("the retention is %s, and the policy %s", retention, policy)
	}
}

// acceptsNewProducers uses more producers than the source had, so that each old producer ID is assigned again.
func (s *realSite) acceptsNewProducers() {
	before := len(s.committed("payments")[0])
	for i := range 6 {
		// franz-go would otherwise recover from the error that stops a Java producer.
		s.produce(s.producer(kgo.StopProducerOnDataLossDetected()), "large", 0, "new", 1)
		s.transact(s.producer(kgo.TransactionalID(fmt.Sprint("new-", i))), "payments", 0, "new", kgo.TryCommit)
	}
	s.eventually("the new transactions", func() bool { return len(s.committed("payments")[0]) == before+6*3 })
}
