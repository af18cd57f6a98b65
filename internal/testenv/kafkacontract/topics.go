package kafkacontract

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/internal/kafka"
)

type properties = map[string]string

// seesShapes compares the partitions and replicas of those of the named topics that exist.
func (s suite) seesShapes(want properties, names ...string) {
	s.Helper()
	s.sees(want, func() (any, error) {
		topics, err := s.Topics(s.Context(), names)
		shapes := properties{}
		for name, topic := range topics {
			shapes[name] = fmt.Sprintf("%dx%d", topic.Partitions, topic.Replicas)
		}
		return shapes, err
	})
}

func createsTopics(s suite) {
	s.must(s.CreateTopics(s.Context(), kafka.NewTopic{Name: "new.a", Partitions: 3, ReplicationFactor: 2, Config: properties{kafka.MinInSyncReplicas: "2"}}))
	s.seesPartition("new.a", 2, minISR)
	s.refuses(s.CreateTopics(s.Context(),
		kafka.NewTopic{Name: "new.a", Partitions: 1, ReplicationFactor: 1},
		kafka.NewTopic{Name: "wide", Partitions: 1, ReplicationFactor: int16(len(s.Brokers) + 1)},
		kafka.NewTopic{Name: "typo", Partitions: 1, ReplicationFactor: 1, Config: properties{"retention": "1"}},
		kafka.NewTopic{Name: "new.b", Partitions: 1, ReplicationFactor: 1},
	), kafka.Refusals{"new.a": kerr.TopicAlreadyExists, "wide": kerr.InvalidReplicationFactor, "typo": kerr.InvalidConfig})
	s.refuses(s.CreateTopics(s.Context(), kafka.NewTopic{Name: "new_a", Partitions: 1, ReplicationFactor: 1}), kafka.Refusals{"new_a": kerr.InvalidTopicException})
	s.seesShapes(properties{"new.a": "3x2", "new.b": "1x1"}, "new.a", "new.b", "new_a", "wide", "typo")
}

func addsPartitions(s suite) {
	s.create("grown", s.Brokers[:2]...)
	s.create("same", s.Brokers[0])
	s.refuses(s.AddPartitions(s.Context(), map[string]int32{"grown": 3, "same": 1, "absent": 2}),
		kafka.Refusals{"same": kerr.InvalidPartitions, "absent": kerr.UnknownTopicOrPartition})
	s.seesShapes(properties{"grown": "3x2", "same": "1x1"}, "grown", "same", "absent")
}

func configuresTopics(s suite) {
	s.create("tuned", s.Brokers[:2]...)
	s.create("mistuned", s.Brokers[0])
	s.refuses(s.AlterTopicConfigs(s.Context(), map[string]kafka.ConfigChange{
		"tuned":    {Set: properties{"retention.ms": "1000", kafka.MinInSyncReplicas: "2"}},
		"mistuned": {Set: properties{"retention.ms": "1000", "retention": "1"}},
		"absent":   {Set: properties{"retention.ms": "1000"}},
	}), kafka.Refusals{"mistuned": kerr.InvalidConfig})
	s.must(s.AlterTopicConfigs(s.Context(), map[string]kafka.ConfigChange{"tuned": {Remove: []string{"retention.ms", "segment.ms"}}}))
	s.sees(map[string]properties{"tuned": {kafka.MinInSyncReplicas: "2"}, "mistuned": {}}, func() (any, error) {
		return s.TopicConfigs(s.Context(), []string{"tuned", "mistuned", "absent"})
	})
	s.seesPartition("tuned", 2, minISR)
}

func deletesTopics(s suite) {
	s.must(s.CreateTopics(s.Context(), kafka.NewTopic{Name: "deleted", Partitions: 1, ReplicationFactor: 1}, kafka.NewTopic{Name: "kept", Partitions: 1, ReplicationFactor: 1}))
	topics, err := s.Topics(s.Context(), []string{"deleted", "kept"})
	s.must(err)
	if topics["deleted"].ID == topics["kept"].ID {
		s.Error("two topics have the same ID")
	}
	first := map[string][16]byte{"deleted": topics["deleted"].ID}
	s.must(s.DeleteTopics(s.Context(), first))
	s.seesShapes(properties{"kept": "1x1"}, "deleted", "kept")
	s.create("deleted", s.Brokers[0])
	s.must(s.DeleteTopics(s.Context(), first))
	s.seesShapes(properties{"deleted": "1x1"}, "deleted")
}

func findsNoUse(s suite) {
	s.create("unused", s.Brokers[0])
	s.sees(map[string]kafka.Use{"unused": {}}, func() (any, error) { return s.Uses(s.Context(), []string{"unused"}) })
	_, err := s.Uses(s.Context(), []string{"unused", "absent"})
	s.refuses(err, kafka.Refusals{"absent": kerr.UnknownTopicOrPartition})
	s.sees([]kafka.Lag{}, func() (any, error) { return s.Lags(s.Context()) })
}

func reassigns(s suite) {
	a, b := s.Brokers[0], s.Brokers[1]
	invalid, moved, absent := s.create("invalid", a), s.create("moved", a), kafka.TopicPartition{Topic: "absent"}
	s.fails(s.Reassign(s.Context(), map[kafka.TopicPartition][]int32{invalid: {unknownNode}, moved: {b, a}}), kerr.InvalidReplicaAssignment)
	s.fails(s.Reassign(s.Context(), map[kafka.TopicPartition][]int32{invalid: {b, b}}), kerr.InvalidReplicaAssignment)
	s.must(s.Reassign(s.Context(), map[kafka.TopicPartition][]int32{absent: {a}}))
	s.seesPartition("invalid", []int32{a}, replicas)
	s.seesPartition("moved", []int32{a, b}, isr)
	s.seesPartition("moved", a, leader)
	s.must(s.CancelReassignments(s.Context(), []kafka.TopicPartition{moved, absent}))
	s.seesPartition("moved", []int32{b, a}, replicas)
	s.must(s.ElectLeaders(s.Context(), []kafka.TopicPartition{moved, absent}))
	s.seesPartition("moved", b, leader)
}
