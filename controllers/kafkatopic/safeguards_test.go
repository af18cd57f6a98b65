package kafkatopic

import (
	"maps"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

func withConfig(pairs ...string) func(*v1beta1.KafkaTopic) {
	return func(k *v1beta1.KafkaTopic) { k.Spec.Config = config(pairs...) }
}

func (w *world) expectConfig(name string, want map[string]string) {
	w.Helper()
	if got := w.actual(name).Config; !maps.Equal(got, want) {
		w.Errorf("%s has %v, want %v", name, got, want)
	}
}

func (w *world) setDefault(node int32, key, value string) {
	w.Helper()
	w.Must(w.kafka.AlterDynamicConfig(w, node, map[string]string{key: value}, nil))
}

func TestDroppedRetentionStays(t *testing.T) {
	w := newWorld(t)
	topic := w.create("audit", withConfig(retentionMs, "-1", "segment.ms", "5"))
	w.pass()
	w.edit("audit", withConfig("max.message.bytes", "7"))
	w.rest()
	w.expectConfig("audit", map[string]string{retentionMs: "-1", "max.message.bytes": "7"})
	w.expect(topic, "RetentionKept", `add retention.ms: "-1" to spec.config`)
	w.expectIdle()

	w.deleteStatus("audit")
	w.restart()
	w.rest()
	w.expect(topic, "RetentionKept", `add retention.ms: "-1" to spec.config`)

	w.edit("audit", withConfig(retentionMs, "604800000"))
	w.rest()
	w.expectConfig("audit", map[string]string{retentionMs: "604800000"})
	w.edit("audit", withConfig())
	w.rest()
	w.expectConfig("audit", nil)
	w.expect(topic, "", "")
}

func TestDroppedRetentionFollowsTheBrokers(t *testing.T) {
	w := newWorld(t)
	w.setDefault(kafka.ClusterWide, "log.retention.ms", "-1")
	w.setDefault(102, "log.retention.ms", "1000")
	topic := w.create("audit", withConfig(retentionMs, "60000"))
	w.pass()
	w.edit("audit", withConfig())
	w.kafka.Inject(kafkafake.Fault{Method: "Settings"})
	w.pass()
	w.expect(topic, reasonUnreachable, "cannot read the brokers' defaults")
	w.kafka.ClearFaults()
	w.rest()
	w.expectConfig("audit", map[string]string{retentionMs: "60000"})

	w.setDefault(102, "log.retention.ms", "60000")
	w.editCluster(func(kc *v1beta1.KafkaCluster) { kc.Spec.Config["log.retention.ms"] = "60000" })
	w.rest()
	w.expectConfig("audit", nil)
	w.expect(topic, "", "")
}

// One commit edits the cluster and the topic, and the topic's turn comes first.
func TestDroppedRetentionForeseesTheNextDefault(t *testing.T) {
	w := newWorld(t)
	w.setDefault(kafka.ClusterWide, "log.retention.ms", "-1")
	topic := w.create("audit", withConfig(retentionMs, "-1"))
	w.pass()
	w.editCluster(func(kc *v1beta1.KafkaCluster) { kc.Spec.Config["log.retention.ms"] = "60000" })
	w.edit("audit", withConfig())
	w.rest()
	w.expect(topic, "RetentionKept", "")
}

func TestDroppedCompactionStays(t *testing.T) {
	w := newWorld(t)
	topic := w.create("accounts", withConfig(cleanupPolicy, "compact"))
	w.pass()
	w.edit("accounts", withConfig())
	w.rest()
	w.expectConfig("accounts", map[string]string{cleanupPolicy: "compact"})
	w.expect(topic, "RetentionKept", `add cleanup.policy: "compact"`)
}

func TestMisspeltRetentionIsRefused(t *testing.T) {
	w := newWorld(t)
	topic := w.create("audit", withConfig(retentionMs, "1000"))
	w.pass()
	w.edit("audit", withConfig("log.retention.hours", "720"))
	w.rest()
	w.expect(topic, "InvalidConfig", "log.retention.hours in spec.config is not a topic property: use retention.ms, in milliseconds")
	w.expectConfig("audit", map[string]string{retentionMs: "1000"})
}

func TestAdoptionKeepsRetention(t *testing.T) {
	w := newWorld(t)
	w.create("audit", withConfig(retentionMs, "-1"))
	w.pass()
	w.delete("audit")
	topic := w.create("audit", withConfig(retentionMs, "1000"))
	w.rest()
	w.expect(topic, "TopicExists", "set spec.adopt to true to change the topic, which can delete records")
	w.edit("audit", func(k *v1beta1.KafkaTopic) {
		k.Spec.Config = nil
		k.Spec.Adopt = true
	})
	w.rest()
	w.expect(topic, "", "")
	w.expectConfig("audit", map[string]string{retentionMs: "-1"})
}

func TestCompactedTopicGrowsWithConsent(t *testing.T) {
	for name, compact := range map[string]func(*world){
		"its own policy":      func(w *world) { w.edit("accounts", withConfig(cleanupPolicy, "compact,delete")) },
		"an inherited policy": func(w *world) { w.setDefault(kafka.ClusterWide, "log.cleanup.policy", "compact") },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			topic := w.create("accounts", withConfig("segment.ms", "5"))
			w.pass()
			compact(w)
			for _, count := range []int32{2, 3} {
				w.edit("accounts", func(k *v1beta1.KafkaTopic) {
					k.Spec.Partitions = count
					k.Spec.Config["max.message.bytes"] = "7"
				})
				w.rest()
				w.expect(topic, "ConfirmPartitions", "more partitions move its keys")
				if got := w.actual("accounts"); got.Partitions != count-1 || got.Config["max.message.bytes"] != "7" {
					t.Fatalf("before the consent to %d partitions, the topic is %+v", count, got)
				}
				w.expectIdle()
				w.confirm("accounts")
				w.rest()
				w.expect(topic, "", "")
				if got := w.actual("accounts").Partitions; got != count {
					t.Errorf("the topic has %d partitions, want %d", got, count)
				}
			}
		})
	}
}
