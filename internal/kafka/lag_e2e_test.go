//go:build e2e

package kafka_test

import (
	"cmp"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv/realkafka"
)

func TestRealKafkaLags(t *testing.T) {
	k := realkafka.New(t)
	k.AddController(1000, true)
	k.Start(1000)
	for _, id := range []int32{1, 2} {
		k.Configure(k.AddBroker(id, "a", 1), "offsets.topic.replication.factor=2\ngroup.initial.rebalance.delay.ms=0\n")
		k.Start(id)
	}
	s := &topicStory{Kafka: k, Context: t.Context(), cfg: k.Config(1, 2)}
	s.log = k.Admin(s.cfg)
	s.expectLags(true)
	s.must(s.log.CreateTopics(s,
		kafka.NewTopic{Name: "safe", Partitions: 2, ReplicationFactor: 2}, kafka.NewTopic{Name: "fragile", Partitions: 2, ReplicationFactor: 1}))

	producer := k.Client(s.cfg, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	produce := func(topic string, partitions ...int32) {
		for _, partition := range partitions {
			s.must(producer.ProduceSync(s, &kgo.Record{Topic: topic, Partition: partition}).FirstErr())
		}
	}
	consume := func(records int, options ...kgo.Opt) *kgo.Client {
		consumer := k.Client(s.cfg, append(options, kgo.DisableAutoCommit())...)
		for records > 0 {
			records -= consumer.PollFetches(s).NumRecords()
		}
		s.must(consumer.CommitUncommittedOffsets(s))
		return consumer
	}
	produce("safe", 0, 1)
	produce("fragile", 0, 1)
	consume(4, kgo.ConsumerGroup("classic"), kgo.ConsumeTopics("safe", "fragile")).LeaveGroup()
	produce("safe", 0, 1)
	consume(4, kgo.ConsumerGroup("modern"), kgo.ConsumeTopics("safe"), kgo.ServerSideBalancer())
	produce("safe", 0, 1, 1)
	all := []kafka.Lag{{Group: "classic", Topic: "fragile"}, {Group: "modern", Topic: "safe", Records: 3}, {Group: "classic", Topic: "safe", Records: 5}}
	s.expectLags(true, all...)
	s.expectDetails()

	k.Stop(2, syscall.SIGTERM)
	s.expectLags(false, all[1:]...)
	k.Start(2)
	s.expectLags(true, all...)
}

// expectLags waits for these lags, from the smallest to the largest.
func (s *topicStory) expectLags(isComplete bool, want ...kafka.Lag) {
	s.Helper()
	s.Eventually("the lags", time.Minute, func() bool {
		got, err := s.log.Lags(s)
		s.Log(got, err)
		slices.SortFunc(got, func(a, b kafka.Lag) int { return cmp.Compare(a.Records, b.Records) })
		return slices.Equal(got, want) && isComplete == (err == nil)
	})
}

// expectDetails checks the requests behind spec.consumerLag, for both group protocols.
func (s *topicStory) expectDetails() {
	groups, err := s.log.Groups(s, func(string) bool { return true })
	s.must(err)
	if classic, modern := groups["classic"], groups["modern"]; classic.Members != 0 || modern.Members != 1 || len(classic.Commits["fragile"]) != 2 {
		s.Errorf("got the groups %+v and %+v", classic, modern)
	}
	cluster, err := s.log.Describe(s)
	s.must(err)
	for timestamp, want := range map[int64]int64{kafka.LogStart: 0, kafka.LogEnd: 4, 1: 0, time.Now().Add(time.Hour).UnixMilli(): -1} {
		marks, err := s.log.OffsetsAt(s, cluster.Partitions, timestamp)
		s.must(err)
		if got := marks[kafka.TopicPartition{Topic: "safe", Partition: 1}]; got.Offset != want || (got.Timestamp > 0) != (timestamp == 1) {
			s.Errorf("at %d: got %+v, want the offset %d", timestamp, got, want)
		}
	}
	configs, err := s.log.EffectiveConfigs(s, []string{"safe", "missing"}, "retention.ms")
	if len(configs) != 1 || len(configs["safe"]) != 1 || configs["safe"]["retention.ms"] != "604800000" {
		s.Errorf("got the properties %v, %v", configs, err)
	}
}
