package kafkacluster_test

import (
	"errors"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/testenv"
)

// small is a cluster of one controller and one broker.
func (w *world) small() *v1beta1.KafkaCluster {
	kc := w.Orders()
	kc.Name, kc.Spec.NodeGroups[0].IDs, kc.Spec.NodeGroups[1].IDs = "small", []int32{0}, []int32{100}
	return kc
}

// story is a first start, properties that change with and without a restart, and a broker that replaces another one:
// everything that writes.
func (w *world) story() {
	w.Helper()
	w.Create(w.small())
	w.live("small", 6)
	w.Edit("small", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config = v1beta1.Config{"num.partitions": "4", "log.retention.ms": "1000"}
		spec.NodeGroups[1].Config = v1beta1.Config{"num.io.threads": "64"}
		harness.AddNodes(1, 101)(spec)
	})
	w.live("small", 9)
	w.Edit("small", func(spec *v1beta1.KafkaClusterSpec) {
		delete(spec.Config, "log.retention.ms")
		spec.NodeGroups[1].Config = nil
		harness.DropNode(100)(spec)
	})
	w.live("small", 10)
}

// live lets passes and the world go on, one after the other. A pass that fails, or dies, is tried again by a new process.
func (w *world) live(name string, passes int) {
	w.Helper()
	for range passes {
		if _, err := w.TryPass(name); errors.Is(err, testenv.ErrCrash) {
			w.RestartManager()
		}
		w.Play()
		w.FinishClaims()
		w.playKafka()
	}
}

// playKafka makes Kafka see the brokers and controllers whose Pods run.
func (w *world) playKafka() {
	w.Helper()
	for name := range w.Pods() {
		switch name {
		case "small-0":
			if q, err := w.Kafka.Quorum(w); err == nil && len(q.Voters) == 0 {
				w.Kafka.AddVoters(0)
			}
		default:
			var id int32
			_, err := fmt.Sscanf(name, "small-%d", &id)
			w.Must(err)
			w.Kafka.AddBrokers(id)
		}
	}
	if !w.Exists("small-100", &corev1.Pod{}) {
		w.Kafka.Crash(100)
	}
}

// outcome is what a person would look at in the end.
func (w *world) outcome() string {
	w.Helper()
	kc := w.Cluster("small")
	pods := w.Pods()
	text := fmt.Sprintf("ready %s, %s brokers, %s controllers, voters %v, %d Pods", w.Condition("small", v1beta1.ConditionReady).Status,
		kc.Status.Summary.Brokers, kc.Status.Summary.Controllers, kc.Status.Quorum.Voters, len(pods))
	for _, name := range []string{"small-100-a", "small-101-a", "small-0-metadata"} {
		text += fmt.Sprintf("\n%s exists: %v", name, w.Exists(name, &corev1.PersistentVolumeClaim{}))
	}
	file := w.File("small-101")
	return text + fmt.Sprintf("\nin Kafka: %v\nbroker 101 would start with log.retention.ms=%s and num.io.threads=%s\nviolations %v",
		w.Configs(), file["log.retention.ms"], file["num.io.threads"], w.Kafka.Violations())
}

// broker-manager may die at any line. Wherever it dies, before or after the effect of a write, it comes to the same end.
func TestCrashAtEveryWrite(t *testing.T) {
	testenv.AtEveryCrash(t, func(t *testing.T, crash *testenv.Crash) string {
		w := newWorld(t)
		w.Crash = crash
		w.RestartManager()
		w.story()
		if crash.At > 0 {
			w.live("small", 4)
		}
		return w.outcome()
	})
}
