package runner_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/journal"
	"koperator.dev/koperator/internal/backup/task"
)

// startLife runs a test double of Kafka without topics, whose metadata log ends at the returned offset. All have the same cluster ID.
func startLife(t *testing.T, volume string, metadataOffset int64, options ...kfake.Opt) (*site, *atomic.Int64) {
	s, cluster := startFake(t, volume, options...)
	_, err := s.admin.DeleteTopic(t.Context(), "other")
	s.must(err)
	versions, err := kmsg.NewPtrApiVersionsRequest().RequestWith(t.Context(), s.client())
	s.must(err)
	versions.ApiKeys = append(versions.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: kmsg.DescribeQuorum.Int16()})
	var offset atomic.Int64
	offset.Store(metadataOffset)
	cluster.Control(func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		switch request.(type) {
		case *kmsg.ApiVersionsRequest:
			response := *versions
			response.Version = request.GetVersion()
			return &response, nil, true
		case *kmsg.DescribeQuorumRequest:
			log := kmsg.DescribeQuorumResponseTopicPartition{HighWatermark: offset.Load()}
			return &kmsg.DescribeQuorumResponse{Topics: []kmsg.DescribeQuorumResponseTopic{{Partitions: []kmsg.DescribeQuorumResponseTopicPartition{log}}}}, nil, true
		}
		return nil, nil, false
	})
	s.createTopic("orders", 1, 1)
	return s, &offset
}

// backUp writes some records, and stops the worker once they are copied.
func (s *site) backUp(records int) (at time.Time, last task.Report) {
	s.produce(s.producer(), "orders", 0, "order", records)
	w := s.startWorkers(2)
	defer w.kill()
	at = s.nextCheckpoint(w)
	return at, w.last()
}

func (s *site) mountJournal(j journal.Journal) {
	packed, err := format.Pack(j)
	s.must(err)
	s.must(os.WriteFile(filepath.Join(s.cluster, task.JournalKey), packed, 0o600))
}

func restoredNow() journal.Journal {
	return journal.Journal{Restored: &journal.Origin{Location: "pvc://backup", Planned: time.Now()}}
}

func (s *site) firstHistory() []string {
	files, _ := filepath.Glob(filepath.Join(s.volume, "[cdo]*", "*"))
	return files
}

func (s *site) requireRecords(at time.Time, want int64) {
	s.Helper()
	if got := s.checkpoint(at).Topics[0].Partitions[0].End; got != want {
		s.Errorf("the checkpoint at %s has %d records, want %d", at, got, want)
	}
}

func TestAClusterThatStartsOverLeavesItsBackupAlone(t *testing.T) {
	t.Parallel()
	s, _ := startLife(t, t.TempDir(), 5000)
	s.mountJournal(restoredNow()) // an earlier restore does not cover this loss
	s.backUp(1000)
	before := s.firstHistory()
	empty, offset := startLife(t, s.volume, 40)
	empty.cluster, empty.retention = s.cluster, time.Millisecond
	for range 2 {
		w := empty.startWorkers(1)
		empty.waitProblem(w, task.ReasonTaken, "has started over")
		time.Sleep(3 * empty.interval)
		w.kill()
		offset.Store(6000)
	}
	if after := s.firstHistory(); !slices.Equal(after, before) {
		t.Errorf("the files %v are now %v", before, after)
	}
	s.requireRecords(time.Time{}, 1000)
}

// A backup of commit d0b0840c looks the same after its cluster has started over.
func TestDeletingAllTopicsContinuesTheBackupButARestoreAsksForTheTime(t *testing.T) {
	t.Parallel()
	s, _ := startLife(t, t.TempDir(), 5000)
	s.backUp(1000)
	_, err := s.admin.DeleteTopic(t.Context(), "orders")
	s.must(err)
	time.Sleep(time.Second) // the ledger counts in seconds
	s.createTopic("orders", 1, 1)
	s.backUp(1)
	problem := s.run(task.Task{Kind: task.Plan}).Problem
	stamp, _, _ := strings.Cut(strings.TrimPrefix(problem, "all backed-up records were deleted or lost after "), ": ")
	at, err := time.Parse(time.RFC3339, stamp)
	if err != nil {
		t.Fatalf("the plan says %q", problem)
	}
	s.requireRecords(at, 1000)
}

