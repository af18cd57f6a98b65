package kafkatopic

import (
	"maps"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
)

func TestWhichPropertyIsOverridden(t *testing.T) {
	t.Parallel()
	type config = map[string]string
	for name, c := range map[string]struct {
		wanted, foreign config
		want            string
	}{
		"a size beside the time":   {config{retentionMs: "-1"}, config{retentionBytes: "1024"}, "the topic has retention.bytes=1024, so Kafka can delete records that retention.ms would keep"},
		"a time beside the size":   {config{retentionBytes: "1024"}, config{retentionMs: "600"}, "add retention.ms to spec.config"},
		"both in the spec":         {wanted: config{retentionBytes: "1024", retentionMs: "600"}},
		"no limit beside the time": {wanted: config{retentionMs: "600"}, foreign: config{retentionBytes: "-1"}},
		"another tool's policy":    {config{retentionMs: "600"}, config{cleanupPolicy: "compact", retentionBytes: "5"}, "retention.ms has no effect, because the topic has cleanup.policy=compact: remove retention.ms from spec.config. Adding delete to the policy would delete records"},
		"the spec's policy":        {config{cleanupPolicy: "delete", "max.compaction.lag.ms": "600"}, nil, "remove max.compaction.lag.ms from spec.config. Adding compact"},
		"both policies":            {wanted: config{cleanupPolicy: "compact,delete", retentionMs: "600", "delete.retention.ms": "5"}},
		"compacted for ever":       {wanted: config{cleanupPolicy: "compact", retentionMs: "-1"}},
		"an inherited policy":      {wanted: config{"min.compaction.lag.ms": "600"}},
		"too few replicas":         {config{minInSync: "3"}, nil, "Kafka limits min.insync.replicas=3 to the replication factor, which is 2"},
		"enough replicas":          {wanted: config{minInSync: "2"}},
		"local, and not tiered":    {config{"local.retention.ms": "600"}, nil, "local.retention.ms has no effect without remote.storage.enable"},
		"local, and tiered":        {wanted: config{"local.retention.ms": "600", "remote.storage.enable": "true"}},
	} {
		actual := &kafka.Topic{Replicas: 2, Config: maps.Clone(c.wanted)}
		maps.Copy(actual.Config, c.foreign)
		if got := (settings{c.wanted, actual}).whyOverridden(); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOverriddenRetentionIsReported(t *testing.T) {
	w := newWorld(t)
	topic := w.create("a", func(k *v1beta1.KafkaTopic) { k.Spec.Config = v1beta1.Config{retentionMs: "-1"} })
	w.pass()
	w.pass() // the topic settles
	w.Must(w.kafka.AlterTopicConfigs(w, map[string]kafka.ConfigChange{"a": {Set: map[string]string{retentionBytes: "1024"}}}))
	w.pass()
	w.expect(topic, "", "retention.bytes=1024")
	if !meta.IsStatusConditionFalse(topic.Status.Conditions, conditionInEffect) || w.actual("a").Config[retentionBytes] != "1024" {
		t.Errorf("got %+v, and in Kafka %v", topic.Status.Conditions, w.actual("a").Config)
	}
	w.edit("a", func(k *v1beta1.KafkaTopic) { k.Spec.Config[retentionBytes] = "-1" })
	w.pass()
	if w.expect(topic, "", ""); meta.FindStatusCondition(topic.Status.Conditions, conditionInEffect) != nil {
		t.Errorf("got %+v", topic.Status.Conditions)
	}
}
