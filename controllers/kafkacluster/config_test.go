package kafkacluster_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/liveconfig"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/serverproperties"
)

// runsWith is the value that a broker has of a property: set for itself, for the cluster, or in the file that it was started
// with.
func (w *world) runsWith(id int32, key string) string {
	for _, level := range []int32{id, kafka.ClusterWide} {
		if value, set := w.Configs()[level][key]; set {
			return value
		}
	}
	return serverproperties.AtStart(key, w.Files[id])
}

// slowly is a Kafka that changes numbers of threads as the real one does: at most to the double or the half.
type slowly struct {
	kafka.Admin
	w *world
}

func (s slowly) AlterDynamicConfig(ctx context.Context, level int32, set map[string]string, remove []string) error {
	before := map[string]int{}
	each := func(look func(name, key string, value int)) {
		for id := range s.w.Files {
			for _, key := range slices.Concat(slices.Collect(maps.Keys(set)), remove) {
				value, err := strconv.Atoi(s.w.runsWith(id, key))
				if serverproperties.ChangesInSteps(key) && err == nil {
					look(fmt.Sprint(id, key), key, value)
				}
			}
		}
	}
	each(func(name, _ string, value int) { before[name] = value })
	old := s.w.Configs()
	if err := s.Admin.AlterDynamicConfig(ctx, level, set, remove); err != nil {
		return err
	}
	var err error
	each(func(name, key string, value int) {
		if have := before[name]; value < have/2 || value > 2*have {
			err = fmt.Errorf("%w (Dynamic thread count update validation failed for %s=%d, and the current value is %d)", kerr.InvalidRequest, key, value, have)
		}
	})
	if err != nil {
		s.w.Kafka.Edit(func(state *kafkafake.State) { state.Configs = old })
	}
	return err
}

// Our own keys are set and removed; what others set stays, whatever happens to broker-manager in between.
func TestDynamicPropertiesOfOthersStay(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	pods := w.Pods()
	others := map[int32]map[string]string{
		101:               {"leader.replication.throttled.rate": "1000"},
		kafka.ClusterWide: {"background.threads": "12", "min.insync.replicas": "2"},
	}
	w.Kafka.Edit(func(s *kafkafake.State) { maps.Copy(s.Configs, others) })
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config = v1beta1.Config{"log.retention.ms": "1000"}
		spec.NodeGroups[1].Config = v1beta1.Config{"num.io.threads": "9"}
	})
	w.PassUntilIdle("orders")
	for level, ours := range map[int32]map[string]string{101: {"num.io.threads": "9"}, kafka.ClusterWide: {"log.retention.ms": "1000"}} {
		want := maps.Clone(others[level])
		maps.Copy(want, ours)
		if got := w.DynamicConfig(level); !maps.Equal(got, want) {
			t.Errorf("%d has %v, want %v", level, got, want)
		}
	}

	w.RestartManager()
	w.DropStatus("orders")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Config, spec.NodeGroups[1].Config = nil, nil })
	w.PassUntilIdle("orders")
	w.Replace("orders-101") // until then it is told what it would start with now
	for level, want := range others {
		if got := w.DynamicConfig(level); !maps.Equal(got, want) {
			t.Errorf("%d has %v, want %v", level, got, want)
		}
	}
	for name, uid := range w.Pods() {
		if uid != pods[name] && name != "orders-101" {
			t.Errorf("a live property restarted %s", name)
		}
	}
}

// A live property is changed through Kafka at the level that has it, restarts nobody, and stands in the files of new and of
// running nodes.
func TestLivePropertiesRestartNobody(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	pods := w.Pods()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config = v1beta1.Config{"log.retention.ms": "1000"}
		spec.NodeGroups[1].Config = v1beta1.Config{"message.max.bytes": "2000"}
		harness.ConfigOf(102, "message.max.bytes", "3000")(spec)
		harness.AddNodes(1, 103)(spec)
	})
	w.PassUntilIdle("orders")
	for name, uid := range pods {
		if w.Pod(name).UID != uid || !w.Pod(name).DeletionTimestamp.IsZero() {
			t.Errorf("%s was restarted", name)
		}
	}
	for level, want := range map[int32]map[string]string{
		kafka.ClusterWide: {"log.retention.ms": "1000", "min.insync.replicas": "2"}, 0: {},
		101: {"message.max.bytes": "2000"}, 102: {"message.max.bytes": "3000"},
	} {
		if got := w.DynamicConfig(level); !maps.Equal(got, want) {
			t.Errorf("%d has %v, want %v", level, got, want)
		}
	}
	for name, want := range map[string]string{"orders-0": "", "orders-101": "2000", "orders-102": "3000", "orders-103": "2000"} {
		file := w.File(name)
		if file["log.retention.ms"] != "1000" || file["message.max.bytes"] != want {
			t.Errorf("the file of %s has %s and %s", name, file["log.retention.ms"], file["message.max.bytes"])
		}
	}
}

// The file of a node that waits for a restart says what the node runs with until then.
func TestFileWaitsForTheRestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.HoldLease("move-data")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config = v1beta1.Config{"log.retention.ms": "1000", "num.partitions": "3"}
	})
	w.PassUntilIdle("orders")
	if got := w.DynamicConfig(kafka.ClusterWide)["log.retention.ms"]; got != "1000" {
		t.Errorf("the live property waits for the restart: %q", got)
	}
	if file := w.File("orders-101"); file["num.partitions"] != "" || file["log.retention.ms"] != "" {
		t.Errorf("the file is ahead of the node: %v", file)
	}
}

