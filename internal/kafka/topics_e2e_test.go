//go:build e2e

package kafka_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv/realkafka"
)

// topicStory has an Admin that follows the metadata log, and one that can only ask brokers.
type topicStory struct {
	*realkafka.Kafka
	context.Context
	cfg          kafka.Config
	log, brokers kafka.Admin
}

// TestRealKafkaTopics drives the methods of Admin for topics. The steps build on one another.
func TestRealKafkaTopics(t *testing.T) {
	k := realkafka.New(t)
	controller := k.AddController(1000, true)
	k.Configure(controller, "offsets.topic.replication.factor=1\n")
	for _, id := range []int32{1, 2} {
		k.Configure(k.AddBroker(id, fmt.Sprint(id), 1), "offsets.topic.replication.factor=2\nshare.coordinator.state.topic.replication.factor=1\nshare.coordinator.state.topic.min.isr=1\nshare.coordinator.state.topic.num.partitions=1\ngroup.initial.rebalance.delay.ms=0\n")
	}
	for _, id := range []int32{1000, 1, 2} {
		k.Start(id)
	}
	s := &topicStory{Kafka: k, Context: t.Context(), cfg: k.Config(1, 2)}
	s.log = k.Admin(s.cfg)
	onlyBrokers := s.cfg
	onlyBrokers.Controllers = nil
	s.brokers = k.Admin(onlyBrokers)
	for _, step := range []struct {
		name string
		run  func(*topicStory)
	}{
		{"creating", (*topicStory).creates},
		{"changing", (*topicStory).changes},
		{"many at once", (*topicStory).batches},
		{"another replication factor", (*topicStory).reassigns},
		{"who uses them", (*topicStory).uses},
		{"deleting", (*topicStory).deletes},
		{"a topic without a leader", (*topicStory).losesLeader},
	} {
		if !t.Run(step.name, func(t *testing.T) { k.TB = t; defer func() { k.TB = t }(); step.run(s) }) {
			k.Logs()
			return
		}
	}
}

func (s *topicStory) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// expect waits until both say the same of topics.
func (s *topicStory) expect(want map[string]kafka.Topic, names ...string) {
	s.Helper()
	for name, topic := range want {
		topic.MostReplicas = topic.Replicas // all partitions have the same number
		want[name] = topic
	}
	for _, admin := range []kafka.Admin{s.log, s.brokers} {
		var got map[string]kafka.Topic
		for deadline := time.Now().Add(20 * time.Second); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
			var err error
			got, err = admin.Topics(s, append(slices.Collect(maps.Keys(want)), names...))
			s.must(err)
			for name, topic := range got {
				if topic.ID == [16]byte{} {
					s.Errorf("%s has no id", name)
				}
				topic.ID = [16]byte{}
				got[name] = topic
			}
			if fmt.Sprint(got) == fmt.Sprint(want) {
				break
			}
		}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			s.Errorf("got %+v, want %+v", got, want)
		}
	}
}

// refuses compares what Kafka has refused, by topic, with the beginnings of its reasons.
func (s *topicStory) refuses(err error, want map[string]string) {
	s.Helper()
	var refused kafka.Refusals
	if !errors.As(err, &refused) {
		s.Fatalf("got %v", err)
	}
	for name, reason := range want {
		if got := kafka.ReasonOf(refused[name]); refused[name] == nil || !strings.HasPrefix(got, reason) {
			s.Errorf("%s: got %q, want %q", name, got, reason)
		}
	}
	if len(refused) != len(want) {
		s.Errorf("got %v", refused)
	}
}