func TestARestoredClusterContinuesAtTheSameDestination(t *testing.T) {
	t.Parallel()
	s, _ := startLife(t, t.TempDir(), 5000)
	first, _ := s.backUp(1)
	before := s.firstHistory()
	for i, options := range [][]kfake.Opt{nil, {kfake.ClusterID("third")}} {
		next, _ := startLife(t, s.volume, 40, options...)
		next.mountJournal(restoredNow())
		next.retention = time.Second
		if _, report := next.backUp(i + 2); len(report.Backup.Earlier) != i+1 || report.Backup.Earlier[i].Bytes == 0 {
			t.Errorf("the report is %s", report.Line())
		}
		s.requireRecords(time.Time{}, int64(i+2))
	}
	if after := s.firstHistory(); !slices.Equal(after, before) {
		t.Errorf("the files %v are now %v", before, after)
	}
	s.requireRecords(first, 1)
	if message := s.succeed(task.Task{Kind: task.Verify}).Message; strings.Count(message, "in history") != 3 {
		t.Errorf("got %s", message)
	}
	// This is a disaster before the first copy has ended.
	s.must(os.RemoveAll(filepath.Join(s.volume, "history-3", "checkpoints")))
	if got := s.produceAgain("orders", "again", time.Time{}); len(got[0]) != 2 {
		t.Errorf("got %v", got)
	}
}

// Workers do not run during a restore, so none has seen the short log.
func TestARestoredClusterWithALongerMetadataLogBeginsAHistoryToo(t *testing.T) {
	t.Parallel()
	s, _ := startLife(t, t.TempDir(), 40)
	s.backUp(1)
	next, _ := startLife(t, s.volume, 5000)
	next.mountJournal(restoredNow())
	if _, report := next.backUp(2); len(report.Backup.Earlier) != 1 {
		t.Errorf("the report is %s", report.Line())
	}
	s.requireRecords(time.Time{}, 2)
}

func TestADrillDoesNotTakeTheDestination(t *testing.T) {
	t.Parallel()
	s, _ := startLife(t, t.TempDir(), 5000)
	s.backUp(1)
	drill, _ := startLife(t, s.volume, 40, kfake.ClusterID("drill"))
	drill.mountJournal(restoredNow())
	s.backUp(1)
	drill.waitProblem(drill.startWorkers(1), task.ReasonTaken, "another cluster has written")
}

func TestCheckpointsHaveTheRetentionThatIsHeld(t *testing.T) {
	t.Parallel()
	s, _ := startLife(t, t.TempDir(), 1)
	for _, topic := range []string{"own", "plain", "unlimited"} {
		s.createTopic(topic, 1, 1, "retention.ms=-1")
	}
	s.mountJournal(journal.Journal{Held: map[string]string{"own": "20000", "plain": ""}, DefaultRetention: "777"})
	at, _ := s.backUp(1)
	var got []string
	for _, topic := range s.checkpoint(at).Topics[1:] {
		got = append(got, topic.Config[format.RetentionMs]+"/"+topic.Effective[format.RetentionMs])
	}
	if !slices.Equal(got, []string{"20000/20000", "/777", "-1/-1"}) {
		t.Errorf("got %q", got)
	}
}

func TestTheCurrentErrorIsShown(t *testing.T) {
	t.Parallel()
	s, cluster := startFake(t, t.TempDir())
	cluster.ControlKey(kmsg.DescribeACLs.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		return &kmsg.DescribeACLsResponse{Version: request.GetVersion(), ErrorCode: kerr.ClusterAuthorizationFailed.Code}, nil, true
	})
	_, err := s.admin.DeleteTopic(t.Context(), "other")
	s.must(err)
	protocol := filepath.Join(s.secret, "securityProtocol")
	s.must(errors.Join(os.WriteFile(protocol, []byte("SSL"), 0o600), os.WriteFile(filepath.Join(s.secret, "ca.crt"), []byte("x"), 0o600)))
	w := s.startWorkers(1)
	s.waitProblem(w, task.ReasonKafka, "no PEM")
	s.must(os.WriteFile(protocol, []byte("PLAINTEXT"), 0o600))
	s.waitProblem(w, task.ReasonKafka, "not authorized")
}

func TestASecondDisasterKeepsARollback(t *testing.T) {
	t.Parallel()
	s, _ := startLife(t, t.TempDir(), 5000)
	good, _ := s.backUp(1000)
	s.backUp(10)
	next, _ := startLife(t, s.volume, 40, kfake.ClusterID("second"))
	rollback := restoredNow()
	rollback.Restored.Checkpoint = good
	next.mountJournal(rollback)
	if _, report := next.backUp(1); !report.Backup.Restored.Equal(rollback.Restored.Planned) {
		t.Errorf("the report is %s", report.Line())
	}
	s.must(os.RemoveAll(filepath.Join(s.volume, "history-2", "checkpoints")))
	third, _ := startLife(t, s.volume, 40, kfake.ClusterID("third"))
	if p := third.succeed(task.Task{Kind: task.Plan}).Proposal; !p.Checkpoint.Equal(good) || !strings.Contains(p.Text, "was restored from this checkpoint") {
		t.Errorf("it plans %s instead of %s:\n%s", p.Checkpoint, good, p.Text)
	}
}