// A live property that leaves the spec gets the value that a new node would start with, also in a node that was started with
// another one. After the node's next start, Kafka is told nothing of it any more.
func TestPropertyThatLeavesTheSpec(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Config = v1beta1.Config{"log.retention.hours": "72", "log.retention.ms": "1000"}
	kc.Spec.NodeGroups[1].Config = v1beta1.Config{"message.max.bytes": "2000"}
	w.Start(kc)
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		delete(spec.Config, "log.retention.ms")
		spec.NodeGroups[1].Config = nil
	})
	w.PassUntilIdle("orders")
	for range 2 { // the second time, nothing is remembered
		if got := w.runsWith(101, "log.retention.ms") + " " + w.runsWith(101, "message.max.bytes"); got != "259200000 1048588" {
			t.Errorf("broker 101 runs with %s", got)
		}
		if got := w.File("orders-101")["log.retention.ms"]; got != "259200000" {
			t.Errorf("a process that is started again in its Pod would start with %q", got)
		}
		w.RestartManager()
		w.PassUntilIdle("orders")
	}
	w.Replace("orders-101")
	if got, file := w.DynamicConfig(101), w.File("orders-101"); len(got) > 0 || file["log.retention.ms"] != "" {
		t.Errorf("after its restart, broker 101 has %v in Kafka, and log.retention.ms=%s in its file", got, file["log.retention.ms"])
	}
	if got := w.runsWith(102, "log.retention.ms"); got != "259200000" {
		t.Errorf("broker 102, which was not restarted, runs with %s", got)
	}
}

// A property that leaves the spec together with a change that needs a restart is over with that restart, also while Kafka has
// not noticed yet that the broker is away.
func TestPropertyThatLeavesWithARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Config = v1beta1.Config{"log.retention.ms": "1000"}
	w.Start(kc)
	w.Edit("orders", harness.SetConfig("num.partitions", "3"))
	for range 30 {
		w.Pass("orders")
		w.Play()
	}
	for _, id := range []int32{0, 101} {
		file := w.File(fmt.Sprintf("orders-%d", id))
		if got := w.DynamicConfig(id); len(got) > 0 || file["log.retention.ms"] != "" || file["num.partitions"] != "3" {
			t.Errorf("node %d has %v in Kafka, and log.retention.ms=%s and num.partitions=%s in its file", id, got, file["log.retention.ms"], file["num.partitions"])
		}
	}
}

// Kafka at most doubles or halves a number of threads at once, also when another level counts from then on.
func TestThreadsChangeInSteps(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Ask = func(admin kafka.Admin) kafka.Admin { return slowly{admin, w} }
	w.Started()
	pods := w.Pods()
	group := func(value string) func(*v1beta1.KafkaClusterSpec) {
		return func(spec *v1beta1.KafkaClusterSpec) {
			spec.NodeGroups[1].Config = v1beta1.Config{"num.io.threads": v1beta1.ConfigValue(value)}
		}
	}
	none := func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config, spec.NodeGroups[1].Config, spec.Nodes = nil, nil, nil
	}
	for _, step := range []struct {
		what   string
		change func(*v1beta1.KafkaClusterSpec)
		want   string // of brokers 101 and 102
	}{
		{"more for the cluster", harness.SetConfig("num.io.threads", "64"), "64 64"},
		{"fewer for the group", group("5"), "5 5"},
		{"more for a node", harness.ConfigOf(102, "num.io.threads", "100"), "5 100"},
		{"the cluster's again", func(spec *v1beta1.KafkaClusterSpec) { spec.Nodes, spec.NodeGroups[1].Config = nil, nil }, "64 64"},
		{"the default", none, "8 8"},
		{"from the default, for a node", harness.ConfigOf(102, "num.io.threads", "1"), "8 1"},
		{"the default again", none, "8 8"},
	} {
		w.Edit("orders", step.change)
		w.Pass("orders")
		if c := w.Condition("orders", v1beta1.ConditionConfigurationApplied); c.Status != metav1.ConditionFalse || c.Reason != "ChangesPending" {
			t.Errorf("%s: after the first step, the configuration is applied: %+v", step.what, c)
		}
		for range 12 {
			w.Pass("orders")
			if runs, file := w.runsWith(102, "num.io.threads"), w.File("orders-102")["num.io.threads"]; file != runs && file+runs != "8" {
				t.Errorf("%s: broker 102 runs with %s, and would start again with %s", step.what, runs, file)
			}
		}
		if got := w.runsWith(101, "num.io.threads") + " " + w.runsWith(102, "num.io.threads"); got != step.want {
			t.Errorf("%s: got %s, want %s", step.what, got, step.want)
		}
		if c := w.Condition("orders", v1beta1.ConditionConfigurationApplied); c.Status != metav1.ConditionTrue {
			t.Errorf("%s: %+v", step.what, c)
		}
	}
	if now := w.Pods(); !maps.Equal(now, pods) {
		t.Error("something was restarted")
	}
}

// A change that was lost half-way, with the file of the node ahead of it or not, goes on.
func TestThreadsAfterAFailedChange(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Ask = func(admin kafka.Admin) kafka.Admin { return slowly{admin, w} }
	w.Started()
	w.Kafka.Inject(kafkafake.Fault{Method: "AlterDynamicConfig", Call: 1}, kafkafake.Fault{Method: "AlterDynamicConfig", Call: 2, AfterEffect: true})
	w.Edit("orders", harness.ConfigOf(102, "num.io.threads", "64"))
	for range 10 {
		_, _ = w.TryPass("orders")
		w.RestartManager()
	}
	if got := w.runsWith(102, "num.io.threads"); got != "64" {
		t.Errorf("got %s", got)
	}
}

