package runner_test

import (
	"crypto/rand"
	"fmt"
	"math"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"k8s.io/utils/clock"

	"koperator.dev/koperator/internal/backup/runner"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/testenv/child"
)

// workerVariable makes the test binary a worker. It has the directory of the Secret, and the S3 endpoint.
const workerVariable = "KOPERATOR_TEST_WORKER"

// BenchmarkTenThousandPartitions measures the peak memory of a worker in its own process. Kafka and S3 are test doubles. Every partition gets
// records in each of five intervals, after a backlog of 1 GiB. The worker verifies the backup as fast as it can, also during a second such burst.
func BenchmarkTenThousandPartitions(b *testing.B) {
	if dirs := strings.Fields(os.Getenv(workerVariable)); len(dirs) == 2 {
		s := &site{TB: b, secret: dirs[0], interval: 5 * time.Second, clock: clock.RealClock{}}
		s.useEndpoint(dirs[1])
		s.verification = task.Verification{Every: time.Second, MaxRate: 1 << 30}
		r, _ := s.runner(s.copyTask(0, 1))
		r.Log = os.Stdout
		runner.LimitMemory()
		b.Fatal(r.Run(b.Context()))
	}
	var topics []string
	for i := range 1000 {
		topics = append(topics, fmt.Sprint("topic-", i))
	}
	s, _ := startFake(b, b.TempDir(), kfake.NumBrokers(6), kfake.SeedTopics(10, topics...))
	s.useSlowS3(math.MaxInt64)
	producer := s.producer(kgo.ProducerBatchCompression(kgo.NoCompression()))
	write := func(size int) {
		value := make([]byte, size)
		_, _ = rand.Read(value)
		for i := range 10_000 {
			producer.Produce(b.Context(), &kgo.Record{Topic: topics[i/10], Partition: int32(i % 10), Value: value}, nil)
		}
		s.must(producer.Flush(b.Context()))
	}
	for range 10 {
		write(11 << 10)
	}
	w, process := workers{podLog: &podLog{}}, exec.CommandContext(b.Context(), os.Args[0], "-test.run=^$", "-test.bench=TenThousand")
	process.Env = append(os.Environ(), workerVariable+"="+s.secret+" "+s.s3.Endpoint, "GOGC=100")
	process.Stdout, process.SysProcAttr = w.podLog, child.DiesWithParent()
	s.must(process.Start())
	b.Cleanup(func() { _ = process.Wait() })
	for range 5 {
		s.nextCheckpoint(w)
		write(100)
	}
	for range 10 {
		write(11 << 10)
	}
	s.nextCheckpoint(w)
	s.waitHealth(w, "a verification", func(h task.Health) bool { return !h.Verified.IsZero() && h.Damage == "" })
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", process.Process.Pid))
	s.must(err)
	peak, err := strconv.ParseFloat(string(regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status)[1]), 64)
	s.must(err)
	b.ReportMetric(peak/1024, "peak-MiB")
	b.ReportMetric(0, "ns/op")
}
