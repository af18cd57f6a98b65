//go:build e2e

package kafkatopic

import (
	"context"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv/realkafka"
)

// startKafka replaces the fake Kafka with one controller and as many brokers.
func (w *world) startKafka(brokers int32, heap string) (*realkafka.Kafka, kafka.Config) {
	w.Helper()
	k := realkafka.New(w.TB)
	k.Heap = heap
	k.Configure(k.AddController(1, true), "broker.session.timeout.ms=60000\n") // a busy machine fences nobody
	k.Start(1)
	var ids []int32
	for id := int32(100); id < 100+brokers; id++ {
		k.Configure(k.AddBroker(id, "", 1), `offsets.topic.replication.factor=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
share.coordinator.state.topic.num.partitions=1
group.initial.rebalance.delay.ms=0
`)
		k.Start(id)
		ids = append(ids, id)
	}
	cfg := k.Config(ids...)
	cfg.OnChange = func() { w.r.KafkaChanged.Start(w.Namespace + "/orders") }
	w.real = k.Admin(cfg)
	k.Eventually("all brokers serve", time.Minute, func() bool {
		cluster, err := w.real.Describe(w)
		for _, id := range ids {
			if err != nil || !cluster.Serves(id) {
				return false
			}
		}
		return true
	})
	return k, cfg
}

// The life of topics on a real Kafka.
func TestRealKafka(t *testing.T) {
	w := newWorld(t)
	k, cfg := w.startKafka(2, "128m")
	topic := w.create("clicks", func(k *v1beta1.KafkaTopic) {
		k.Spec.Name, k.Spec.Partitions, k.Spec.ReplicationFactor, k.Spec.Config = "Clicks_v1", 2, 2, config("retention.ms", "1000", "segment.ms", "5")
	})
	expect := func(partitions int32, config map[string]string) {
		t.Helper()
		w.pass()
		w.expect(topic, "", "")
		if actual := w.actual("Clicks_v1"); actual == nil || actual.Partitions != partitions || actual.Replicas != 2 || !maps.Equal(actual.Config, config) {
			t.Errorf("got %+v", actual)
		}
	}
	expect(2, map[string]string{"retention.ms": "1000", "segment.ms": "5"})
	w.edit("clicks", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions, k.Spec.Config = 4, config("retention.ms", "2000") })
	expect(4, map[string]string{"retention.ms": "2000"})
	w.Must(w.real.AlterTopicConfigs(w, map[string]kafka.ConfigChange{"Clicks_v1": {Set: map[string]string{"retention.ms": "1", "max.message.bytes": "7"}}}))
	expect(4, map[string]string{"retention.ms": "2000", "max.message.bytes": "7"})
	w.Must(w.real.DeleteTopics(w, map[string][16]byte{"Clicks_v1": w.actual("Clicks_v1").ID}))
	w.pass()
	w.expect(topic, reasonLost, lostMessage)
	w.confirm("clicks")
	expect(4, map[string]string{"retention.ms": "2000"})

	w.refuses()
	w.comparesWithDefaults()
	w.adopts()
	w.deletes(k, cfg)
	w.waitsForStreams(k, cfg)
}

