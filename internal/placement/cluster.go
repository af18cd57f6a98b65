package placement

import "fmt"

// Cluster is the input of a plan. The planner does not change it.
type Cluster struct {
	Brokers []Broker
	// Partitions are those of all topics. A plan lists its changes in the same order.
	Partitions []Partition
}

// State says what a plan may do with a broker.
type State int

const (
	// Up brokers give and receive replicas and leadership.
	Up State = iota
	// Draining brokers serve, but are cordoned or about to be removed. They receive nothing.
	Draining
	// Down brokers are fenced or stopping, and expected back. They receive nothing, and only RemoveBrokers moves their replicas.
	Down
	// Failed brokers are not expected back. FixOfflineReplicas replaces their replicas.
	Failed
)

// Broker is a broker. One that holds replicas but is not listed counts as Down.
type Broker struct {
	ID int32
	// Rack is empty if the broker has none. It then counts as a rack of its own.
	Rack  string
	State State
	// Demoted brokers receive no leadership.
	Demoted bool
	// Volumes are its log directories. Without any, the broker has unlimited room.
	Volumes []Volume
}

// Volume is a log directory.
type Volume struct {
	Dir string
	// Capacity is its size in bytes, or zero if that is unknown.
	Capacity int64
	// Used is the bytes in use. If its replicas add up to more, their sum counts.
	Used int64
	// Cordoned volumes receive nothing. Neither do Failed ones, whose replicas are offline.
	Cordoned, Failed bool
}

// TopicPartition names a partition. It converts to and from kafka.TopicPartition.
type TopicPartition struct {
	Topic     string
	Partition int32
}

func (tp TopicPartition) String() string { return fmt.Sprintf("%s-%d", tp.Topic, tp.Partition) }

// Partition is a partition and its replicas.
type Partition struct {
	TopicPartition
	// Replicas are in the order of the assignment: the preferred leader is first.
	Replicas []Replica
	// Leader is negative if there is none. Such a partition cannot be copied, so it stays as it is.
	Leader int32
	// Bytes is the local size of one replica.
	Bytes int64
	// WriteRate and ReadRate are the bytes per second that producers write and consumers read, or zero if they are unknown.
	WriteRate, ReadRate int64
	// Pinned partitions count as load but stay as they are, for example because they are already being reassigned.
	Pinned bool
}

// LeaderRate is the bytes per second that the leader sends to followers and consumers.
func (p *Partition) LeaderRate() int64 { return p.WriteRate*int64(len(p.Replicas)-1) + p.ReadRate }

// Replica is one copy of a partition.
type Replica struct {
	Broker int32
	InSync bool
	// Offline means that its volume has failed. Do not set it because its broker is down: Broker.State says that.
	Offline bool
	// Dir is its log directory, or empty if that is unknown.
	Dir string
}
