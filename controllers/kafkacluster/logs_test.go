package kafkacluster_test

import (
	"context"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

const readOnlyLog = "java.nio.file.FileSystemException: /var/lib/kafka/a/kafka-logs/.lock: Read-only file system"

// serveLog gives every Pod the same log, and counts how often it is read.
func (w *world) serveLog(log string) (reads *int) {
	reads = new(int)
	w.Reconciler.PodLog = func(context.Context, *corev1.Pod) ([]byte, error) {
		*reads++
		return []byte(log), nil
	}
	return reads
}

func (w *world) crashAs(id int32, name, containerID string) {
	pod := w.Pod(name)
	w.CrashLoop(pod)
	w.ChangeStatus(pod, func() { pod.Status.ContainerStatuses[0].LastTerminationState.Terminated.ContainerID = containerID })
	w.Kafka.Stop(id)
}

func (w *world) expectHealth(id int32, want string) {
	w.Helper()
	if got := w.NodeStatus("orders", id).Conditions; len(got) != 1 || !strings.Contains(got[0].Message, want) {
		w.Fatalf("node %d has the conditions %+v, want one that says %q", id, got, want)
	}
}

func TestCrashIsExplainedByItsLog(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	reads := w.serveLog(readOnlyLog)
	w.crashAs(101, "orders-101", "first")
	w.crashAs(102, "orders-102", "first")
	if w.Pass("orders"); *reads != 1 {
		t.Errorf("one pass has read %d logs", *reads)
	}
	w.Pass("orders")
	w.Pass("orders")
	w.expectHealth(101, "volume a is read-only")
	w.expectHealth(102, "volume a is read-only")
	if *reads != 2 {
		t.Errorf("the logs of two crashes were read %d times", *reads)
	}

	w.serveLog("")
	w.crashAs(101, "orders-101", "second")
	w.Pass("orders")
	w.expectHealth(101, "ConfigException")
}

func TestUnresolvedControllerIsNamed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.serveLog("java.net.UnknownHostException: orders-0.orders-brokers.shop.svc\nwe were unable to register with the controller quorum")
	w.crashAs(101, "orders-101", "first")
	w.Pass("orders")
	w.expectHealth(101, "it cannot resolve the controller orders-0.orders-brokers.shop.svc")
}

func TestFailedDiskIsExplainedByItsLog(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.serveLog(readOnlyLog)
	w.FailDisk(false)
	w.Pass("orders")
	w.expectHealth(101, "one of its disks has failed, because volume a is read-only")
}

func TestUnmeasuredVolumesAreReported(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	expect := func(status metav1.ConditionStatus, reason string) {
		t.Helper()
		w.Clock.Step(harness.WhileIdle)
		w.Pass("orders")
		if got := w.Condition("orders", v1beta1.ConditionDiskSpaceAvailable); got.Status != status || got.Reason != reason {
			t.Errorf("got %+v, want %s because of %s", got, status, reason)
		}
	}
	w.Kafka.Inject(kafkafake.Fault{Method: "LogDirs"})
	expect(metav1.ConditionUnknown, "UsageUnknown")
	w.Kafka.ClearFaults()
	expect(metav1.ConditionTrue, "AsWanted")
	w.Kafka.SetDown(true)
	expect(metav1.ConditionUnknown, "KafkaUnreachable")
}