func (s *topicStory) creates() {
	err := s.log.CreateTopics(s,
		kafka.NewTopic{Name: "a", Partitions: 2, ReplicationFactor: 2, Config: map[string]string{"retention.ms": "1000", "cleanup.policy": "delete"}},
		kafka.NewTopic{Name: "by.default"}, kafka.NewTopic{Name: "by_default"},
		kafka.NewTopic{Name: "a b"}, kafka.NewTopic{Name: "wide", ReplicationFactor: 9},
		kafka.NewTopic{Name: "made.up", Config: map[string]string{"made.up": "1"}}, kafka.NewTopic{Name: "wrong", Config: map[string]string{"retention.ms": "abc"}},
	)
	s.refuses(err, map[string]string{
		"a b":        "Topic name is invalid: 'a b' contains one or more characters other than",
		"wide":       "Unable to replicate the partition 9 time(s): The target replication factor of 9 cannot be reached",
		"made.up":    "Unknown topic config name: made.up",
		"wrong":      "Invalid value abc for configuration retention.ms",
		"by_default": "Topic 'by_default' collides with existing topic: by.default",
	})
	s.expect(map[string]kafka.Topic{
		"a":          {Partitions: 2, Replicas: 2, Config: map[string]string{"retention.ms": "1000", "cleanup.policy": "delete"}},
		"by.default": {Partitions: 1, Replicas: 1, Config: map[string]string{}},
	}, "a b", "wide", "nope")
	s.refuses(s.brokers.CreateTopics(s, kafka.NewTopic{Name: "a"}), map[string]string{"a": "Topic 'a' already exists."})
}

func (s *topicStory) changes() {
	s.refuses(s.log.AddPartitions(s, map[string]int32{"a": 3, "by.default": 1, "nope": 2}), map[string]string{
		"by.default": "Topic already has 1 partition(s).", "nope": "This server does not host this topic-partition.",
	})
	s.refuses(s.log.AlterTopicConfigs(s, map[string]kafka.ConfigChange{
		"a": {Set: map[string]string{"retention.ms": "2000"}, Remove: []string{"cleanup.policy"}}, "nope": {Set: map[string]string{"retention.ms": "1"}},
		"by.default": {Set: map[string]string{"segment.bytes": "1", "retention.ms": "1"}},
	}), map[string]string{"by.default": "Invalid value 1 for configuration segment.bytes: Value must be at least 1048576"})
	s.expect(map[string]kafka.Topic{
		"a":          {Partitions: 3, Replicas: 2, Config: map[string]string{"retention.ms": "2000"}},
		"by.default": {Partitions: 1, Replicas: 1, Config: map[string]string{}},
	})
}

// batches has requests that Kafka would refuse as a whole, or in part.
func (s *topicStory) batches() {
	var topics []kafka.NewTopic
	counts, changes, want := map[string]int32{}, map[string]kafka.ConfigChange{}, map[string]kafka.Topic{}
	for i := range 30 {
		name := fmt.Sprintf("many-%d", i)
		topics = append(topics, kafka.NewTopic{Name: name, Partitions: 1, ReplicationFactor: 1, Config: map[string]string{"retention.ms": "1000"}})
		counts[name], changes[name] = 3, kafka.ConfigChange{Set: map[string]string{"segment.ms": "1000"}, Remove: []string{"retention.ms"}}
		want[name] = kafka.Topic{Partitions: 3, Replicas: 1, Config: map[string]string{"segment.ms": "1000"}}
	}
	s.must(s.log.CreateTopics(s, topics...))
	s.must(s.log.AddPartitions(s, counts))
	s.must(s.log.AlterTopicConfigs(s, changes))
	s.expect(want)
}

func (s *topicStory) reassigns() {
	one, two := kafka.TopicPartition{Topic: "by.default"}, kafka.TopicPartition{Topic: "nope"}
	s.must(s.log.Reassign(s, map[kafka.TopicPartition][]int32{one: {1, 2}, two: {1}}))
	s.expect(map[string]kafka.Topic{"by.default": {Partitions: 1, Replicas: 2, Config: map[string]string{}}})
	if err := s.log.Reassign(s, map[kafka.TopicPartition][]int32{one: {1, 9}}); !errors.Is(err, kerr.InvalidReplicaAssignment) || errors.Is(err, kafka.ErrUnreachable) {
		s.Errorf("got %v", err)
	}
	s.must(s.log.Reassign(s, map[kafka.TopicPartition][]int32{one: {2}}))
	s.expect(map[string]kafka.Topic{"by.default": {Partitions: 1, Replicas: 1, Config: map[string]string{}}})
}

