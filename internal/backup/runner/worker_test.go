package runner_test

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/backup/task"
)

// startFake runs franz-go's test double of Kafka. It reports a volume only if it has a topic.
func startFake(t testing.TB, volume string, options ...kfake.Opt) (*site, *kfake.Cluster) {
	cluster, err := kfake.NewCluster(append([]kfake.Opt{kfake.NumBrokers(2), kfake.SeedTopics(1, "other")}, options...)...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	secret := map[string]string{"bootstrapServers": strings.Join(cluster.ListenAddrs(), ","), "securityProtocol": "PLAINTEXT"}
	s := newSite(t, volume, secret, func(options ...kgo.Opt) *kgo.Client {
		client, err := kgo.NewClient(append(options, kgo.SeedBrokers(cluster.ListenAddrs()...))...)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(client.Close)
		return client
	})
	s.interval = 200 * time.Millisecond
	return s, cluster
}

// produceAgain restores one topic, and returns its records.
func (s *site) produceAgain(topic, into string, at time.Time) map[int32][]string {
	s.Helper()
	request := task.Restore{ID: into, Time: at, Topic: topic, Into: into}
	s.succeed(task.Task{Kind: task.Prepare, Restore: request})
	s.succeed(task.Task{Kind: task.Produce, Restore: request})
	return contents(s.committed(into))
}

func (s *site) waitProblem(w workers, reason, text string) {
	s.Helper()
	s.eventually(reason+": "+text, func() bool { return w.last().Reason == reason && strings.Contains(w.last().Problem, text) })
}

func TestWorkersResumeInAnyNumber(t *testing.T) {
	t.Parallel()
	s, cluster := startFake(t, t.TempDir())
	s.createTopic("orders", 5, 1)
	producer, states := s.producer(), map[time.Time]map[int32][]string{}
	for _, count := range []int{1, 3, 2} {
		w := s.startWorkers(count)
		cluster.ShufflePartitionLeaders()
		for partition := range int32(5) {
			s.produce(producer, "orders", partition, "copied", 2)
		}
		states[s.nextCheckpoint(w)] = contents(s.committed("orders"))
		s.produce(producer, "orders", 0, "under way", 1)
		w.kill()
	}
	s.succeed(task.Task{Kind: task.Verify})
	for at, want := range states {
		if got := s.produceAgain("orders", at.Format("at-05.000000"), at); !reflect.DeepEqual(got, want) {
			t.Errorf("at %s: got %v, want %v", at, got, want)
		}
	}
}

func TestRecordsThatExpireFirstAreAGap(t *testing.T) {
	t.Parallel()
	s, _ := startFake(t, t.TempDir())
	s.createTopic("orders", 1, 1)
	producer, w := s.producer(), s.startWorkers(1)
	s.produce(producer, "orders", 0, "copied", 2)
	s.nextCheckpoint(w)
	w.kill()
	s.produce(producer, "orders", 0, "expired", 3)
	s.produce(producer, "orders", 0, "kept", 1)
	s.deleteRecords("orders", 0, 5)
	w = s.startWorkers(1)
	at := s.nextCheckpoint(w)
	if gap := w.last().Backup.Gap; !strings.HasPrefix(gap, "orders-0") || !strings.Contains(gap, "offsets 2 to 4") {
		t.Errorf("the gap is %q", gap)
	}
	if got, want := s.produceAgain("orders", "again", at), contents(s.committed("orders")); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCompactedKeysLeaveTheBackup(t *testing.T) {
	t.Parallel()
	s, cluster := startFake(t, t.TempDir())
	s.createTopic("balances", 1, 1, "cleanup.policy=compact")
	producer, w := s.producer(), s.startWorkers(1)
	for range 5 {
		s.produce(producer, "balances", 0, strings.Repeat("x", 100), 1)
	}
	before := s.nextCheckpoint(w)
	w.kill()
	cluster.Compact()
	s.retention = 2 * time.Minute // the copy may be replaced after 2.5 seconds, because it has outgrown the log
	w = s.startWorkers(1)
	var after time.Time
	s.eventually("a fresh copy", func() bool {
		after = s.nextCheckpoint(w)
		return s.checkpoint(after).Topics[0].Partitions[0].Generation == 2
	})
	if after.Sub(before) > s.retention/2 {
		t.Error("the copy was replaced only for its age")
	}
	if old, fresh := s.produceAgain("balances", "old", before), s.produceAgain("balances", "fresh", after); len(old[0]) != 5 || len(fresh[0]) > 2 {
		t.Errorf("the old copy has %d records, and the fresh one %d", len(old[0]), len(fresh[0]))
	}
}

func TestARecreatedTopicHasAHistoryOfItsOwn(t *testing.T) {
	t.Parallel()
	s, _ := startFake(t, t.TempDir())
	w, states := s.startWorkers(1), map[time.Time]map[int32][]string{}
	for _, value := range []string{"first", "second"} {
		s.createTopic("orders", 1, 1)
		s.produce(s.producer(), "orders", 0, value, 2)
		states[s.nextCheckpoint(w)] = contents(s.committed("orders"))
		_, err := s.admin.DeleteTopic(t.Context(), "orders")
		s.must(err)
	}
	request := task.Restore{Time: s.nextCheckpoint(w), Topic: "orders", Into: "orders"}
	if p := s.succeed(task.Task{Kind: task.Plan, Restore: request}).Proposal; len(p.Refusals) != 1 || !strings.Contains(p.Refusals[0], "earlier one") {
		t.Errorf("the latest checkpoint: %+v", p)
	}
	for at, want := range states {
		if got := s.produceAgain("orders", at.Format("at-05.000000"), at); !reflect.DeepEqual(got, want) {
			t.Errorf("at %s: got %v, want %v", at, got, want)
		}
	}
}

func TestAnotherClusterLeavesTheDestinationAlone(t *testing.T) {
	t.Parallel()
	s, _ := startFake(t, t.TempDir())
	w := s.startWorkers(1)
	s.nextCheckpoint(w)
	w.kill()
	before, _ := filepath.Glob(filepath.Join(s.volume, "*", "*"))
	other, _ := startFake(t, s.volume, kfake.ClusterID("other"))
	other.waitProblem(other.startWorkers(1), task.ReasonTaken, "belongs to KafkaBackup kafka/orders")
	if after, _ := filepath.Glob(filepath.Join(s.volume, "*", "*")); !reflect.DeepEqual(after, before) {
		t.Errorf("the files %v are now %v", before, after)
	}
}

func TestAFailingDestinationLosesNothing(t *testing.T) {
	t.Parallel()
	s, _ := startFake(t, t.TempDir())
	s.createTopic("orders", 1, 1)
	w, uploads := s.startWorkers(1), filepath.Join(s.volume, "uploads")
	s.nextCheckpoint(w)
	s.eventually("uploads to fail", func() bool { return os.Remove(uploads) == nil && os.WriteFile(uploads, nil, 0o600) == nil })
	s.produce(s.producer(), "orders", 0, "meanwhile", 2)
	s.waitProblem(w, task.ReasonDestination, "not a directory")
	s.must(os.Remove(uploads))
	at := s.nextCheckpoint(w)
	if got := s.produceAgain("orders", "again", at); len(got[0]) != 2 || w.last().Reason == task.ReasonDestination {
		t.Errorf("got %v, and the problem %q", got, w.last().Problem)
	}
}

func TestAnEmptiedDestinationIsFilledAgain(t *testing.T) {
	t.Parallel()
	s, _ := startFake(t, t.TempDir())
	s.createTopic("orders", 2, 1)
	producer, w := s.producer(), s.startWorkers(2)
	write := func() {
		s.produce(producer, "orders", 0, "a", 2)
		s.produce(producer, "orders", 1, "b", 2)
	}
	write()
	s.nextCheckpoint(w)
	// As with `aws s3 rm --recursive`, checkpoints continue until the last directory has gone.
	for _, dir := range []string{"checkpoints", "data", "owners"} {
		s.eventually("the deletion", func() bool { return os.RemoveAll(filepath.Join(s.volume, dir)) == nil })
		write()
		s.nextCheckpoint(w)
	}
	if got, want := s.produceAgain("orders", "again", s.nextCheckpoint(w)), contents(s.committed("orders")); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAWorkerWithoutACLsWritesNoEmptyCheckpoint(t *testing.T) {
	t.Parallel()
	s, cluster := startFake(t, t.TempDir())
	cluster.ControlKey(kmsg.DescribeACLs.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		response := request.ResponseKind().(*kmsg.DescribeACLsResponse)
		response.ErrorCode = kerr.ClusterAuthorizationFailed.Code
		return response, nil, true
	})
	s.waitProblem(s.startWorkers(1), task.ReasonKafka, "not authorized")
	if report := s.run(task.Task{Kind: task.Verify}); !strings.Contains(report.Problem, "no checkpoint") {
		t.Errorf("got %+v", report)
	}
}

func TestAGroupKeepsItsOffsetsWhileItsCoordinatorIsOffline(t *testing.T) {
	t.Parallel()
	s, cluster := startFake(t, t.TempDir())
	var offsets kadm.Offsets
	offsets.AddOffset("other", 0, 0, -1)
	s.must(s.admin.CommitAllOffsets(t.Context(), "billing", offsets))
	w := s.startWorkers(1)
	s.nextCheckpoint(w)
	w.kill()
	var isOffline atomic.Bool
	isOffline.Store(true)
	cluster.ControlKey(kmsg.ListGroups.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		return request.ResponseKind(), nil, isOffline.Load()
	})
	cluster.ControlKey(kmsg.FindCoordinator.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		response := request.ResponseKind().(*kmsg.FindCoordinatorResponse)
		response.Coordinators = []kmsg.FindCoordinatorResponseCoordinator{{Key: "billing", ErrorCode: kerr.CoordinatorNotAvailable.Code}}
		return response, nil, isOffline.Load()
	})
	w = s.startWorkers(1)
	if groups := s.checkpoint(s.nextCheckpoint(w)).Groups; len(groups) != 1 || !groups[0].Stale || !strings.Contains(w.last().Backup.Offline, "billing") {
		t.Errorf("the checkpoint has %+v, and the report %+v", groups, w.last().Backup)
	}
	isOffline.Store(false)
	_, err := s.admin.DeleteGroup(t.Context(), "billing")
	s.must(err)
	s.eventually("the deleted group to leave the checkpoints", func() bool { return len(s.checkpoint(s.nextCheckpoint(w)).Groups) == 0 })
}