// Kafka has one min.insync.replicas for the whole cluster, and keeps that of the first start unless it is told another one.
func TestMinInSyncReplicas(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	for _, step := range []struct {
		change func(*v1beta1.KafkaClusterSpec)
		want   string
	}{{harness.DropNode(102), "2"}, {harness.AddNodes(1, 102), "2"}, {harness.SetConfig("min.insync.replicas", "1"), "1"}, {func(spec *v1beta1.KafkaClusterSpec) { spec.Config = nil }, "2"}} {
		w.Edit("orders", step.change)
		w.Pass("orders")
		if got := w.DynamicConfig(kafka.ClusterWide)["min.insync.replicas"]; got != step.want {
			t.Errorf("got %s, want %s", got, step.want)
		}
	}
}

// What the schema cannot refuse is reported, says where to correct it, and changes nothing.
func TestSpecThatCannotBeUsed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	pods, claims := w.Pods(), w.ResourceVersions()
	for name, test := range map[string]struct {
		change func(*v1beta1.KafkaClusterSpec)
		want   string
	}{
		"a property of Koperator": {harness.SetConfig("log.dirs", "/x"), "controller 0 and 5 more: its config cannot be used: log.dirs: Koperator sets it from volumes: remove it"},
		"a value":                 {harness.SetConfig("num.io.threads", "abc"), `num.io.threads: "abc" is not a 32-bit integer`},
		"a password":              {harness.ConfigOf(101, "sasl.jaas.config", "s3cret"), "broker 101: its config cannot be used: sasl.jaas.config: config is stored in a ConfigMap, where passwords do not belong: remove it"},
		"one value for all":       {harness.ConfigOf(101, "min.insync.replicas", "1"), "min.insync.replicas: Kafka has one value for the whole cluster (KIP-966): move it to spec.config"},
		"a volume of another group": {func(spec *v1beta1.KafkaClusterSpec) {
			harness.OwnEntry(spec, 101).Volumes = []v1beta1.Volume{{Name: "metadata"}}
		}, "volume metadata has no size: set it in spec.nodes[101].volumes"},
	} {
		w.Edit("orders", test.change)
		w.Pass("orders")
		if c := w.Condition("orders", v1beta1.ConditionSpecAccepted); c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, test.want) {
			t.Errorf("%s: got %+v, want %s", name, c, test.want)
		}
		if got := w.DynamicConfig(kafka.ClusterWide); len(got) != 1 {
			t.Errorf("%s: Kafka was told %v", name, got)
		}
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Config, spec.Nodes = nil, nil })
		w.PassUntilIdle("orders")
		if c := w.Condition("orders", v1beta1.ConditionSpecAccepted); c.Status != metav1.ConditionTrue {
			t.Errorf("%s: once it is corrected: %+v", name, c)
		}
	}
	if now := w.Pods(); !maps.Equal(now, pods) {
		t.Error("something was restarted")
	}
	for object := range w.ResourceVersions() {
		if claims[object] == "" {
			t.Errorf("%s was made", object)
		}
	}
	w.noneContains("s3cret")
}

// noneContains looks for a secret in all that people can read, Events included.
func (w *world) noneContains(secret string) {
	w.Helper()
	for _, list := range []client.ObjectList{&corev1.PodList{}, &corev1.ConfigMapList{}} {
		w.Must(w.Client.List(w, list, client.InNamespace(w.Namespace)))
		if strings.Contains(fmt.Sprint(list), secret) {
			w.Errorf("%s is in a %T", secret, list)
		}
	}
	if strings.Contains(fmt.Sprint(w.Cluster("orders").Status), secret) {
		w.Errorf("%s is in status", secret)
	}
	for len(w.Events.Events) > 0 {
		if event := <-w.Events.Events; strings.Contains(event, secret) {
			w.Errorf("%s is in an Event: %s", secret, event)
		}
	}
}

// An entry of spec.nodes whose id no group has is another owner's leftover: it is reported, and disturbs nobody.
func TestEntryWithoutAGroup(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", harness.ConfigOf(7, "num.io.threads", "abc"))
	w.Pass("orders")
	c := w.Condition("orders", v1beta1.ConditionSpecAccepted)
	if c.Status != metav1.ConditionTrue || c.Reason != "AcceptedWithWarnings" || !strings.Contains(c.Message, "no group has their ids: 7") {
		t.Errorf("got %+v", c)
	}
	if w.Exists("orders-7", &corev1.ConfigMap{}) || w.Exists("orders-7-a", &corev1.PersistentVolumeClaim{}) {
		t.Error("something was made for it")
	}
}

// A value that Kafka refuses is named, and does not hold up the others.
func TestRefusedValueStopsNoOther(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Ask = func(admin kafka.Admin) kafka.Admin {
		return harness.Refusing{Admin: admin, Key: "max.connections.per.ip", At: func(int32) bool { return true }}
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config = v1beta1.Config{"log.retention.ms": "1000", "max.connections.per.ip": "0", "message.max.bytes": "2000"}
	})
	if _, err := w.TryPass("orders"); err == nil || !strings.Contains(w.Cluster("orders").Status.Summary.Message, "max.connections.per.ip: ") {
		t.Errorf("status does not name the property: %+v", w.Cluster("orders").Status.Summary)
	}
	if got := w.runsWith(101, "log.retention.ms") + " " + w.runsWith(101, "message.max.bytes"); got != "1000 2000" {
		t.Errorf("broker 101 runs with %s", got)
	}
}