// waitsForStreams joins a group as Kafka Streams does with group.protocol=streams.
func (w *world) waitsForStreams(k *realkafka.Kafka, cfg kafka.Config) {
	topic := w.create("streams", deletes)
	w.pass()
	member := k.Client(cfg)
	heartbeat := func(req *kmsg.StreamsGroupHeartbeatRequest) {
		req.Group, req.MemberID = "of-streams", "member"
		k.Eventually("the coordinator accepts the heartbeat", time.Minute, func() bool {
			coordinator := kadm.NewClient(member).FindGroupCoordinators(w, req.Group)[req.Group]
			resp, err := req.RequestWith(w, member.Broker(int(coordinator.NodeID)))
			return err == nil && resp.ErrorCode == 0
		})
	}
	none := []kmsg.TaskIDs{}
	heartbeat(&kmsg.StreamsGroupHeartbeatRequest{
		RebalanceTimeoutMillis: 60_000, ProcessID: kmsg.StringPtr("process"), ActiveTasks: none, StandbyTasks: none, WarmupTasks: none,
		Topology: &kmsg.StreamsGroupHeartbeatRequestTopology{
			Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{{SubtopologyID: "0", SourceTopics: []string{"streams"}}},
		},
	})
	groups, err := k.Admin(cfg).Groups(w, func(name string) bool { return name == "of-streams" })
	w.Must(err)
	if group := groups["of-streams"]; group == nil || group.Members != 1 {
		w.Errorf("the member is not counted: %+v", group)
	}
	w.delete("streams")
	w.Must(w.Client.Get(w, keyOf(topic), topic))
	w.Clock.SetTime(topic.DeletionTimestamp.Time) // earlier stories have moved the clock, but not the API server's
	w.pass()
	w.expect(topic, "InUse", "the consumer group of-streams reads the topic")
	heartbeat(&kmsg.StreamsGroupHeartbeatRequest{MemberEpoch: -1}) // it leaves
	w.waitUntilDeleted(k, "streams")
}

// waitUntilDeleted lets no time pass until Kafka has seen the groups leave, or the deletion would ask again.
func (w *world) waitUntilDeleted(k *realkafka.Kafka, topics ...string) {
	w.Helper()
	k.Eventually("no group reads the topics", time.Minute, func() bool {
		uses, err := w.real.Uses(w, topics)
		return err == nil && !slices.ContainsFunc(topics, func(name string) bool { return uses[name].Group != "" })
	})
	w.wait(2 * quiet)
	for _, name := range topics {
		if w.actual(name) != nil {
			w.Errorf("%s stays: %s", name, w.message(name))
		}
	}
}

// comparesWithDefaults takes them from Kafka, which has the retention in hours until a dynamic value overrides that.
func (w *world) comparesWithDefaults() {
	topic := w.create("audit", withConfig(retentionMs, "604800001"))
	w.pass()
	w.edit("audit", withConfig())
	w.rest()
	w.expect(topic, "RetentionKept", `retention.ms: "604800001"`)
	w.Must(w.real.AlterDynamicConfig(w, kafka.ClusterWide, map[string]string{"log.retention.ms": "-1", "log.cleanup.policy": "compact"}, nil))
	w.awaitDefaults()
	w.edit("audit", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions = 2 })
	w.rest()
	w.expect(topic, "ConfirmPartitions", "")
	w.expectConfig("audit", nil)
	w.Must(w.real.AlterDynamicConfig(w, kafka.ClusterWide, nil, []string{"log.retention.ms", "log.cleanup.policy"}))
	w.awaitDefaults()
}

func (w *world) awaitDefaults() {
	w.Helper()
	for behind := []int32{100, 101}; len(behind) > 0; {
		var err error
		behind, err = w.real.AwaitBrokers(w, behind)
		w.Must(err)
	}
}

func (w *world) refuses() {
	wrong := w.create("wrong", func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("retention.ms", "abc") })
	unknown := w.create("unknown", func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("made.up", "1") })
	wide := w.create("wide", func(k *v1beta1.KafkaTopic) { k.Spec.ReplicationFactor = 3 })
	collides := w.create("clicks-v1", func(k *v1beta1.KafkaTopic) { k.Spec.Name = "Clicks.v1" })
	w.pass()
	w.expect(wrong, "RefusedByKafka", "Invalid value abc for configuration retention.ms: Not a number of type LONG")
	w.expect(unknown, "RefusedByKafka", "Unknown topic config name: made.up")
	w.expect(wide, "RefusedByKafka", "Unable to replicate the partition 3 time(s): The target replication factor of 3 cannot be reached because only 2 broker(s) are registered")
	w.expect(collides, "RefusedByKafka", "Topic 'Clicks.v1' collides with existing topic: Clicks_v1")
	w.edit("wrong", func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("retention.ms", "1000") })
	w.pass()
	w.expect(wrong, "", "")
	w.edit("wrong", func(k *v1beta1.KafkaTopic) { k.Spec.Config = config("retention.ms", "1000", "segment.bytes", "1") })
	w.pass()
	w.expect(wrong, "RefusedByKafka", "Invalid value 1 for configuration segment.bytes: Value must be at least 1048576")
}

