package kafkatopic

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv/logtest"
)

func TestEachChangeIsLoggedOnce(t *testing.T) {
	w := newWorld(t)
	w.create("events", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions, k.Spec.Config = 1, config("retention.ms", "90000") })
	w.pass()
	w.edit("events", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions, k.Spec.Config = 2, config("retention.ms", "60000") })
	w.pass()
	w.edit("events", func(k *v1beta1.KafkaTopic) { k.Spec.Config = nil })
	w.pass()
	w.pass()
	for _, pattern := range []string{
		`TopicsCreated.*events: partitions 1.*events: retention.ms=90000`, `PartitionsAdded.*events: from 1 to 2`,
		`TopicsConfigured.*events: retention.ms from 90000 to 60000`, `TopicsConfigured.*events: retention.ms from 60000 to default`,
	} {
		if lines := logtest.Lines(`"`+w.Namespace+`"`, pattern); len(lines) != 1 {
			t.Errorf("%s: got %q", pattern, lines)
		}
	}
}
