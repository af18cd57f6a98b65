//go:build e2e

package runner_test

import (
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/testenv/child"
	"koperator.dev/koperator/internal/testenv/freeport"
)

const (
	benchRecords    = 2 << 20
	benchRecordSize = 1 << 10
)

var benchPartitions = flag.Int("partitions", 12, "the partitions of the benchmark's topic, each of which uses one connection at a time")

// BenchmarkRealKafka backs up 2 GiB from one broker over TLS, and restores them into another.
func BenchmarkRealKafka(b *testing.B) {
	source := startReal(b, b.TempDir(), 1, 1)
	source.fillTopic("bench")
	source.consumeAll() // warms the broker up
	for _, destination := range []string{"Volume", "S3"} {
		b.Run(destination, func(b *testing.B) {
			source.TB, source.volume = b, b.TempDir()
			var stored store.Store = store.Dir(source.volume)
			if destination == "S3" {
				stored = source.useS3()
			}
			source.measureBackup(b)

			target := startReal(b, source.volume, 1, 11)
			target.s3, target.s3Secret = source.s3, source.s3Secret
			downloading := target.download(stored)
			writing, starting := target.restore(time.Time{})
			b.ReportMetric(writing.Seconds()/downloading.Seconds(), "writing/download")
			b.ReportMetric(writing.Seconds(), "writing-s")
			b.ReportMetric(starting.Seconds(), "starting-s")
			b.ReportMetric(0, "ns/op")
		})
	}
	b.Run("SlowS3", func(b *testing.B) {
		source.TB = b
		source.useSlowS3(1 << 20)
		source.measureBackup(b)
		b.ReportMetric(0, "ns/op")
	})
}

// BenchmarkVerification compares how fast a worker copies a backlog of 2 GiB, with and without a verification of the 2 GiB before it.
// That is a first verification, which reads as fast as it may. The order alternates, and the fastest copy of each kind counts.
func BenchmarkVerification(b *testing.B) {
	source := startReal(b, b.TempDir(), 1, 1)
	source.fillTopic("bench")
	source.fillTopic("backlog")
	fastest := map[bool]time.Duration{true: time.Hour, false: time.Hour}
	for _, verifies := range []bool{false, true, true, false, false, true} {
		b.Run(fmt.Sprint("verifies=", verifies), func(b *testing.B) {
			source.TB = b
			source.useS3()
			took := source.copyBacklog(verifies)
			fastest[verifies] = min(fastest[verifies], took)
			b.ReportMetric(benchRecords*benchRecordSize/took.Seconds()/(1<<20), "backup-MiB/s")
			b.ReportMetric(0, "ns/op")
		})
	}
	b.Run("Ratio", func(b *testing.B) {
		b.ReportMetric(fastest[false].Seconds()/fastest[true].Seconds(), "verified/unverified")
		b.ReportMetric(0, "ns/op")
	})
}

// copyBacklog backs up one topic, and then times the other one.
func (s *site) copyBacklog(verifies bool) time.Duration {
	copyUntil := func(topics int) (w workers) {
		w = s.startWorkers(1)
		s.eventually("a checkpoint", func() bool { return w.last().Backup != nil && w.last().Backup.Topics == topics })
		return w
	}
	s.verification = task.Verification{}
	s.topics.Include = []v1beta1.TopicGlob{"bench"}
	copyUntil(1).kill()
	if verifies {
		s.verification.Every = 84 * time.Hour // the default
	}
	s.topics.Include = []v1beta1.TopicGlob{"bench", "backlog"}
	begin := time.Now()
	w := copyUntil(2)
	took := time.Since(begin)
	if verifies {
		s.waitHealth(w, "the verification", func(h task.Health) bool { return !h.Verified.IsZero() })
	}
	w.kill()
	return took
}

// fillTopic creates a topic with 2 GiB.
func (s *site) fillTopic(topic string) {
	s.createTopic(topic, int32(*benchPartitions), 1)
	producer := s.producer(kgo.ProducerBatchCompression(kgo.NoCompression()))
	value := make([]byte, benchRecordSize)
	_, _ = rand.Read(value)
	for i := range int32(benchRecords) {
		producer.Produce(s.Context(), &kgo.Record{Topic: topic, Partition: i / 512 % int32(*benchPartitions), Value: value}, nil)
	}
	s.must(producer.Flush(s.Context()))
}

