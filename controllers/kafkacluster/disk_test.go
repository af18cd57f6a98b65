package kafkacluster_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// restartsWithoutDisk counts the Pods that broker 101 gets in a time, while one of its disks is dead.
func (w *world) restartsWithoutDisk(span time.Duration, isOnlyReplica bool) int {
	w.Helper()
	restarts, last := 0, w.Pod("orders-101").UID
	for end := w.Clock.Now().Add(span); w.Clock.Now().Before(end); w.Clock.Step(time.Minute) {
		w.FailDisk(isOnlyReplica)
		w.Cycles(2)
		if now := w.Pod("orders-101").UID; now != last {
			restarts, last = restarts+1, now
		}
	}
	return restarts
}

// Kafka uses a disk that has failed for a moment again only after a restart.
func TestFailedDiskIsTriedAgain(t *testing.T) {
	for name, isOnlyReplica := range map[string]bool{"other brokers have the data": false, "nobody else has the data": true} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.Started()
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
				spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual}
			})
			w.FailDisk(isOnlyReplica)
			if w.Pass("orders"); len(w.Stopping()) > 0 {
				t.Fatal("the broker is restarted the moment its disk fails, which may take longer to come back")
			}
			if got := w.restartsWithoutDisk(2*time.Hour, isOnlyReplica); got != 4 {
				t.Errorf("the broker of a disk that is dead was restarted %d times in two hours, want once in half an hour", got)
			}
		})
	}
}

// broker-manager's clock was hours ahead when the disk was last tried.
func TestFailedDiskIsTriedAgainAfterTheClockWasWrong(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Clock.Step(5 * time.Hour)
	if got := w.restartsWithoutDisk(10*time.Minute, false); got != 1 {
		t.Fatalf("restarted %d times", got)
	}
	w.Clock.SetTime(w.Clock.Now().Add(-5 * time.Hour))
	w.RestartManager()
	if got := w.restartsWithoutDisk(time.Hour, false); got != 2 {
		t.Errorf("the broker was restarted %d times in an hour, want once in half an hour", got)
	}
}

// A restart that waits for nobody brings no change along that has to wait.
func TestRestartThatIsNeededChangesNothingElse(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual}
		spec.Config = v1beta1.Config{"num.partitions": "4"}
	})
	if got := w.restartsWithoutDisk(10*time.Minute, true); got != 1 {
		t.Errorf("restarted %d times", got)
	}
	if got := w.File("orders-101")["num.partitions"]; got == "4" {
		t.Error("the broker has a change that waits for a person")
	}
	if b := w.BlockedBy("restart of broker 101"); !strings.Contains(b.Message, "Manual") {
		t.Errorf("the change does not wait for a person any more: %+v", b)
	}
}

// Somebody cordons the machine of the failed disk. A broker that is stopped there cannot come back, and it serves with its other disks.
func TestFailedDiskIsNotTriedOnCordonedMachine(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Cordon("zone-a")
	if got := w.restartsWithoutDisk(10*time.Minute, false); got != 0 {
		t.Errorf("restarted %d times", got)
	}
	if b := w.BlockedBy("restart of broker 101"); b.Reason != rollout.WaitCordoned {
		t.Errorf("it is not told why: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// The last look before a restart finds that the broker is needed. Its disk has not been tried, and does not wait for another half an hour.
func TestDiskIsTriedAfterARestartThatWasCalledOff(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.FailDisk(false)
	w.Pass("orders")
	w.Clock.Step(harness.DiskReturnsWithin)
	looks := 0
	w.Ask = func(admin kafka.Admin) kafka.Admin {
		if looks++; looks == 2 {
			w.Kafka.AddTopic("payments", 1, []int32{101, 100})
			w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[1].ISR = []int32{101} })
		}
		return admin
	}
	if w.Pass("orders"); looks != 2 || len(w.Stopping()) > 0 {
		t.Fatalf("%d looks, and %v is stopped, which is the last in sync with payments", looks, w.Stopping())
	}
	w.FailDisk(false)
	if w.Pass("orders"); len(w.Stopping()) == 0 {
		t.Errorf("the disk is not tried: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// A change has broken the first broker that got it. A restart that another one needs does not wait until somebody corrects that, and does
// not bring the change along.
func TestRestartThatIsNeededLeavesOutWhatFailed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Crashing = "orders-100"
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
	})
	w.Cycles(5)
	if got := w.restartsWithoutDisk(10*time.Minute, true); got != 1 {
		t.Errorf("restarted %d times: %+v", got, w.Cluster("orders").Status.BlockedBy)
	}
	if got := w.File("orders-101")["num.partitions"]; got == "4" {
		t.Error("the broker has the change that has broken another")
	}
}

// The disk was tried in vain a moment ago, while it was still full.
func TestFullDiskIsTakenBackWhenItHasGrown(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartedExpandable()
	w.restartsWithoutDisk(5*time.Minute, false)
	w.FailDisk(false)
	w.Grow(101, "20Gi")
	if c := w.NodeStatus("orders", 101).Conditions; len(c) != 1 || c[0].Status != metav1.ConditionFalse || c[0].Reason != v1beta1.ReasonDiskFailed {
		t.Errorf("a broker without its disk has the conditions %+v", c)
	}
	w.RestartManager()
	if got := w.restartsWithoutDisk(time.Minute, false); got != 1 {
		t.Fatalf("restarted %d times after the volume has grown", got)
	}
	if got := w.restartsWithoutDisk(5*time.Minute, false); got != 0 {
		t.Errorf("restarted %d times more for the same growth", got)
	}
	w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].Offline = nil })
	if w.Pass("orders"); len(w.NodeStatus("orders", 101).Conditions) > 0 {
		t.Errorf("the disk is back: %+v", w.NodeStatus("orders", 101))
	}
}

