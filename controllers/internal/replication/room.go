package replication

import (
	"slices"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/placement"
)

type replica struct {
	kafka.TopicPartition
	broker int32
}

type location struct {
	dir   string
	bytes int64
}

func (f Facts) locations() map[replica]location {
	all := map[replica]location{}
	for id, dirs := range f.LogDirs {
		for i := range dirs {
			for j, bytes := range dirs[i].Sizes {
				all[replica{dirs[i].Partitions[j], id}] = location{dirs[i].Path, bytes}
			}
		}
	}
	return all
}

func (f Facts) isMeasured(id int32) bool {
	_, hasAnswered := f.LogDirs[id]
	return hasAnswered
}

// volume names a log directory. dir is empty for replicas that a broker has not created yet.
type volume struct {
	broker int32
	dir    string
}

// model returns the input of package placement, in which every replica counts with the size that it will have when it is in sync.
func (f Facts) model() placement.Cluster {
	c := placement.Cluster{Partitions: make([]placement.Partition, len(f.Partitions))}
	locations, incoming := f.locations(), map[volume]int64{}
	for i, p := range f.Partitions {
		name := kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}
		partition := placement.Partition{TopicPartition: placement.TopicPartition(name), Leader: p.Leader, Replicas: make([]placement.Replica, len(p.Replicas))}
		for _, id := range p.Replicas {
			partition.Bytes = max(partition.Bytes, locations[replica{name, id}].bytes)
		}
		for j, id := range p.Replicas {
			at := locations[replica{name, id}]
			partition.Replicas[j] = placement.Replica{Broker: id, InSync: slices.Contains(p.ISR, id), Dir: at.dir}
			if !slices.Contains(p.Offline, id) {
				incoming[volume{id, at.dir}] += partition.Bytes - at.bytes
			}
		}
		c.Partitions[i] = partition
	}
	for id, b := range f.Brokers {
		c.Brokers = append(c.Brokers, placement.Broker{ID: id, Rack: b.Rack, State: f.stateOf(id), Volumes: f.volumes(id, incoming)})
	}
	return c
}

// volumes counts a replica whose directory is unknown on each volume of its broker.
func (f Facts) volumes(id int32, incoming map[volume]int64) (volumes []placement.Volume) {
	if !f.isMeasured(id) {
		return []placement.Volume{{Cordoned: true}} // without any, it would have unlimited room
	}
	for _, dir := range f.LogDirs[id] {
		size, stays := f.Sizes[id][dir.Path]
		volumes = append(volumes, placement.Volume{
			Dir: dir.Path, Capacity: dir.Capacity(size), Used: dir.Bytes + incoming[volume{id, dir.Path}] + incoming[volume{id, ""}],
			Cordoned: dir.Cordoned || !stays, Failed: dir.Err != nil,
		})
	}
	return volumes
}

// withoutRoom returns the topics of which a plan has skipped a partition for lack of room.
func withoutRoom(plan placement.Plan) (topics []string) {
	for _, skip := range plan.Skipped {
		if skip.Reason == placement.NotEnoughRoom && !slices.Contains(topics, skip.Topic) {
			topics = append(topics, skip.Topic)
		}
	}
	return topics
}