// Kafka would not start with it. After a stop of the cluster, no node would.
func TestRefusedValueReachesNoFile(t *testing.T) {
	t.Parallel()
	const key = "max.connections.per.ip"
	w := newWorld(t)
	w.Started()
	w.Ask = func(admin kafka.Admin) kafka.Admin {
		return harness.Refusing{Admin: admin, Key: key, At: func(int32) bool { return true }}
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config = v1beta1.Config{key: "0", "log.retention.ms": "9000"}
	})
	expect := func(when, value string) {
		t.Helper()
		for range 2 {
			_, _ = w.TryPass("orders")
			for _, name := range []string{"orders-0", "orders-101"} {
				if w.File(name)[key] == "0" {
					t.Fatalf("%s, %s has the refused value", when, name)
				}
			}
		}
		if file := w.File("orders-101"); file[key] != value || file["log.retention.ms"] != "9000" {
			t.Errorf("%s, the file has %q and the retention %q", when, file[key], file["log.retention.ms"])
		}
	}
	expect("while it runs", "")
	w.RestartManager()
	w.Kafka.SetDown(true)
	w.Remove(w.Pod("orders-101"))
	expect("with the next Pod", "")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Config[key] = "50" })
	w.Remove(w.Pod("orders-101"))
	expect("after the correction", "50")
}

// The new policy is refused together with its retention, which is then corrected while Kafka is away. Neither Kafka's default of a week nor the new
// retention may meet the old policy.
func TestRefusedPolicyKeepsTheRetention(t *testing.T) {
	t.Parallel()
	const retention = "log.retention.ms"
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Config = v1beta1.Config{"log.retention.hours": "1000"}
	w.Start(kc)
	w.Ask = func(admin kafka.Admin) kafka.Admin {
		return harness.Refusing{Admin: admin, Key: retention, At: func(int32) bool { return true }}
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config = v1beta1.Config{cleanupPolicy: "compact", retention: "1000"}
	})
	w.HoldLease("move-data")
	_, _ = w.TryPass("orders")
	w.Kafka.SetDown(true)
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Config[retention] = "3000" })
	w.CrashLoop(w.Pod("orders-101"))
	for range 3 {
		_, _ = w.TryPass("orders")
		w.Play()
	}
	if file := w.File("orders-101"); file["log.retention.hours"]+file[cleanupPolicy] != "" || file[retention] != "3600000000" {
		t.Errorf("the broker starts with %v", file)
	}
}

// Kafka has not been asked what it thinks of the value.
func TestPausedPropertyReachesNoPod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Paused, spec.Config = true, v1beta1.Config{"max.connections.per.ip": "0"}
	})
	w.Remove(w.Pod("orders-101"))
	w.Pass("orders")
	if w.Pod("orders-101") == nil || w.File("orders-101")["max.connections.per.ip"] != "" {
		t.Error("the broker does not come back as it was")
	}
}

// Kafka accepts these while it runs, and then no broker starts again.
func TestValuesThatEndTheNextStart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	for key, config := range map[string]v1beta1.Config{
		"log.cleaner.dedupe.buffer.size":    {"log.cleaner.dedupe.buffer.size": "8000000000", "log.cleaner.threads": "4"},
		"log.cleaner.io.buffer.size":        {"log.cleaner.io.buffer.size": "2000000000"},
		"log.cleaner.min.compaction.lag.ms": {"log.cleaner.min.compaction.lag.ms": "2000", "log.cleaner.max.compaction.lag.ms": "1000", cleanupPolicy: "compact"},
	} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Config = config })
		w.Pass("orders")
		said := w.Cluster("orders").Status.Summary.Message
		if w.DynamicConfig(kafka.ClusterWide)[key]+w.DynamicConfig(kafka.ClusterWide)[cleanupPolicy]+w.File("orders-101")[key] != "" || !strings.Contains(said, key) {
			t.Errorf("%s is set, or the status does not name it: %s", key, said)
		}
	}
}

// A value that moves to another level counts all the time, also if Kafka refuses it there. Otherwise a node would fall back to
// the retention in its file, and delete data.
func TestValueMovesToAnotherLevel(t *testing.T) {
	t.Parallel()
	const days = "9000000000"
	retention := v1beta1.Config{"log.retention.ms": days}
	toCluster := func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config, spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "3", "log.retention.ms": days}, nil
	}
	toGroup := func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config, spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "3"}, retention
	}
	for name, test := range map[string]struct {
		before, after func(*v1beta1.KafkaClusterSpec)
		refused       func(level int32) bool
	}{
		"to the cluster": {toGroup, toCluster, func(level int32) bool { return level == kafka.ClusterWide }},
		"to the group":   {toCluster, toGroup, func(level int32) bool { return level == 101 }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Started()
			w.HoldLease("move-data") // so that the files wait for a restart
			w.Edit("orders", test.before)
			w.PassUntilIdle("orders")
			w.Ask = func(admin kafka.Admin) kafka.Admin {
				return harness.Refusing{Admin: admin, Key: "log.retention.ms", At: test.refused}
			}
			w.Edit("orders", test.after)
			for range 3 {
				_, _ = w.TryPass("orders")
			}
			if got := w.runsWith(101, "log.retention.ms"); got != days {
				t.Errorf("broker 101 runs with %s while Kafka refuses the value at its new level", got)
			}
			w.Ask = nil
			w.PassUntilIdle("orders")
			w.Pass("orders")
			_, ofCluster := w.DynamicConfig(kafka.ClusterWide)["log.retention.ms"]
			_, ofNode := w.DynamicConfig(101)["log.retention.ms"]
			if got := w.runsWith(101, "log.retention.ms"); got != days || ofCluster == ofNode {
				t.Errorf("in the end, broker 101 runs with %s (set for the cluster: %v, for the broker: %v)", got, ofCluster, ofNode)
			}
		})
	}
}