func TestProducingResumes(t *testing.T) {
	t.Parallel()
	s, _ := startFake(t, t.TempDir())
	s.createTopic("orders", 1, 1)
	transactional := s.producer(kgo.TransactionalID("shop"), kgo.ProducerBatchCompression(kgo.GzipCompression()))
	for _, commits := range []kgo.TransactionEndTry{kgo.TryCommit, kgo.TryAbort, kgo.TryCommit} {
		s.transact(transactional, "orders", 0, strings.Repeat("first", 100), commits)
	}
	w := s.startWorkers(1)
	half := s.nextCheckpoint(w)
	s.transact(transactional, "orders", 0, "second", kgo.TryCommit)
	s.must(transactional.BeginTransaction())
	s.produce(transactional, "orders", 0, "open", 1)
	request := task.Restore{Time: s.nextCheckpoint(w), Topic: "orders", Into: "again"}
	s.produceAgain("orders", "again", half) // what an interrupted attempt leaves
	if report := s.run(task.Task{Kind: task.Prepare, Restore: request}); report.Reason != task.ReasonRefused {
		t.Errorf("a new restore into a topic with records: %+v", report)
	}
	s.succeed(task.Task{Kind: task.Produce, Restore: request})
	if got, want := contents(s.committed("again")), contents(s.committed("orders")); !reflect.DeepEqual(got, want) || len(got[0]) != 9 {
		t.Errorf("got %v, want %v", got, want)
	}
	if first := s.client(kgo.ConsumeTopics("again")).PollRecords(t.Context(), 1).Records()[0]; first.Attrs.CompressionType() != uint8(kgo.CodecGzip) {
		t.Errorf("the codec is %d, want the original's", first.Attrs.CompressionType())
	}
}
