//go:build e2e

package runner_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"k8s.io/utils/clock"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/task"
)

// shiftedClock lets a worker run on another day.
type shiftedClock struct {
	clock.RealClock
	by time.Duration
}

func (c shiftedClock) Now() time.Time                   { return time.Now().Add(c.by) }
func (c shiftedClock) Since(at time.Time) time.Duration { return c.Now().Sub(at) }

const largeTopics, largePartitions = 20, 50

// TestLargeBackup ages a backup of 1,000 partitions in SeaweedFS by three weeks, and restores the 5 GiB that are left.
func TestLargeBackup(t *testing.T) {
	source := startRealFor(t, true, t.TempDir(), 1, 1)
	stored := archive.Archive{Reader: source.useS3()}
	source.interval = 5 * time.Second
	var topics []string
	for i := range largeTopics + 1 {
		topics = append(topics, fmt.Sprint("large-", i))
		source.createTopic(topics[i], largePartitions, 1, "retention.ms=-1")
	}
	source.writeEach(topics, 200)
	first := source.backUpOn(0)

	// One topic is deleted beside the unlimited ones, and another is purged.
	_, err := source.admin.DeleteTopic(t.Context(), topics[0])
	source.must(err)
	topics = topics[1:]
	for partition := range int32(largePartitions) {
		source.deleteRecords(topics[0], partition, 150)
	}
	source.writeEach(topics, 140)
	var last task.BackupState
	for _, day := range []int{2, 4, 6, 21} {
		last = source.backUpOn(day)
	}
	if !last.From.After(first.Until) || last.Bytes < 5<<30 {
		t.Errorf("no checkpoint has expired, or the backup is too small: %+v", last)
	}
	source.requireOnlyTopics(stored, largeTopics)
	t.Log(source.succeed(task.Task{Kind: task.Verify}).Message)
	want := source.digests(topics)
	for id := range source.kafka.Nodes {
		source.kafka.Signal(id, syscall.SIGKILL)
	}

	target := startRealFor(t, true, source.volume, 1, 11)
	target.s3, target.s3Secret = source.s3, source.s3Secret
	writing, starting := target.restore(time.Time{})
	t.Logf("writing took %s, and starting %s", writing, starting)
	if got := target.digests(topics); len(got) != largeTopics*largePartitions || !maps.Equal(got, want) {
		t.Errorf("the %d restored partitions differ from the %d original ones", len(got), len(want))
	}
}

// writeEach writes records of 16 KiB to each partition.
func (s *site) writeEach(topics []string, records int) {
	producer := s.producer(kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.MaxBufferedBytes(32<<20))
	for _, topic := range topics {
		for i := range records * largePartitions {
			value := make([]byte, 16<<10)
			_, _ = rand.Read(value[:64])
			producer.Produce(s.Context(), &kgo.Record{Topic: topic, Partition: int32(i / records), Value: value}, nil)
		}
	}
	s.must(producer.Flush(s.Context()))
}

// backUpOn runs a worker until it has finished a round of expiry, and has then written a checkpoint.
func (s *site) backUpOn(day int) task.BackupState {
	s.clock = shiftedClock{by: time.Duration(day) * 24 * time.Hour}
	w := s.startWorkers(1)
	defer w.kill()
	s.eventually("expiry", func() bool { return w.last().Backup != nil && !w.last().Backup.IsUnmeasured })
	s.nextCheckpoint(w)
	s.Logf("day %d: %s", day, w.last().Line())
	return *w.last().Backup
}

func (s *site) requireOnlyTopics(stored archive.Archive, count int) {
	topics, repacked, files := map[string]bool{}, 0, s.objects(stored)
	for _, file := range files {
		chunks, err := stored.Index(s.Context(), file)
		s.must(err)
		for _, c := range chunks {
			if c.Size > 0 {
				topics[c.TopicID] = true
			}
		}
		repacked += strings.Count(file.Key, "-p")
	}
	s.Logf("%d of %d objects are repacked", repacked, len(files))
	if len(topics) != count {
		s.Errorf("the objects have records of %d topics, want %d", len(topics), count)
	}
}

// digests has a checksum of each partition's offsets, timestamps and values.
func (s *site) digests(topics []string) map[string]uint32 {
	ends, err := s.admin.ListEndOffsets(s.Context(), topics...)
	s.must(errors.Join(err, ends.Error()))
	consumer, digests := s.client(kgo.ConsumeTopics(topics...)), map[string]uint32{}
	defer consumer.Close()
	ctx, cancel := context.WithTimeout(s.Context(), 10*time.Minute)
	defer cancel()
	for left := len(topics) * largePartitions; left > 0; {
		fetches := consumer.PollFetches(ctx)
		s.must(fetches.Err())
		for r := range fetches.RecordsAll() {
			name := fmt.Sprint(r.Topic, "-", r.Partition)
			digests[name] = crc32.Update(digests[name], crc32.IEEETable, fmt.Appendln(nil, r.Offset, r.Timestamp.UnixMilli(), crc32.ChecksumIEEE(r.Value)))
			if r.Offset+1 == ends[r.Topic][r.Partition].Offset {
				left--
			}
		}
	}
	return digests
}