// Kafka keeps what was set for a node that is gone. A new node with its id does not run with it.
func TestIDUsedAgainHasItsOwnConfig(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", harness.ConfigOf(102, "log.retention.ms", "1000"))
	w.PassUntilIdle("orders")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Nodes = nil; harness.DropNode(102)(spec) })
	w.Cycles(12)
	if w.Exists("orders-102", &corev1.Pod{}) || w.ClaimOf(harness.VolumeA) != nil {
		t.Fatalf("the broker is still there: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.RestartManager()
	w.Edit("orders", harness.AddNodes(1, 102))
	w.Cycles(6)
	if got := w.DynamicConfig(102); len(got) > 0 {
		t.Errorf("the new broker runs with %v", got)
	}
}

// A change of min.insync.replicas would make Kafka forget which broker a partition waits for.
func TestMinInSyncWaitsForALeader(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("payments", 2, []int32{101})
	w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].Leader, s.Partitions[0].ISR = -1, nil })
	w.Edit("orders", harness.SetConfig(kafka.MinInSyncReplicas, "1"))
	w.Pass("orders")
	if b := w.BlockedBy("change of a property"); w.DynamicConfig(kafka.ClusterWide)[kafka.MinInSyncReplicas] == "1" || !strings.Contains(b.Message, "payments-0") {
		t.Errorf("it is changed, or nobody is told why not: %+v", b)
	}
	if applied := w.Condition("orders", v1beta1.ConditionConfigurationApplied); applied.Status != metav1.ConditionFalse {
		t.Errorf("got %+v", applied)
	}
	w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].Leader = 101 })
	w.Pass("orders")
	if w.DynamicConfig(kafka.ClusterWide)[kafka.MinInSyncReplicas] != "1" {
		t.Error("it stays although there is a leader")
	}
}

// A value for the whole cluster beats the file of a broker. So it waits until the brokers that have their own were told that, or
// a shorter retention would delete their data.
func TestClusterValueWaitsForOwnValues(t *testing.T) {
	t.Parallel()
	const key, short, long = "log.retention.ms", "1000", "9000000000"
	type change = func(*v1beta1.KafkaClusterSpec)
	nothing := func(*v1beta1.KafkaClusterSpec) {}
	refuse := func(w *world) {
		w.Ask = func(admin kafka.Admin) kafka.Admin {
			return harness.Refusing{Admin: admin, Key: key, At: func(level int32) bool { return level == 101 }}
		}
	}
	stop := func(w *world) { w.Kafka.Stop(101) }
	for name, test := range map[string]struct {
		also     change
		troubles []func(*world) // one before each pass
	}{
		"paused":                 {also: func(spec *v1beta1.KafkaClusterSpec) { harness.OwnEntry(spec, 101).Paused = true }},
		"a typing error":         {also: harness.ConfigOf(101, "num.io.threads", "abc")},
		"leaving":                {also: harness.DropNode(101)},
		"away":                   {nothing, []func(*world){stop}},
		"refused":                {nothing, []func(*world){refuse}},
		"refused, and then away": {nothing, []func(*world){refuse, stop, (*world).RestartManager}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			kc := w.Orders()
			harness.SetConfig(key, long)(&kc.Spec)
			w.Start(kc)
			w.Kafka.AddTopic("payments", 1, []int32{101, 100})
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
				spec.Config, spec.NodeGroups[1].Config = v1beta1.Config{key: short, "message.max.bytes": "2000"}, v1beta1.Config{key: long}
				test.also(spec)
			})
			for i := range 3 {
				if i < len(test.troubles) {
					test.troubles[i](w)
				}
				_, _ = w.TryPass("orders")
				if got := w.runsWith(101, key); got != long {
					t.Fatalf("after pass %d, broker 101 runs with %s", i, got)
				}
			}
			if b := w.BlockedBy("change of a property"); b.Reason != "NodeNotConfigured" || !strings.Contains(b.Message, "broker 101") {
				t.Errorf("nobody is told why it waits: %+v", b)
			}
			if got := w.runsWith(100, "message.max.bytes"); got != "2000" {
				t.Errorf("another property waits too: %s", got)
			}

			w.Ask = nil
			w.Kafka.Start(101)
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Nodes, spec.NodeGroups[1].IDs = nil, []int32{100, 101, 102} })
			w.PassUntilIdle("orders")
			if all, own := w.DynamicConfig(kafka.ClusterWide)[key], w.runsWith(101, key); all != short || own != long {
				t.Errorf("in the end, the cluster has %s and broker 101 has %s", all, own)
			}
		})
	}
}

// A broker that has its own value already holds nothing up while it is away.
func TestClusterValuePassesABrokerThatWasTold(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	harness.ConfigOf(101, "log.retention.ms", "1000")(&kc.Spec)
	w.Start(kc)
	w.Kafka.Stop(101)
	w.RestartManager()
	w.Edit("orders", harness.SetConfig("log.retention.ms", "9000000000"))
	w.Pass("orders")
	if got := w.runsWith(100, "log.retention.ms") + " " + w.runsWith(101, "log.retention.ms"); got != "9000000000 1000" {
		t.Errorf("brokers 100 and 101 run with %s", got)
	}
}

