package kafkacluster_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/brake"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// volumeWithPayments is a volume of 1000 MiB with one replica. The rest is other files.
func volumeWithPayments(replicaMiB, freeMiB int64) []kafka.LogDir {
	return []kafka.LogDir{{
		Path: cluster.LogDir(harness.VolumeA), TotalBytes: 1000 << 20, UsableBytes: freeMiB << 20,
		Partitions: []kafka.TopicPartition{{Topic: "payments"}}, Sizes: []int64{replicaMiB << 20}, Bytes: replicaMiB << 20,
	}}
}

func TestDiskBrakeIgnoresCatchUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartWithTopic(1, 100, 101)
	w.Must(w.Kafka.AlterQuotas(w, brake.Changes(nil, 512<<10, false)))
	for _, fetched := range []int64{860, 880, 900, 920} {
		w.Kafka.Edit(func(s *kafkafake.State) {
			s.Partitions[0].ISR = []int32{100}
			s.LogDirs[101] = volumeWithPayments(fetched, 1000-fetched)
		})
		w.Clock.Step(brake.Step)
		w.Pass("orders")
	}
	if got := w.Cluster("orders").Status.DiskBrake; got == nil || !strings.Contains(got.Message, "92% full, so producers are throttled") {
		t.Errorf("got %+v, want no claim that producers fill the volume", got)
	}
}

func TestDiskBrake(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	look := func(freeMiB, want int64) {
		t.Helper()
		w.Kafka.Edit(func(s *kafkafake.State) {
			s.LogDirs[101] = volumeWithPayments(1000-freeMiB, freeMiB)
		})
		w.Clock.Step(brake.Step)
		for range 2 { // the second pass takes no step
			if next := w.Pass("orders").RequeueAfter; next > brake.Step {
				t.Errorf("the next look comes after %s", next)
			}
		}
		quotas, err := w.Kafka.Quotas(w)
		w.Must(err)
		status, metric := w.Cluster("orders").Status.DiskBrake, testenv.Scrape(t, w.Namespace, "disk_brake.* "+regexp.QuoteMeta(fmt.Sprint(float64(want)))+"$")
		if quotas[kafka.DefaultUser][kafka.ProducerByteRate] != float64(want) || status.Rate() != want || len(metric) != 1 {
			t.Fatalf("quotas %v, status %+v, metric %v: want %d", quotas, status, metric, want)
		}
	}
	w.Clock.Step(brake.FarthestLook)
	look(220, 0)
	look(160, 0)
	look(100, 2<<20)
	look(70, 1<<20)
	const cause = "volume a of broker 101 is 93% full"
	if told, said := w.Told("ProducersSlowed"), w.Cluster("orders").Status.Summary.Message; len(told) != 1 || !strings.Contains(told[0], cause) || !strings.Contains(said, cause) {
		t.Errorf("Events say %q, and status %q", told, said)
	}

	w.RestartManager()
	w.DropStatus("orders")
	look(60, 1<<20)

	w.RestartManager()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.DiskBrake = &v1beta1.DiskBrake{Enabled: new(false)} })
	look(50, 0)
	if told := w.Told("ProducersReleased"); len(told) != 1 {
		t.Errorf("Events say %q", told)
	}
}

// A new broker-manager has never seen the volume that is nearly full.
func TestDiskBrakeHoldsWhileItsBrokerIsDown(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Must(w.Kafka.AlterQuotas(w, brake.Changes(nil, 1<<20, false)))
	w.CrashLoop(w.Pod("orders-101"))
	w.Kafka.Stop(101)
	w.RestartManager()
	for i, want := range []int64{1 << 20, 1 << 20, 0} {
		w.Pass("orders")
		if got := w.Cluster("orders").Status.DiskBrake.Rate(); got != want {
			t.Errorf("after %d minutes, the rate is %d, want %d", 6*i, got, want)
		}
		w.Clock.Step(6 * time.Minute)
	}
}

func TestFloodIsStoppedBetweenSteps(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartWithTopic(1, 101)
	fill := func(usedMiB int64) (denials []kafka.ACL) {
		t.Helper()
		w.Kafka.Edit(func(s *kafkafake.State) { s.LogDirs[101] = volumeWithPayments(usedMiB, 1000-usedMiB) })
		w.Clock.Step(w.Pass("orders").RequeueAfter)
		w.Pass("orders")
		users, err := w.Kafka.Users(w, brake.Everyone)
		w.Must(err)
		return users[brake.Everyone].ACLs
	}
	w.Clock.Step(brake.FarthestLook)
	used := int64(0)
	for begin := w.Clock.Now(); len(fill(used)) == 0; used = int64(20 * w.Clock.Since(begin).Seconds()) {
		if used > 950 {
			t.Fatalf("20 MiB/s have filled the volume to %d MiB", used)
		}
	}
	if said := w.Cluster("orders").Status.Summary.Message; !strings.Contains(said, "Kafka refuses writes to payments") || len(w.Told("ProducersStopped")) != 1 {
		t.Errorf("the status says %q, and Events say %q", said, w.Told("ProducersStopped"))
	}
	w.RestartManager()
	w.DropStatus("orders")
	if len(fill(used)) == 0 {
		t.Error("a new broker-manager has released the topic")
	}
	w.Clock.Step(brake.Step)
	if denials := fill(500); len(denials) > 0 {
		t.Errorf("with room again, Kafka has %v", denials)
	}
}
