package world

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/internal/kafka"
)

// future is a replica that is being copied into another log directory of its broker (KIP-113).
type future struct{ to *Disk }

// futureKey names the replica of a future.
type futureKey struct {
	broker int32
	partitionName
}

// MoveReplicas follows ReplicaManager.alterReplicaLogDirs in Kafka, which refuses each replica on its own.
func (a admin) MoveReplicas(ctx context.Context, id int32, dirs map[kafka.TopicPartition]string) error {
	return a.ask(ctx, fmt.Sprintf("other log directories for %d replicas of broker %d", len(dirs), id), func() error {
		n := a.Kafka.Nodes[id]
		if !n.Answers() {
			return errNobody
		}
		var refused error
		for _, name := range slices.SortedFunc(maps.Keys(dirs), kafka.TopicPartition.Compare) {
			refused = cmp.Or(refused, n.moveReplica(name, dirs[name]))
		}
		return refused
	})
}

func (n *Node) moveReplica(name partitionName, path string) error {
	key, to := futureKey{n.ID, name}, n.dirs[path]
	switch {
	case to == nil:
		return kerr.LogDirNotFound
	case to.Failed || n.isOffline(name):
		return kerr.KafkaStorageError
	case n.isCordoned(path):
		return kerr.InvalidReplicaAssignment
	case !n.has(name):
		if n.preferred == nil {
			n.preferred = map[partitionName]*Disk{}
		}
		n.preferred[name] = to
	case to.replicas[name]:
		delete(n.futures, key)
	case n.futures[key] == nil || n.futures[key].to != to:
		n.Kafka.MovingWithin()
		n.Kafka.copyWithin(key, &future{to})
	}
	return nil
}

// copyWithin copies a future replica, which survives a restart of its broker, and then swaps it for the current one.
func (k *Kafka) copyWithin(key futureKey, f *future) {
	k.futures[key] = f
	var copying func()
	copying = func() {
		switch n := k.Nodes[key.broker]; {
		case k.futures[key] != f: // cancelled, or replaced by another one
		case k.brokers[key.broker] != nil && !k.Serves(key.broker):
			k.After(10*time.Second, copying)
		case k.Serves(key.broker) && n.has(key.partitionName) && !f.to.Failed && slices.Contains(slices.Collect(maps.Values(n.dirs)), f.to):
			k.drop(key.broker, key.partitionName)
			f.to.replicas[key.partitionName] = true
		default:
			delete(k.futures, key)
		}
	}
	k.After(k.Between(2*time.Second, 40*time.Second), copying)
}

func (n *Node) describeDirs() []kafka.LogDir {
	var dirs []kafka.LogDir
	for _, path := range n.paths {
		dir, d := kafka.LogDir{Path: path, Cordoned: n.isCordoned(path)}, n.dirs[path]
		if d == nil || d.Failed {
			dir.Err = kerr.KafkaStorageError
		} else {
			n.describeDisk(d, &dir)
		}
		dirs = append(dirs, dir)
	}
	return dirs
}

func (n *Node) describeDisk(d *Disk, dir *kafka.LogDir) {
	for _, p := range n.Partitions {
		if d.replicas[p.partitionName] {
			dir.Partitions = append(dir.Partitions, p.partitionName)
		}
	}
	for key, f := range n.futures {
		if f.to == d {
			if dir.Incoming == nil {
				dir.Incoming = map[kafka.TopicPartition]int64{}
			}
			dir.Incoming[key.partitionName] = 0
		}
	}
	dir.Future = len(dir.Incoming)
	dir.Replicas = len(dir.Partitions) + dir.Future
	if n.ReportsSizes {
		dir.Sizes, dir.Bytes = slices.Repeat([]int64{bytesOf}, len(dir.Partitions)), bytesOf*int64(len(dir.Partitions))
	}
	dir.TotalBytes, dir.UsableBytes = d.Size, max(0, d.Size-max(d.Used, dir.Bytes))
}