// uses has a group of every kind, each with its own topic, and one that nobody uses.
func (s *topicStory) uses() {
	topics := []string{"classic", "consumer", "share", "rebalancing", "written", "unused"}
	for _, name := range topics {
		s.must(s.log.CreateTopics(s, kafka.NewTopic{Name: name, Partitions: 2, ReplicationFactor: 2}))
	}
	s.expect(map[string]kafka.Topic{"unused": {Partitions: 2, Replicas: 2, Config: map[string]string{}}})
	producer := s.Client(s.cfg)
	for range 3 {
		s.must(producer.ProduceSync(s, &kgo.Record{Topic: "written", Value: []byte("x")}, &kgo.Record{Topic: "rebalancing", Value: []byte("x")}).FirstErr())
	}
	for name, options := range map[string][]kgo.Opt{
		"classic":  {kgo.ConsumerGroup("group-classic")},
		"consumer": {kgo.ConsumerGroup("group-consumer"), kgo.ServerSideBalancer()},
		"share":    {kgo.ShareGroup("group-share")},
	} {
		go s.Client(s.cfg, append(options, kgo.ConsumeTopics(name))...).PollFetches(s)
	}
	release := s.rebalance("rebalancing")
	defer release()
	for _, admin := range []kafka.Admin{s.log, s.brokers} {
		want := map[string]kafka.Use{
			"classic": {Group: "group-classic"}, "consumer": {Group: "group-consumer"}, "share": {Group: "group-share"},
			"rebalancing": {Group: "group-rebalancing", End: 3, Committed: 3}, "written": {End: 3}, "unused": {},
		}
		var got map[string]kafka.Use
		for deadline := time.Now().Add(40 * time.Second); time.Now().Before(deadline) && !maps.Equal(got, want); time.Sleep(200 * time.Millisecond) {
			var err error
			got, err = admin.Uses(s, topics)
			s.must(err)
		}
		if !maps.Equal(got, want) {
			s.Errorf("got %+v, want %+v", got, want)
		}
	}
}

// rebalance leaves a group in the middle of a rebalance, in which Kafka does not say what its members read.
func (s *topicStory) rebalance(topic string) (release func()) {
	waiting, released := make(chan struct{}, 1), make(chan struct{})
	member := func(options ...kgo.Opt) *kgo.Client {
		return s.Client(s.cfg, append(options, kgo.ConsumerGroup("group-"+topic), kgo.ConsumeTopics(topic), kgo.Balancers(kgo.RangeBalancer()), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))...)
	}
	first := member(kgo.OnPartitionsRevoked(func(context.Context, *kgo.Client, map[string][]int32) {
		select {
		case waiting <- struct{}{}:
		default:
		}
		<-released
	}))
	for read := 0; read < 3; {
		fetches := first.PollFetches(s)
		s.must(fetches.Err())
		read += fetches.NumRecords()
	}
	s.must(first.CommitUncommittedOffsets(s))
	go member().PollFetches(s)
	<-waiting
	return func() { close(released) }
}

func (s *topicStory) deletes() {
	all, err := s.log.Topics(s, []string{"unused", "written", "a"})
	s.must(err)
	other := all["a"].ID
	other[0]++
	s.must(s.log.DeleteTopics(s, map[string][16]byte{"unused": all["unused"].ID, "written": all["written"].ID, "a": other}))
	s.expect(map[string]kafka.Topic{"a": {Partitions: 3, Replicas: 2, Config: map[string]string{"retention.ms": "2000"}}}, "unused", "written")
}

// losesLeader has topics of which Kafka does not know who uses them. That is no reason to know nothing of others.
func (s *topicStory) losesLeader() {
	s.must(s.log.Reassign(s, map[kafka.TopicPartition][]int32{{Topic: "by.default"}: {2}}))
	s.Stop(2, syscall.SIGTERM)
	for _, admin := range []kafka.Admin{s.log, s.brokers} {
		s.Eventually("the client to forget the stopped broker", time.Minute, func() bool {
			_, err := admin.Uses(s, []string{"a"})
			return err == nil
		})
		uses, err := admin.Uses(s, []string{"a", "by.default", "nope"})
		s.refuses(err, map[string]string{"by.default": "There is no leader", "nope": "This server does not host this topic-partition."})
		if _, isKnown := uses["a"]; len(uses) != 1 || !isKnown {
			s.Errorf("got %+v", uses)
		}
	}
}