// Without the value of the cluster, a broker that gets no new values would fall back to the one that it was started with.
func TestRemovalWaitsForABrokerWithoutNewValues(t *testing.T) {
	t.Parallel()
	const key = "log.retention.ms"
	for name, change := range map[string]func(*v1beta1.KafkaClusterSpec){
		"paused":  func(spec *v1beta1.KafkaClusterSpec) { harness.OwnEntry(spec, 101).Paused = true },
		"refused": harness.ConfigOf(101, "num.io.threads", "abc"),
		"leaving": harness.DropNode(101),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			kc := w.Orders()
			harness.SetConfig(key, "1000")(&kc.Spec)
			w.Start(kc)
			w.Kafka.AddTopic("payments", 1, []int32{101, 100})
			w.Edit("orders", harness.SetConfig(key, "90000000"))
			w.PassUntilIdle("orders")
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Config = nil; change(spec) })
			w.PassUntilIdle("orders")
			if got := w.runsWith(101, key); got != "90000000" {
				t.Errorf("the broker runs with %s", got)
			}
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Nodes, spec.NodeGroups[1].IDs = nil, []int32{100, 101, 102} })
			w.PassUntilIdle("orders")
			if all, own := w.DynamicConfig(kafka.ClusterWide)[key], w.runsWith(101, key); all != "" || own != "604800000" {
				t.Errorf("in the end, the cluster has %s and broker 101 has %s", all, own)
			}
		})
	}
}

// A rate that leaves the spec leaves nothing on the brokers: that would beat the throttle of every later operation.
func TestRateThatLeavesTheSpec(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Config = v1beta1.Config{"leader.replication.throttled.rate": "1000", "replica.alter.log.dirs.io.max.bytes.per.second": "1000"}
	kc.Spec.NodeGroups[1].Config = v1beta1.Config{"follower.replication.throttled.rate": "1000"}
	w.Start(kc)
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Config, spec.NodeGroups[1].Config = nil, nil })
	w.PassUntilIdle("orders")
	if own, all := w.DynamicConfig(101), w.DynamicConfig(kafka.ClusterWide); len(own) > 0 || len(all) != 1 {
		t.Errorf("broker 101 has %v, and the cluster %v", own, all)
	}
}

const ioThreads = "num.io.threads"

// behind is a Kafka whose broker 101 has started with another number of threads than is set, as from an old snapshot. Like
// Kafka 4.3.1, it keeps that number while the one that is set is too far away, and shows it as the broker's own.
type behind struct {
	kafka.Admin
	w       *world
	inForce *string
}

// follows tells whether the broker can take over what is set. Otherwise it takes over no dynamic property at all.
func (b behind) follows() bool {
	set := b.w.runsWith(101, ioThreads)
	if serverproperties.Step(ioThreads, *b.inForce, set) == set {
		*b.inForce = set
	}
	return *b.inForce == set
}

func (b behind) DynamicConfig(ctx context.Context, level int32) (map[string]string, error) {
	config, err := b.Admin.DynamicConfig(ctx, level)
	if !b.follows() && level == 101 && config[ioThreads] != "" {
		config[ioThreads] = *b.inForce
	}
	return config, err
}

// A broker that meets too large a step at its start would ignore every later change: of retention, of certificates.
func TestThreadsOfABrokerThatStartsBehind(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ before, startsWith string }{
		"its snapshot is from before the steps": {before: "32", startsWith: "8"},
		"its file is ahead of the steps":        {before: "8", startsWith: "32"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			kc := w.Orders()
			harness.SetConfig(ioThreads, test.before)(&kc.Spec)
			w.Start(kc)
			w.Ask = func(admin kafka.Admin) kafka.Admin { return behind{admin, w, &test.startsWith} }
			w.Edit("orders", harness.SetConfig(ioThreads, "32"))
			w.Kafka.Stop(101)
			w.Replace("orders-101")
			for range 3 {
				w.Pass("orders")
			}
			if !(behind{w: w, inForce: &test.startsWith}).follows() || test.startsWith != "32" {
				t.Errorf("broker 101 runs with %s threads, and %s are set", test.startsWith, w.runsWith(101, ioThreads))
			}
		})
	}
}

// Koperator v0.2 set numbers of threads for the whole cluster. They move to the nodes, and no node notices.
func TestThreadsMoveFromTheClusterToTheNodes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Started()
	w.Ask = func(admin kafka.Admin) kafka.Admin { return slowly{admin, w} }
	w.Must(w.Kafka.AlterDynamicConfig(w, kafka.ClusterWide, map[string]string{ioThreads: "32"}, nil))
	w.Must(w.Client.Apply(w, desired.DynamicConfigMap(kc, map[string]string{"cluster": ioThreads}), client.FieldOwner("v0.2")))
	for _, isPaused := range []bool{true, false} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
			harness.SetConfig(ioThreads, "32")(spec)
			harness.OwnEntry(spec, 101).Paused = isPaused
		})
		for range 3 {
			w.Pass("orders")
			if got := w.runsWith(0, ioThreads) + " " + w.runsWith(100, ioThreads) + " " + w.runsWith(101, ioThreads); got != "32 32 32" {
				t.Errorf("paused is %t: nodes 0, 100 and 101 run with %s", isPaused, got)
			}
		}
	}
	if got := w.DynamicConfig(kafka.ClusterWide)[ioThreads]; got != "" {
		t.Errorf("the whole cluster still has %s", got)
	}
}

