package runner_test

import (
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/backup/task"
)

// awaitFetched returns once a worker asks for the records after an offset.
func (s *site) awaitFetched(cluster *kfake.Cluster, offset int64) {
	var isFetched atomic.Bool
	cluster.ControlKey(kmsg.Fetch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		for _, topic := range request.(*kmsg.FetchRequest).Topics {
			isFetched.CompareAndSwap(false, topic.Partitions[0].FetchOffset == offset)
		}
		return nil, nil, false
	})
	s.eventually("a fetch", isFetched.Load)
}

func TestFetchedRecordsAreNeverDiscarded(t *testing.T) {
	t.Parallel()
	s, cluster := startFake(t, t.TempDir())
	producer, w := s.producer(), s.startWorkers(1)
	purge := func(end int64) {
		s.produce(producer, "other", 0, "purged", 2)
		s.awaitFetched(cluster, end)
		s.deleteRecords("other", 0, end)
	}
	s.nextCheckpoint(w)
	w.kill()

	s.interval = time.Hour
	w = s.startWorkers(1)
	purge(2)
	w.kill()

	s.interval = 200 * time.Millisecond
	w = s.startWorkers(1)
	s.nextCheckpoint(w)
	data := filepath.Join(s.volume, "data")
	s.must(errors.Join(os.Rename(data, data+".away"), os.Symlink("nowhere", data))) // only uploads fail
	purge(4)
	s.waitProblem(w, task.ReasonDestination, "")
	s.must(os.Symlink("data.away", filepath.Join(s.volume, "nowhere")))
	s.produce(producer, "other", 0, "kept", 1)
	s.nextCheckpoint(w)
	if gap := w.last().Backup.Gap; gap != "" {
		t.Error(gap)
	}
}

func TestASlowRemoteTierGetsSmallerFetches(t *testing.T) {
	t.Parallel()
	s, cluster := startFake(t, t.TempDir())
	s.produce(s.producer(), "other", 0, "remote", 2)
	cluster.ControlKey(kmsg.Fetch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		topic, empty := request.(*kmsg.FetchRequest).Topics[0], kmsg.NewFetchResponseTopicPartition()
		empty.HighWatermark = 2
		response := &kmsg.FetchResponse{Version: request.GetVersion(), Topics: []kmsg.FetchResponseTopic{{TopicID: topic.TopicID, Partitions: []kmsg.FetchResponseTopicPartition{empty}}}}
		return response, nil, topic.Partitions[0].FetchOffset == 0 && topic.Partitions[0].PartitionMaxBytes > 1<<20
	})
	s.requireRecords(s.nextCheckpoint(s.startWorkers(1)), 2)
}

func TestACheckpointThatIsBeingRestoredDoesNotExpire(t *testing.T) {
	t.Parallel()
	s, _ := startLife(t, t.TempDir(), 1)
	s.keep, _ = s.backUp(1)
	s.keep = s.keep.Add(time.Millisecond)
	s.retention = time.Millisecond
	if _, report := s.backUp(1); report.Backup.From.After(s.keep) {
		t.Errorf("the window begins at %s, after %s", report.Backup.From, s.keep)
	}
	s.requireRecords(s.keep, 1)
}
