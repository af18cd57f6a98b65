package kafkacluster_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// awaitRoom makes the container of broker 102 wait for room, or start Kafka after that.
func (w *world) awaitRoom(hasStarted bool) {
	w.Helper()
	pod := w.Pod("orders-102")
	w.CrashLoop(pod)
	w.ChangeStatus(pod, func() {
		status := &pod.Status.ContainerStatuses[0]
		status.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: desired.ExitFull, Message: "koperator: volume a is full: ..."}
		status.State, status.Started = corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}, &hasStarted
	})
	w.Kafka.Stop(102)
}

// useVolume sets the usage of broker 102's volume, and lets the time for the next sample come.
func (w *world) useVolume(percent int64) {
	w.Kafka.Edit(func(s *kafkafake.State) {
		s.LogDirs[102] = []kafka.LogDir{{Path: cluster.LogDir(harness.VolumeA), TotalBytes: 100 << 20, UsableBytes: (100 - percent) << 20}}
	})
	w.Clock.Step(harness.WhileIdle)
}

// expectRoom runs two passes, and checks the condition DiskSpaceAvailable and which Pod stops.
func (w *world) expectRoom(message, stopping string) {
	w.Helper()
	w.Pass("orders")
	w.Pass("orders")
	got := w.Condition("orders", v1beta1.ConditionDiskSpaceAvailable).Message
	if !strings.Contains(got, message) || (got == "") != (message == "") || strings.Join(w.Stopping(), " ") != stopping {
		w.Fatalf("got %q with %v stopping, want %q with [%s]\n%s", got, w.Stopping(), message, stopping, w.Waits())
	}
}

func TestNodeWaitsForRoom(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartedExpandable()
	w.awaitRoom(false)
	w.expectRoom("volume a of broker 102 is full: raise its size", "")

	w.awaitRoom(true)
	w.driverReports(corev1.PersistentVolumeClaimFileSystemResizePending, "", w.Pod("orders-102").CreationTimestamp.Add(time.Second))
	w.Clock.SetTime(w.Pod("orders-102").CreationTimestamp.Add(time.Second))
	w.expectRoom("", "")
	if got := w.NodeStatus("orders", 102).Conditions; len(got) != 1 || got[0].Reason != nodestate.ReasonStarting {
		t.Errorf("a broker that recovers its logs is reported as %+v", got)
	}

	w.awaitRoom(false)
	w.expectRoom("it gets room with the node's next Pod", "orders-102")
}

func TestFullVolumeIsNotRetried(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartedExpandable()
	w.Grow(101, "15Gi") // that growth is used up
	w.Reconciler.PodLog = func(context.Context, *corev1.Pod) ([]byte, error) {
		return []byte("java.io.IOException: No space left on device"), nil
	}
	w.Kafka.Edit(func(s *kafkafake.State) {
		s.LogDirs[101] = []kafka.LogDir{{Path: cluster.LogDir(harness.VolumeA), Err: kerr.KafkaStorageError}}
	})
	w.FailDisk(false)
	w.expectRoom("volume a of broker 101 is full", "")

	w.RestartManager() // and the log has rotated
	w.Edit("orders", harness.ConfigOf(101, "num.partitions", "4"))
	if got := w.restartsWithoutDisk(5*time.Minute, false); got != 0 {
		t.Fatalf("restarted %d times", got)
	}
	w.Grow(101, "20Gi")
	w.expectRoom("", "orders-101")
}

