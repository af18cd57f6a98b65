//go:build e2e

package consumerlag

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv/realkafka"
)

func TestRealKafkaExpiresABurst(t *testing.T) {
	k, m := realkafka.New(t), newMeter(t, v1beta1.ConsumerLag{})
	k.AddController(1000, true)
	k.Start(1000)
	k.Configure(k.AddBroker(1, "a", 1), "offsets.topic.replication.factor=1\nmin.insync.replicas=1\nlog.retention.check.interval.ms=1000\n")
	k.Start(1)
	client := k.Client(k.Config(1), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	m.admin, m.reconciler.Clock = k.Admin(k.Config(1)), nil
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(m.admin.CreateTopics(t.Context(), kafka.NewTopic{Name: "a", Partitions: 2, ReplicationFactor: 1, Config: map[string]string{"retention.ms": "259200000"}}))
	var commits kadm.Offsets
	commits.AddOffset("a", 0, 3500, -1)
	k.Eventually("the commit", time.Minute, func() bool { return kadm.NewClient(client).CommitAllOffsets(t.Context(), "g", commits) == nil })
	burst := make([]*kgo.Record, 5000)
	for i := range burst {
		burst[i] = &kgo.Record{Topic: "a", Timestamp: time.Now().Add(30*time.Second - retention)}
	}
	must(client.ProduceSync(t.Context(), burst...).FirstErr())

	if used := m.series()[usedSeries]; used < 0.9 || used > 1 {
		t.Errorf("just before the records expire, the ratio is %v", used)
	}
	m.expect(map[string]float64{expiredSeries: 0, "kafka_consumergroup_lag{consumergroup=g,…,partition=1,topic=a}": -1})
	k.Eventually("the count of expired records", 2*time.Minute, func() bool { return m.series()[expiredSeries] == 1500 })
}
