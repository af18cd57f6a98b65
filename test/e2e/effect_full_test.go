//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const watchedLogger = "kafka.server.ReplicaManager"

// Kafka shows some of these in another spelling, which must not pass for a difference.
var liveProperties = v1beta1.Config{
	"log.retention.ms": "2592000000", "log.cleaner.io.max.bytes.per.second": "10000000", "log.cleanup.policy": " delete", "log.preallocate": "False",
	"log.cleaner.min.cleanable.ratio": "0.50", "num.io.threads": "6", "num.network.threads": "2", "max.connections.per.ip.overrides": "192.0.2.1:5",
	"log.flush.interval.ms": "600000", "min.insync.replicas": "1", "max.connections": "900", "leader.replication.throttled.rate": "90000000",
}

// TestValuesInEffect overrides the spec as Kafka's tools do, and runs the commands that the status gives.
func TestValuesInEffect(t *testing.T) {
	t.Parallel()
	needMachines(t)
	kc := alone(newCluster("effect", newNamespace(t), []int32{0}, []int32{100, 101}))
	kc.Spec.RackAwareness = noRacks()
	kc.Spec.Config = v1beta1.Config{"log.retention.check.interval.ms": "2000", "log.roll.hours": "100"}
	kc.Spec.Logging = &v1beta1.Logging{Loggers: map[string]v1beta1.LogLevel{watchedLogger: "WARN"}}
	c := start(t, kc)
	cl := c.dial(t, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	c.createTopic(t, "clicks", v1beta1.KafkaTopicSpec{Partitions: 2, ReplicationFactor: 1})
	c.createTopic(t, "busy", v1beta1.KafkaTopicSpec{Partitions: 2, ReplicationFactor: 2})
	lives, traffic := c.lives(t), c.startTraffic(t, "busy")
	overrideSpec(t, cl)

	t.Run("Diff", c.diffNamesTheOverride)
	c.change(t, func(spec *v1beta1.KafkaClusterSpec) { maps.Copy(spec.Config, liveProperties) })
	c.followMessage(t, 20*time.Second, "log.retention.ms=600000 is in effect on node 100, from per-node")
	c.followMessage(t, 2*time.Minute, "log.retention.bytes=900000000 is in effect on node 101, from per-node")
	c.followMessage(t, 2*time.Minute, "log.roll.ms=7200000 is in effect on nodes 0,100,101, from cluster-wide")
	c.requireOldRecordsStay(t, cl)

	replacedAt := time.Now()
	replaceOwnValues(t, cl)
	c.followMessage(t, 5*time.Minute, "it was set to -1 with Kafka's tools, but the spec says 2592000000", "--yes")
	c.followMessage(t, 5*time.Minute-time.Since(replacedAt), "logger "+watchedLogger+" is at DEBUG on node 101, but the spec says WARN")
	c.waitCondition(t, v1beta1.ConditionConfigurationApplied, 2*time.Minute)

	onController := fmt.Sprintf("kubectl koperator unset %s -n %s --node=0 ", c.name, c.namespace)
	manualPage{file: "commands for a controller", dir: t.TempDir()}.run(t, onController+"--loggers root\n"+onController+"compression.type")
	traffic.end(t, c)
	c.requireSameLives(t, lives)
}

func overrideSpec(t *testing.T, cl *kgo.Client) {
	admin := kadm.NewClient(cl)
	if _, err := admin.AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{{Name: "log.retention.ms", Value: new("600000")}}, 100); err != nil {
		t.Fatal(err)
	}
	if _, err := admin.AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{{Name: "log.retention.bytes", Value: new("900000000")}}, 101); err != nil {
		t.Fatal(err)
	}
	if _, err := admin.AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{{Name: "log.roll.ms", Value: new("7200000")}}); err != nil {
		t.Fatal(err)
	}
	waitFor(t, time.Minute, "broker 100 to keep ten minutes", func(ctx context.Context) (string, bool) {
		value, err := tryBrokerConfig(ctx, cl, 100, "log.retention.ms")
		return fmt.Sprint(value, err), value == "600000"
	})
}

// replaceOwnValues must wait until the changed ConfigMaps have reached the Pods, because Log4j then forgets the level.
func replaceOwnValues(t *testing.T, cl *kgo.Client) {
	if _, err := kadm.NewClient(cl).AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{{Name: "log.retention.ms", Value: new("-1")}}); err != nil {
		t.Fatal(err)
	}
	debug := kmsg.NewPtrIncrementalAlterConfigsRequest()
	debug.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeBrokerLogger, ResourceName: "101",
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: watchedLogger, Value: new("DEBUG")}},
	}}
	if _, err := debug.RequestWith(t.Context(), cl); err != nil {
		t.Fatal(err)
	}
}

func (c *testCluster) diffNamesTheOverride(t *testing.T) {
	edited, dir := c.mustGet(t), t.TempDir()
	edited.SetGroupVersionKind(v1beta1.GroupVersion.WithKind("KafkaCluster"))
	maps.Copy(edited.Spec.Config, liveProperties)
	manifest, err := yaml.Marshal(edited)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "edited.yaml"), manifest, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	manualPage{file: "diff", dir: dir}.run(t, "kubectl koperator diff -f edited.yaml >said; cat said; grep -q 'warning: log.roll.ms=7200000 is in effect on nodes 0,100,101' said")
}

// followMessage waits for a MESSAGE, and runs the command that it ends with.
func (c *testCluster) followMessage(t *testing.T, patience time.Duration, text string, flags ...string) {
	t.Helper()
	message := c.waitMessage(t, patience, text)
	t.Log(message)
	manualPage{file: "a status message", dir: t.TempDir()}.run(t, message[strings.LastIndex(message, "kubectl koperator"):]+" "+strings.Join(flags, " "))
}

// requireOldRecordsStay writes records of two hours ago to both brokers.
func (c *testCluster) requireOldRecordsStay(t *testing.T, cl *kgo.Client) {
	for partition := range int32(2) {
		record := &kgo.Record{Topic: "clicks", Partition: partition, Value: []byte("old"), Timestamp: time.Now().Add(-2 * time.Hour)}
		if err := cl.ProduceSync(t.Context(), record).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	holds(t, 30*time.Second, "both brokers keep their record", func(ctx context.Context) (string, bool) {
		starts, err := kadm.NewClient(cl).ListStartOffsets(ctx, "clicks")
		return fmt.Sprint(starts, err), err == nil && starts["clicks"][0].Offset+starts["clicks"][1].Offset == 0
	})
}