// Without eligible leader replicas, Kafka takes min.insync.replicas from the files. A third broker must not raise it for topics
// with two replicas, which would refuse writes during each restart.
func TestMinInSyncStaysWhenAnOlderClusterGrows(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	harness.DropNode(102)(&kc.Spec)
	w.Create(kc)
	w.Kafka.Edit(func(s *kafkafake.State) { delete(s.Configs, kafka.ClusterWide) })
	w.Pass("orders")
	w.Pass("orders")
	w.Play()
	w.Kafka.AddBrokers(100, 101)
	w.Kafka.AddVoters(0, 1, 2)
	w.Kafka.AddTopic("clicks", 1, []int32{100, 101})
	w.PassUntilIdle("orders")
	w.addBrokers(102)
	if got, file := w.runsWith(101, kafka.MinInSyncReplicas), w.Files[101][kafka.MinInSyncReplicas]; got != "1" || file != "2" {
		t.Errorf("broker 101 runs with %s, and has %s in its file", got, file)
	}

	w.Must(w.Kafka.AlterDynamicConfig(w, kafka.ClusterWide, map[string]string{kafka.MinInSyncReplicas: "3"}, nil))
	w.RestartManager()
	w.Pass("orders")
	if got := w.runsWith(101, kafka.MinInSyncReplicas); got != "3" {
		t.Errorf("what a person has set became %s", got)
	}
}

// Before 4.3, Kafka sets nothing for one controller of a dynamic quorum (KAFKA-18928).
func TestThreadsOnKafkaBefore43(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.ordersOn42()
	w.Start(kc)
	w.Ask = func(admin kafka.Admin) kafka.Admin {
		return harness.Refusing{Admin: admin, Key: ioThreads, At: func(level int32) bool { return level >= 0 && level < 100 }}
	}
	w.Edit("orders", harness.SetConfig(ioThreads, "16"))
	w.PassUntilIdle("orders")
	if got := w.runsWith(101, ioThreads); got != "16" {
		t.Errorf("broker 101 runs with %s", got)
	}
	if got := w.File("orders-0")[ioThreads]; got != "16" {
		t.Errorf("the controller would start again with %q", got)
	}
}

// broker-manager may have started again while the node was away.
func TestThreadsAreRepeatedWithoutMemory(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	harness.SetConfig(ioThreads, "8")(&kc.Spec)
	w.Start(kc)
	inForce := "32"
	w.Ask = func(admin kafka.Admin) kafka.Admin { return behind{admin, w, &inForce} }
	w.Edit("orders", harness.SetConfig(ioThreads, "32"))
	w.Kafka.Stop(101)
	w.RestartManager()
	w.Replace("orders-101")
	if got := w.runsWith(101, ioThreads); got != "32" {
		t.Errorf("%s is set, so broker 101 ignores all dynamic properties", got)
	}
}

// Both values leave the spec, and that of the cluster has to stay for a paused broker.
func TestOwnValueOutlastsAHeldRemoval(t *testing.T) {
	t.Parallel()
	const key = "log.retention.ms"
	w := newWorld(t)
	kc := w.Orders()
	harness.SetConfig(key, "1000")(&kc.Spec)
	harness.ConfigOf(101, key, "90000000")(&kc.Spec)
	w.Start(kc)
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config, spec.Nodes = nil, []v1beta1.Node{{ID: 102, Paused: true}}
	})
	w.PassUntilIdle("orders")
	w.Replace("orders-101")
	if got := w.runsWith(101, key); got != "604800000" {
		t.Errorf("broker 101 runs with %s", got)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Nodes = nil })
	w.PassUntilIdle("orders")
	if all, own := w.DynamicConfig(kafka.ClusterWide)[key], w.DynamicConfig(101)[key]; all != "" || own != "" {
		t.Errorf("in the end, the cluster has %s and broker 101 has %s", all, own)
	}
}

// Controllers elect, and before Kafka 4.3 they take no values of their own.
func TestUncleanElectionEndsBefore43(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.ordersOn42()
	harness.SetConfig(harness.UncleanElection, "true")(&kc.Spec)
	w.Start(kc)
	w.Files[0] = w.File("orders-0")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Config = nil })
	w.PassUntilIdle("orders")
	w.PassUntilIdle("orders")
	if got := w.runsWith(0, harness.UncleanElection); got != "false" {
		t.Errorf("controller 0 runs with %s", got)
	}
}

// The file of a node that waits for its restart has neither property.
func TestRetentionChangesItsUnitBeforeARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.HoldLease("move-data")
	for _, key := range []string{"log.retention.ms", "log.retention.hours"} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Config = v1beta1.Config{"num.partitions": "3", key: "-1"} })
		w.PassUntilIdle("orders")
		if got := w.runsWith(101, "log.retention.ms"); got != "-1" {
			t.Errorf("with %s, broker 101 runs with %s", key, got)
		}
	}
}

func TestUncleanElectionEndsWhileABrokerLeaves(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Start(w.ordersOn42())
	w.Kafka.AddTopic("payments", 1, []int32{101, 100})
	w.Edit("orders", harness.SetConfig(harness.UncleanElection, "true"))
	w.PassUntilIdle("orders")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Config = nil; harness.DropNode(101)(spec) })
	w.PassUntilIdle("orders")
	if got := w.DynamicConfig(kafka.ClusterWide)[harness.UncleanElection]; got != "false" {
		t.Errorf("the controllers elect with %q", got)
	}
}