// startedWithTwoDisks is startedExpandable with a second volume on each broker.
func (w *world) startedWithTwoDisks() {
	w.Helper()
	w.StartedExpandable()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].MetadataVolume = harness.VolumeA
		spec.NodeGroups[1].Volumes = append(spec.NodeGroups[1].Volumes, harness.VolumeOf(harness.VolumeB, "10Gi"))
	})
	w.Cycles(20)
}

// passWithDisks is a pass in which Kafka says that so many disks of broker 101 work.
func (w *world) passWithDisks(working int) {
	w.Helper()
	w.Kafka.Edit(func(s *kafkafake.State) { s.Brokers[101] = kafka.Broker{ID: 101, WorkingLogDirs: working} })
	w.Pass("orders")
}

// Cruise Control has made the replicas of a failed disk again on other brokers, so none is offline any more.
func TestFailedDiskWithoutReplicasIsStillReported(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startedWithTwoDisks()
	if w.passWithDisks(2); len(w.NodeStatus("orders", 101).Conditions) > 0 {
		t.Fatalf("both disks work: %+v", w.NodeStatus("orders", 101))
	}
	w.passWithDisks(1)
	w.Clock.Step(time.Hour)
	w.Pass("orders")
	if c := w.NodeStatus("orders", 101).Conditions; len(c) != 1 || c[0].Reason != v1beta1.ReasonDiskFailed || len(w.Stopping()) > 0 {
		t.Fatalf("the broker has the conditions %+v, and %v is stopped", c, w.Stopping())
	}
	w.Grow(101, "20Gi")
	if w.passWithDisks(1); len(w.Stopping()) == 0 {
		t.Errorf("a full disk is not tried after it has grown: %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

// The broker serves with its other disks. Without a Pod, it would serve nobody.
func TestDiskIsNotTriedWithARefusedPod(t *testing.T) {
	testenv.NeedsAPIServer(t, "a LimitRange")
	t.Parallel()
	w := newWorld(t)
	w.Started()
	limits := &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Name: "pods", Namespace: w.Namespace}}
	limits.Spec.Limits = []corev1.LimitRangeItem{{Type: corev1.LimitTypePod, Min: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Ti")}}}
	w.Must(w.Client.Create(w, limits))
	w.FailDisk(false)
	w.Pass("orders")
	w.Clock.Step(5 * time.Minute)
	w.MustStop("")
	w.Edit("orders", harness.SetConfig("num.partitions", "4")) // it could not come back as it was, either
	w.MustStop("")
}

// While the metadata log cannot be read, a broker describes the cluster, and does not say how many disks work.
func TestFailedDiskIsNotForgottenWithoutTheMetadataLog(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startedWithTwoDisks()
	for _, step := range []struct{ working, conditions int }{{0, 0}, {1, 1}, {0, 1}, {2, 0}} {
		w.passWithDisks(step.working)
		if c := w.NodeStatus("orders", 101).Conditions; len(c) != step.conditions {
			t.Errorf("%+v: the broker has the conditions %+v", step, c)
		}
	}
}
