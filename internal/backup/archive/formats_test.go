package archive_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/restore"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/targetplan"
	"koperator.dev/koperator/internal/backup/task"
)

// testdata/vN is a backup of a real Kafka in format N, and vN.txt what a read_committed consumer got from that Kafka. Never change them.
func TestEveryFormatIsRestored(t *testing.T) {
	for version := 1; version <= format.Version; version++ {
		path := fmt.Sprint("testdata/v", version)
		a := archive.Archive{Reader: store.Dir(path)}
		verdict, verifyErr := a.Verify(t.Context(), func(int64, int64) {})
		job, openErr := restore.Open(t.Context(), a, task.Restore{})
		want, err := os.ReadFile(path + ".txt")
		if err := errors.Join(verifyErr, openErr, err); err != nil || len(verdict.Problems) > 0 {
			t.Fatal(err, verdict.Problems)
		}
		if got := restoreRecords(t, job); got != string(want) {
			t.Errorf("format %d gives\n%s\nwant\n%s", version, got, want)
		}
		p := targetplan.New(job.Checkpoint, task.Restore{}, nil, targetplan.Target{Brokers: 1})
		if got := fmt.Sprint(targetplan.PositionsOf(job.Checkpoint, task.Restore{}).Groups, p.Held, p.Topics[1].Config["cleanup.policy"]); got != "[{billing [{orders 0 4  0}] false}] map[orders:172800000]compact" {
			t.Errorf("format %d has the groups and settings %s", version, got)
		}
	}
}

// restoreRecords writes the first partition of each topic, and reads its committed records.
func restoreRecords(t *testing.T, job *restore.Restore) string {
	dir := store.Dir(filepath.Join(t.TempDir(), "kafka-logs"))
	for _, topic := range job.Checkpoint.Topics {
		if err := dir.Write(t.Context(), topic.Name+"-0/partition.metadata"); err != nil {
			t.Fatal(err)
		}
	}
	w := &restore.SegmentWriter{Archive: job.Archive, Checkpoint: job.Checkpoint, ID: "1", LogDirs: []string{string(dir)}, Progress: func(int64, int64) {}}
	if err := w.Install(t.Context()); err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, topic := range job.Checkpoint.Topics {
		options := kgo.ProcessFetchPartitionOpts{Offset: topic.Partitions[0].Start, IsolationLevel: kgo.ReadCommitted()}
		fetched, _ := kgo.ProcessFetchPartition(options, fetch(t, filepath.Join(string(dir), topic.Name+"-0")), kgo.DefaultDecompressor(), nil)
		for _, r := range fetched.Records {
			fmt.Fprintf(&text, "%s-0 %d %s=%s %s %d\n", topic.Name, r.Offset, r.Key, r.Value, r.Headers, r.Timestamp.UnixMilli())
		}
	}
	return text.String()
}

// fetch returns what a broker would for a partition's directory.
func fetch(t *testing.T, dir string) *kmsg.FetchResponseTopicPartition {
	response, open := &kmsg.FetchResponseTopicPartition{}, batch.Transactions{}
	paths, _ := filepath.Glob(filepath.Join(dir, "*.log"))
	for _, path := range paths {
		data, _ := os.ReadFile(path)
		response.RecordBatches = append(response.RecordBatches, data...)
	}
	for rest := response.RecordBatches; len(rest) > 0; {
		b, after, err := batch.Next(rest)
		if rest = after; err != nil {
			t.Fatal(err)
		}
		if aborted, isAborted := open.Track(b); isAborted {
			response.AbortedTransactions = append(response.AbortedTransactions, kmsg.FetchResponseTopicPartitionAbortedTransaction{ProducerID: aborted.ProducerID, FirstOffset: aborted.First})
		}
	}
	return response
}