// ordersOn42 is a cluster whose controllers take no values of their own.
func (w *world) ordersOn42() *v1beta1.KafkaCluster {
	kc := w.Orders()
	kc.Spec.Version = "4.2.1"
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.2") })
	return kc
}

// A broker runs with the policy and the retention of one spec. The policy of one with the retention of another deletes what both keep.
func TestPolicyAndRetentionChangeTogether(t *testing.T) {
	t.Parallel()
	const policy, ms, short, long = "log.cleanup.policy", "log.retention.ms", "3600000", "-1"
	type config = v1beta1.Config
	compacts, deletes := config{policy: "compact", ms: short}, config{policy: "delete", ms: long}
	pause := func(w *world) {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { harness.OwnEntry(spec, 101).Paused = true })
	}
	refuse := func(w *world) {
		w.Ask = func(admin kafka.Admin) kafka.Admin {
			return harness.Refusing{Admin: admin, Key: ms, At: func(int32) bool { return true }}
		}
	}
	for name, test := range map[string]struct {
		before, cluster, of101 config
		trouble                func(*world)
		want                   string
	}{
		"the retention is held":    {before: compacts, cluster: deletes, of101: config{ms: long}, trouble: pause, want: "delete -1"},
		"the policy is held":       {before: deletes, cluster: compacts, of101: config{policy: "compact"}, trouble: pause, want: "compact " + short},
		"the retention is refused": {before: compacts, cluster: deletes, trouble: refuse, want: "delete -1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			kc := w.Orders()
			kc.Spec.Config = test.before
			w.Start(kc)
			test.trouble(w)
			has := func(id int32) string { return w.runsWith(id, policy) + " " + w.runsWith(id, ms) }
			before := has(100)
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
				spec.Config, harness.OwnEntry(spec, 101).Config = test.cluster, test.of101
			})
			for range 3 {
				_, _ = w.TryPass("orders")
				for _, id := range []int32{100, 101} {
					if got := has(id); got != before && got != test.want {
						t.Fatalf("broker %d runs with %s, between %s and %s", id, got, before, test.want)
					}
				}
			}
			w.Ask = nil
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { harness.OwnEntry(spec, 101).Paused = false })
			w.PassUntilIdle("orders")
			if has(100) != test.want || has(101) != test.want {
				t.Errorf("in the end, brokers 100 and 101 run with %s and %s", has(100), has(101))
			}
		})
	}
}

const cleanupPolicy = liveconfig.CleanupPolicy

// The buffer changes at once, and the heap with the next Pod.
func TestCleanerBufferWaitsForTheHeap(t *testing.T) {
	t.Parallel()
	const key, size = "log.cleaner.dedupe.buffer.size", "1500000000"
	for name, raise := range map[string]func(*v1beta1.KafkaClusterSpec){"of the cluster": harness.SetConfig(key, size), "of a broker": harness.ConfigOf(101, key, size)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Started()
			uid := w.Pod("orders-101").UID
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
				raise(spec)
				spec.NodeGroups[1].JVM = &v1beta1.JVM{Heap: new(resource.MustParse("1950Mi"))}
			})
			w.Pass("orders")
			if w.Pod("orders-101").UID != uid || w.runsWith(101, key) == size {
				t.Fatal("broker 101 has the buffer before the heap")
			}
			w.Roll()
			w.Pass("orders")
			if got := w.DynamicConfig(kafka.ClusterWide)[key] + w.DynamicConfig(101)[key]; got != size {
				t.Errorf("after the restarts, Kafka has %q", got)
			}
		})
	}
}

// The cluster's part of an edit would do harm without the part for a broker, which is refused.
func TestClusterWaitsForARefusedBroker(t *testing.T) {
	t.Parallel()
	for key, test := range map[string]struct {
		value v1beta1.ConfigValue
		edit  func(*v1beta1.NodeGroup)
	}{
		cleanupPolicy: {"compact", func(g *v1beta1.NodeGroup) {
			g.Config = v1beta1.Config{"log.cleaner.min.compaction.lag.ms": "86400000", "num.io.threads": "many"}
		}},
		"log.cleaner.dedupe.buffer.size": {"300000000", func(g *v1beta1.NodeGroup) { g.JVM = &v1beta1.JVM{Heap: new(resource.MustParse("300Mi"))} }},
	} {
		t.Run(key, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Started()
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
				spec.Config = v1beta1.Config{key: test.value}
				test.edit(&spec.NodeGroups[1])
			})
			w.Pass("orders")
			if got := w.DynamicConfig(kafka.ClusterWide)[key]; got != "" {
				t.Errorf("the whole cluster has %s", got)
			}
		})
	}
}

// A shorter retention deletes data for good, however soon the next pass corrects it.
func TestPropertyThatIsTakenBackDuringAPass(t *testing.T) {
	t.Parallel()
	for name, shorten := range map[string]func(*v1beta1.KafkaClusterSpec){
		"of the cluster": harness.SetConfig("log.retention.ms", "1000"),
		"of a broker":    harness.ConfigOf(101, "log.retention.ms", "1000"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			before := w.Started().Spec
			w.Edit("orders", shorten)
			w.Ask = func(admin kafka.Admin) kafka.Admin {
				w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { *spec = before })
				return admin
			}
			w.Pass("orders")
			if live, file := w.runsWith(101, "log.retention.ms"), w.File("orders-101")["log.retention.ms"]; live == "1000" || file == "1000" {
				t.Errorf("the broker runs with a retention of %q, and would start with %q", live, file)
			}
		})
	}
}
