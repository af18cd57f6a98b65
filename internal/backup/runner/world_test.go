package runner_test

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"k8s.io/utils/clock"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/runner"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
)

// site is a Kafka cluster, real or not, and what a task's Pod mounts to reach it and the backup.
type site struct {
	testing.TB
	secret, volume, cluster string
	// s3 replaces the volume.
	s3                  *v1beta1.S3Destination
	s3Secret            string
	client              func(...kgo.Opt) *kgo.Client
	admin               *kadm.Client
	interval, retention time.Duration
	keep                time.Time
	historyRetention    time.Duration
	verification        task.Verification
	suspects            task.Suspects
	topics              task.Selection
	clock               clock.Clock
}

func newSite(t testing.TB, volume string, secret map[string]string, client func(...kgo.Opt) *kgo.Client) *site {
	return &site{TB: t, secret: secretDir(t, secret), volume: volume, cluster: t.TempDir(), clock: clock.RealClock{},
		client: client, admin: kadm.NewClient(client(kgo.MetadataMinAge(10 * time.Millisecond))), interval: time.Second}
}

func secretDir(t testing.TB, secret map[string]string) string {
	dir := t.TempDir()
	for key, value := range secret {
		if err := os.WriteFile(filepath.Join(dir, key), []byte(value), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func (s *site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *site) eventually(what string, isDone func() bool) {
	s.Helper()
	for deadline := time.Now().Add(3 * time.Minute); !isDone(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.Fatalf("waited in vain for %s", what)
		}
	}
}

// podLog is a container's output.
type podLog struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *podLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}

func (l *podLog) last() task.Report {
	l.mu.Lock()
	defer l.mu.Unlock()
	return task.LastReport(l.text.Bytes())
}

func (s *site) runner(job task.Task) (*runner.Runner, *podLog) {
	if job.Destination.S3 = s.s3; s.s3 == nil {
		job.Destination.Volume = &v1beta1.VolumeDestination{ClaimName: "backup"}
	}
	log := &podLog{}
	return &runner.Runner{Task: job, KafkaDir: s.secret, VolumeDir: s.volume, ClusterDir: s.cluster, S3Dir: s.s3Secret, Log: log, Clock: s.clock}, log
}

// run returns a task's last report.
func (s *site) run(job task.Task) task.Report {
	r, log := s.runner(job)
	if err := r.Run(s.Context()); (err != nil) != (log.last().Problem != "") {
		s.Fatalf("the task returned %v, but reported %+v", err, log.last())
	}
	return log.last()
}

func (s *site) succeed(job task.Task) task.Report {
	s.Helper()
	report := s.run(job)
	if report.Problem != "" {
		s.Fatalf("%s: %s", job.Kind, report.Problem)
	}
	return report
}

// workers are running Copy tasks. The log is the first one's.
type workers struct {
	*podLog
	kill func()
}

func (s *site) copyTask(index, count int) task.Task {
	return task.Task{Kind: task.Copy, Worker: task.Worker{
		Namespace: "kafka", Name: "orders", Index: index, Count: count, Interval: s.interval,
		Retention: cmp.Or(s.retention, 24*time.Hour), Keep: s.keep, HistoryRetention: s.historyRetention, Verification: s.verification,
		Suspects: s.suspects, Topics: s.topics,
	}}
}

func (s *site) startWorkers(count int) workers {
	ctx, cancel := context.WithCancel(s.Context())
	var all sync.WaitGroup
	w := workers{kill: func() { cancel(); all.Wait() }}
	for index := range count {
		r, log := s.runner(s.copyTask(index, count))
		if index == 0 {
			w.podLog = log
		}
		all.Go(func() { _ = r.Run(ctx) })
	}
	s.Cleanup(func() {
		if w.kill(); s.Failed() {
			s.Logf("the first worker's last report: %s", w.last().Line())
		}
	})
	return w
}

// nextCheckpoint waits for a checkpoint that was begun after the call, and returns its time.
func (s *site) nextCheckpoint(w workers) (at time.Time) {
	s.Helper()
	for after, found := s.clock.Now(), 0; found < 2; after, found = at, found+1 {
		s.eventually("a checkpoint", func() bool {
			if state := w.last().Backup; state != nil {
				at = state.Until
			}
			return at.After(after)
		})
	}
	return at
}

func (s *site) checkpoint(at time.Time) *format.Checkpoint {
	point, err := archive.Open(s.Context(), store.Dir(s.volume), at)
	s.must(err)
	return point.Checkpoint
}

func (s *site) createTopic(name string, partitions int32, replicas int16, config ...string) {
	s.Helper()
	configs := map[string]*string{}
	for _, setting := range config {
		key, value, _ := strings.Cut(setting, "=")
		configs[key] = &value
	}
	_, err := s.admin.CreateTopic(s.Context(), partitions, replicas, configs, name)
	s.must(err)
	s.eventually("the leaders of "+name, func() bool {
		ends, err := s.admin.ListEndOffsets(s.Context(), name)
		return err == nil && ends.Error() == nil && len(ends[name]) == int(partitions)
	})
}

func (s *site) producer(options ...kgo.Opt) *kgo.Client {
	return s.client(append(options, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.UnknownTopicRetries(-1), kgo.MetadataMinAge(50*time.Millisecond))...)
}

// produce writes one batch. The timestamps are a day old.
func (s *site) produce(producer *kgo.Client, topic string, partition int32, value string, count int) {
	s.Helper()
	var records []*kgo.Record
	for i := range count {
		records = append(records, &kgo.Record{
			Topic: topic, Partition: partition, Key: fmt.Append(nil, "key-", i), Value: fmt.Append(nil, value, "-", i),
			Headers: []kgo.RecordHeader{{Key: "n", Value: fmt.Append(nil, i)}}, Timestamp: time.Now().Add(-24 * time.Hour),
		})
	}
	s.must(producer.ProduceSync(s.Context(), records...).FirstErr())
}

func (s *site) transact(producer *kgo.Client, topic string, partition int32, value string, commits kgo.TransactionEndTry) {
	s.Helper()
	s.must(producer.BeginTransaction())
	s.produce(producer, topic, partition, value, 3)
	s.must(producer.EndTransaction(s.Context(), commits))
}

// record is what a consumer sees.
type record struct {
	offset  int64
	content string
}

// committed returns what a read_committed consumer gets from each partition, up to the last stable offset.
func (s *site) committed(topic string) map[int32][]record {
	s.Helper()
	starts, err := s.admin.ListStartOffsets(s.Context(), topic)
	s.must(err)
	ends, err := s.admin.ListCommittedOffsets(s.Context(), topic)
	s.must(err)
	s.must(ends.Error())
	left, records := map[int32]int64{}, map[int32][]record{}
	for id, end := range ends[topic] {
		if end.Offset > starts[topic][id].Offset {
			left[id] = end.Offset
		}
	}
	consumer := s.client(kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords(), kgo.FetchMaxWait(100*time.Millisecond))
	defer consumer.Close()
	ctx, cancel := context.WithTimeout(s.Context(), time.Minute)
	defer cancel()
	for len(left) > 0 {
		fetches := consumer.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			s.Fatalf("reading %s up to %v: %v", topic, left, err)
		}
		for r := range fetches.RecordsAll() {
			if !r.Attrs.IsControl() {
				records[r.Partition] = append(records[r.Partition], record{r.Offset, fmt.Sprintf("%s=%s %s %d", r.Key, r.Value, r.Headers, r.Timestamp.UnixMilli())})
			}
			if r.Offset+1 >= left[r.Partition] {
				delete(left, r.Partition)
			}
		}
	}
	return records
}

// contents drops the offsets.
func contents(all map[int32][]record) map[int32][]string {
	result := map[int32][]string{}
	for partition, records := range all {
		for _, r := range records {
			result[partition] = append(result[partition], r.content)
		}
	}
	return result
}

func (s *site) deleteRecords(topic string, partition int32, before int64) {
	s.Helper()
	var offsets kadm.Offsets
	offsets.AddOffset(topic, partition, before, -1)
	responses, err := s.admin.DeleteRecords(s.Context(), offsets)
	s.must(err)
	s.must(responses.Error())
}

func (s *site) config(topic, key string) string {
	s.Helper()
	resources, err := s.admin.DescribeTopicConfigs(s.Context(), topic)
	s.must(err)
	for _, config := range resources[0].Configs {
		if config.Key == key {
			return config.MaybeValue()
		}
	}
	return ""
}
