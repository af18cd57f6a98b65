package kafkafake

import (
	"fmt"

	"koperator.dev/koperator/internal/kafka"
)

// Spread lays out topics named teamN.topicM for a benchmark, with three replicas of 1 GiB for each partition.
func Spread(brokers []int32, teams, topics, partitionsEach int) (partitions []kafka.Partition, dirs map[int32][]kafka.LogDir) {
	dirs = map[int32][]kafka.LogDir{}
	for _, id := range brokers {
		dirs[id] = make([]kafka.LogDir, 1)
	}
	for i := range topics * partitionsEach {
		topic := i / partitionsEach
		p := kafka.Partition{Topic: fmt.Sprintf("team%d.topic%d", topic%teams, topic), Partition: int32(i % partitionsEach), Leader: brokers[i%len(brokers)]}
		for replica := range 3 {
			id := brokers[(i+replica)%len(brokers)]
			dir := &dirs[id][0]
			dir.Partitions, dir.Sizes = append(dir.Partitions, kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}), append(dir.Sizes, 1<<30)
			p.Replicas, p.ISR = append(p.Replicas, id), append(p.ISR, id)
		}
		partitions = append(partitions, p)
	}
	return partitions, dirs
}