func (w *world) adopts() {
	w.Must(w.real.CreateTopics(w, kafka.NewTopic{Name: "old", Partitions: 1, ReplicationFactor: 2, Config: map[string]string{"segment.ms": "5"}}))
	old := w.create("old", func(k *v1beta1.KafkaTopic) { k.Spec.Partitions, k.Spec.Config = 3, config("retention.ms", "1000") })
	w.pass()
	w.expect(old, "TopicExists", "partitions is 1 and not 3, retention.ms is not set and not 1000")
	w.edit("old", func(k *v1beta1.KafkaTopic) { k.Spec.Adopt = true })
	w.pass()
	w.expect(old, "", "")
	if got := w.actual("old"); got.Partitions != 3 || !maps.Equal(got.Config, map[string]string{"retention.ms": "1000", "segment.ms": "5"}) {
		w.Errorf("got %+v", got)
	}
}

func (w *world) deletes(k *realkafka.Kafka, cfg kafka.Config) {
	groups := map[string][]kgo.Opt{
		"classic": {kgo.ConsumerGroup("of-classic")}, "consumer": {kgo.ConsumerGroup("of-consumer"), kgo.ServerSideBalancer()}, "share": {kgo.ShareGroup("of-share")},
	}
	topics := map[string]*v1beta1.KafkaTopic{}
	for _, name := range []string{"kept", "written", "unused", "confirmed", "classic", "consumer", "share"} {
		topics[name] = w.create(name, func(k *v1beta1.KafkaTopic) {
			if name != "kept" {
				k.Spec.DeletionPolicy = v1beta1.DeleteTopic
			}
		})
	}
	w.pass()
	var clients []*kgo.Client
	for topic, options := range groups {
		client := k.Client(cfg, append(options, kgo.ConsumeTopics(topic))...)
		clients = append(clients, client)
		go client.PollFetches(context.WithoutCancel(w))
	}
	k.Eventually("all groups read", time.Minute, func() bool {
		uses, err := w.real.Uses(w, []string{"classic", "consumer", "share"})
		return err == nil && uses["classic"].Group != "" && uses["consumer"].Group != "" && uses["share"].Group != ""
	})
	producer := k.Client(cfg)
	write := func() { w.Must(producer.ProduceSync(w, &kgo.Record{Topic: "written", Value: []byte("x")}).FirstErr()) }
	for name := range topics {
		w.delete(name)
	}
	w.edit("confirmed", func(k *v1beta1.KafkaTopic) { k.Annotations[v1beta1.AnnotationConfirmDeletion] = "confirmed" })
	exist := func(want map[string]bool) {
		w.Helper()
		for name, exists := range want {
			if isLeft := w.actual(name) != nil; isLeft != exists {
				w.Errorf("%s exists: %t", name, isLeft)
			}
		}
	}
	write()
	w.pass()
	exist(map[string]bool{"kept": true, "written": true, "unused": true, "confirmed": false, "classic": true, "consumer": true, "share": true})
	write()
	w.Clock.Step(quiet)
	w.pass()
	exist(map[string]bool{"kept": true, "written": true, "unused": false, "classic": true, "consumer": true, "share": true})
	w.expect(topics["written"], "InUse", "clients write to the topic")
	for name := range groups {
		w.expect(topics[name], "InUse", "the consumer group of-"+name+" reads the topic")
	}
	for _, client := range clients {
		client.Close()
	}
	w.waitUntilDeleted(k, "written", "classic", "consumer", "share")
	exist(map[string]bool{"kept": true})
	for name := range topics {
		if w.Exists(name, &v1beta1.KafkaTopic{}) {
			w.Errorf("the KafkaTopic %s stays", name)
		}
	}
}