func TestAHistoryIsComparedWithItsOrigin(t *testing.T) {
	t.Parallel()
	s, _ := startLife(t, t.TempDir(), 5000)
	good, _ := s.backUp(1000)
	next, _ := startLife(t, s.volume, 40, kfake.ClusterID("second"))
	origin := restoredNow()
	origin.Restored.Checkpoint = good
	next.mountJournal(origin)
	latest, _ := next.backUp(1)
	requireAdvice := func(request task.Restore) {
		t.Helper()
		if at := next.advisedTime(next.run(task.Task{Kind: task.Plan, Restore: request}).Problem); !at.Equal(format.RoundUp(good)) {
			t.Errorf("%s is advised instead of %s", at, good)
		}
	}
	requireAdvice(task.Restore{})
	if p := next.succeed(task.Task{Kind: task.Plan, Restore: task.Restore{Time: latest}}).Proposal; !strings.HasPrefix(p.Lacks, "orders was lost or left out") {
		t.Errorf("the plan lacks %q", p.Lacks)
	}
	s.must(os.RemoveAll(filepath.Join(s.volume, "history-2", "data")))
	requireAdvice(task.Restore{Time: latest})
}

func TestAnEmptyCheckpointIsNoEmptyBackup(t *testing.T) {
	t.Parallel()
	s, _ := startLife(t, t.TempDir(), 5000)
	w := s.startWorkers(1)
	empty := s.nextCheckpoint(w)
	if p := s.succeed(task.Task{Kind: task.Plan}).Proposal; !p.IsEmpty {
		t.Errorf("without any record: %+v", p)
	}
	w.kill()
	s.backUp(1)
	next, _ := startLife(t, s.volume, 40)
	if p := next.succeed(task.Task{Kind: task.Plan, Restore: task.Restore{Time: empty}}).Proposal; p.IsEmpty || len(p.Refusals) != 1 {
		t.Errorf("before the first record: %+v", p)
	}
}

func TestADrillDoesNotTakeAnEmptiedDestination(t *testing.T) {
	t.Parallel()
	for namespace, want := range map[string]string{"production": "belongs to KafkaBackup production/orders", "kafka": "another cluster has written"} {
		drill, _ := startLife(t, t.TempDir(), 40, kfake.ClusterID("drill"))
		origin := restoredNow()
		origin.Restored.Owner = format.Owner{Namespace: namespace, Name: "orders"}
		drill.mountJournal(origin)
		drill.interval = time.Second
		w := drill.startWorkers(1)
		time.Sleep(drill.interval)
		source, _ := startLife(t, drill.volume, 5000)
		if namespace == "kafka" {
			source.backUp(1)
		}
		drill.waitProblem(w, task.ReasonTaken, want)
		if files, _ := filepath.Glob(filepath.Join(drill.volume, "*", "*drill")); len(files) > 0 {
			t.Errorf("the drill has claimed %v", files)
		}
	}
}

func TestAnEarlierHistoryExpiresOnRequest(t *testing.T) {
	t.Parallel()
	s, _ := startLife(t, t.TempDir(), 5000)
	s.backUp(1)
	next, _ := startLife(t, s.volume, 40, kfake.ClusterID("second"))
	next.mountJournal(restoredNow())
	next.retention, next.historyRetention = time.Second, time.Hour
	_, report := next.backUp(2)
	if e := report.Backup.Earlier; len(e) != 1 || !e[0].Expires.Equal(e[0].Until.Add(time.Hour)) {
		t.Errorf("the report is %s", report.Line())
	}
	next.historyRetention = time.Second
	objects, _ := filepath.Glob(filepath.Join(s.volume, "history-2", "data", "*"))
	next.must(os.Remove(objects[len(objects)-1]))
	next.retention = 3 * time.Second
	time.Sleep(next.retention)
	before, w := s.firstHistory(), next.startWorkers(1)
	next.waitHealth(w, "the damage", func(h task.Health) bool { return h.AffectsLatest })
	next.nextCheckpoint(w)
	if after := s.firstHistory(); !slices.Equal(after, before) {
		t.Errorf("beside a damaged history, the files %v are now %v", before, after)
	}
	next.eventually("only the claim to be left", func() bool { return len(s.firstHistory()) == 1 })
	if got := next.produceAgain("orders", "again", next.nextCheckpoint(w)); len(got[0]) != 2 || len(w.last().Backup.Earlier) > 0 {
		t.Errorf("got %v, and the report %s", got, w.last().Line())
	}
}