// Kafka's log has rotated, or the kubelet does not serve it.
func TestFullVolumeIsKnownWithoutTheLog(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		freeMiB int64
		logErr  error
		isFull  bool
	}{
		"full":                 {5, nil, true},
		"full, without a log":  {5, errors.New("the kubelet does not answer"), true},
		"broken at 93% of use": {70, nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Started()
			w.Reconciler.PodLog = func(context.Context, *corev1.Pod) ([]byte, error) { return nil, test.logErr }
			w.Kafka.Edit(func(s *kafkafake.State) { s.LogDirs[101] = volumeWithPayments(0, test.freeMiB) })
			w.Clock.Step(harness.WhileIdle)
			w.Pass("orders")
			w.Kafka.Edit(func(s *kafkafake.State) {
				s.LogDirs[101] = []kafka.LogDir{{Path: cluster.LogDir(harness.VolumeA), Err: kerr.KafkaStorageError}}
			})
			if got := w.restartsWithoutDisk(5*time.Minute, false); (got == 0) != test.isFull {
				t.Errorf("restarted %d times", got)
			}
		})
	}
}

func TestSecondFullVolumeIsNoticed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartedExpandable()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		brokers := &spec.NodeGroups[1]
		brokers.MetadataVolume = harness.VolumeA
		brokers.Volumes = append(brokers.Volumes, harness.VolumeOf("b", "10Gi"), harness.VolumeOf("c", "10Gi"))
	})
	w.Cycles(20)
	w.Reconciler.PodLog = func(context.Context, *corev1.Pod) ([]byte, error) {
		return []byte("java.io.IOException: No space left on device"), nil
	}
	dirs := []kafka.LogDir{{Path: cluster.LogDir(harness.VolumeA)}, {Path: cluster.LogDir("b")}, {Path: cluster.LogDir("c")}}
	for i, want := range []string{"volume b of broker 101 is full: ", "volume b of broker 101 is full (and 1 more): "} {
		dirs[i+1].Err = kerr.KafkaStorageError
		w.Kafka.Edit(func(s *kafkafake.State) { s.LogDirs[101] = slices.Clone(dirs) })
		w.passWithDisks(2 - i)
		w.expectRoom(want, "")
	}
}

// releaseReserve fills broker 102's volume, and starts the broker on its reserve.
func (w *world) releaseReserve() {
	w.Helper()
	w.awaitRoom(false)
	pvc := testenv.Get(w.World, "orders-102-a", &corev1.PersistentVolumeClaim{})
	pvc.Annotations[inventory.AnnotationReleaseReserve] = "yes"
	w.Must(w.Client.Update(w, pvc))
	w.expectRoom("next Pod", "orders-102")
	w.Play()
	w.PassAndPlay(1)
	if got := desired.ReleasedReserves(w.Pod("orders-102")); !slices.Equal(got, []string{harness.VolumeA}) {
		w.Fatalf("the next Pod releases %v", got)
	}
	w.Kafka.Start(102)
	w.useVolume(98)
	w.expectRoom("using its reserve, so producers are throttled to 64Ki", "")
}

func TestSpentReserveEndsThrottle(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.DiskBrake = &v1beta1.DiskBrake{Enabled: new(false)}
	w.Start(kc)
	w.releaseReserve()
	w.awaitRoom(false)
	w.useVolume(100)
	w.expectRoom("it has no reserve left", "")
	if got := testenv.Get(w.World, "orders", &v1beta1.KafkaCluster{}).Status.DiskBrake; got != nil {
		t.Errorf("the other brokers' producers are still throttled: %s", got.Message)
	}
}

// A restore would use up the reserve in seconds.
func TestReserveThrottlesRestores(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.releaseReserve()
	quotas, err := w.Kafka.Quotas(w)
	w.Must(err)
	if own := quotas[desired.AdminUser]; len(own) > 0 {
		t.Errorf("restores have the quotas %v instead of the default", own)
	}
	if quotas[desired.CruiseControlUser][kafka.ProducerByteRate] <= quotas[kafka.DefaultUser][kafka.ProducerByteRate] {
		t.Errorf("Cruise Control is throttled, and cannot move data off the volume: %v", quotas)
	}
}

func TestReserveIsReleasedAndRestored(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.releaseReserve()
	w.useVolume(60)
	w.Pass("orders")
	w.useVolume(60)
	w.expectRoom("", "orders-102")
}