func (s *site) measureBackup(b *testing.B) {
	consuming, begin := s.consumeAll(), time.Now()
	w := s.startWorkers(1)
	s.eventually("the first checkpoint", func() bool { return w.last().Backup != nil && !w.last().Backup.Until.IsZero() })
	copying := time.Since(begin)
	w.kill()
	b.ReportMetric(benchRecords*benchRecordSize/copying.Seconds()/(1<<20), "backup-MiB/s")
	b.ReportMetric(consuming.Seconds()/copying.Seconds(), "of-a-consumer")
}

func (s *site) objects(from store.Reader) (all []store.File) {
	for after := ""; ; after = all[len(all)-1].Key {
		page, err := from.List(s.Context(), format.ObjectsDir, after)
		s.must(err)
		all = append(all, page...)
		if len(page) < store.PageSize {
			return all
		}
	}
}

// consumeAll is a plain consumer that discards its records.
func (s *site) consumeAll() time.Duration {
	begin, consumer := time.Now(), s.client(kgo.ConsumeTopics("bench"))
	defer consumer.Close()
	for count := 0; count < benchRecords; {
		fetches := consumer.PollFetches(s.Context())
		s.must(fetches.Err())
		count += fetches.NumRecords()
	}
	return time.Since(begin)
}

// download copies each object to a disk, one after the other.
func (s *site) download(from store.Reader) time.Duration {
	begin, dir := time.Now(), s.TempDir()
	for _, file := range s.objects(from) {
		data, err := from.Read(s.Context(), file.Key, 0, file.Size)
		s.must(err)
		s.must(store.WriteFile(filepath.Join(dir, filepath.Base(file.Key)), data))
	}
	return time.Since(begin)
}

// useS3 starts SeaweedFS, whose program is in WEED.
func (s *site) useS3() store.Store {
	secretKey, endpoint := rand.Text(), ""
	dir := secretDir(s, map[string]string{"s3.json": fmt.Sprintf(
		`{"identities": [{"name": "backup", "credentials": [{"accessKey": "backup", "secretKey": %q}], "actions": ["Admin", "Read", "Write", "List"]}]}`, secretKey)})
	args := strings.Fields("server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.peers=none -master.volumeSizeLimitMB=1024 " +
		"-volume.max=32 -volume.minFreeSpace=0 -s3 -s3.ip.bind=127.0.0.1 -s3.config=s3.json -s3.iam=false -s3.port.iceberg=0")
	for _, part := range []string{"master", "volume", "filer", "s3"} {
		port := freeport.One(s)
		args, endpoint = append(args, fmt.Sprintf("-%s.port=%d", part, port), fmt.Sprintf("-%s.port.grpc=%d", part, freeport.One(s))), fmt.Sprint("127.0.0.1:", port)
	}
	weed := exec.CommandContext(s.Context(), os.Getenv("WEED"), args...)
	weed.Dir, weed.SysProcAttr = dir, child.DiesWithParent()
	s.must(weed.Start())
	s.Cleanup(func() { _ = weed.Wait() })
	client, err := minio.New(endpoint, &minio.Options{Creds: credentials.NewStaticV4("backup", secretKey, ""), MaxRetries: 1})
	s.must(err)
	s.eventually("the bucket", func() bool {
		ctx, cancel := context.WithTimeout(s.Context(), 5*time.Second)
		defer cancel()
		return client.MakeBucket(ctx, "backups", minio.MakeBucketOptions{}) == nil
	})
	s.s3 = &v1beta1.S3Destination{Bucket: "backups", Endpoint: "http://" + endpoint}
	s.s3Secret = secretDir(s, map[string]string{"AWS_ACCESS_KEY_ID": "backup", "AWS_SECRET_ACCESS_KEY": secretKey})
	s3, err := store.NewS3(s.s3, s.s3Secret)
	s.must(err)
	s.eventually("a writable bucket", func() bool { return s3.Write(s.Context(), "probe", []byte("x")) == nil })
	return s3
}
