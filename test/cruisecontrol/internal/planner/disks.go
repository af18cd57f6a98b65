package planner

import (
	"fmt"
	"maps"
	"slices"

	"koperator.dev/koperator/internal/placement"
	"koperator.dev/koperator/test/cruisecontrol/backend"
)

// DiskMove moves a replica to another log dir of its broker.
type DiskMove struct {
	backend.TopicPartition
	Broker   int32
	From, To string
	Bytes    int64
}

// RemoveDisks empties log dirs onto the others of the same broker. A dead one has nothing that could be moved.
func RemoveDisks(c backend.Cluster, remove map[int32][]string, capacityMB func(broker int32, path string) float64) ([]DiskMove, error) {
	var moves []DiskMove
	for _, id := range slices.Sorted(maps.Keys(remove)) {
		b, alive := c.Brokers[id]
		if !alive {
			return nil, &Failure{"java.lang.IllegalArgumentException", fmt.Sprintf("Broker [%d] does not exist.", id)}
		}
		ofBroker, err := emptyDirs(b, remove[id], capacityMB)
		if err != nil {
			return nil, err
		}
		moves = append(moves, ofBroker...)
	}
	return moves, nil
}

func emptyDirs(b backend.Broker, remove []string, capacityMB func(int32, string) float64) ([]DiskMove, error) {
	dirs := map[string]backend.LogDir{}
	for _, d := range b.LogDirs {
		dirs[d.Path] = d
	}
	var others []string
	for path, d := range dirs {
		if !slices.Contains(remove, path) && !d.Dead {
			others = append(others, path)
		}
	}
	slices.Sort(others)
	for _, path := range remove {
		if _, ok := dirs[path]; !ok {
			return nil, &Failure{"java.lang.IllegalArgumentException", fmt.Sprintf("Invalid log dirs provided for broker %d.", b.ID)}
		}
	}
	if len(others) == 0 {
		return nil, &Failure{"java.lang.IllegalArgumentException", fmt.Sprintf("No log dir remaining to move replicas to for broker %d.", b.ID)}
	}
	moves, err := placeOnDirs(b, placement.Task{Type: placement.RemoveDisks, Dirs: map[int32][]string{b.ID: remove}})
	if err != nil {
		return nil, err
	}
	if !fits(b.ID, moves, others, dirs, capacityMB) {
		return nil, &Failure{"java.lang.IllegalArgumentException", fmt.Sprintf("Not enough remaining capacity to move replicas to for broker %d.", b.ID)}
	}
	return moves, nil
}

func fits(id int32, moves []DiskMove, others []string, dirs map[string]backend.LogDir, capacityMB func(int32, string) float64) bool {
	if capacityMB == nil || len(moves) == 0 {
		return true
	}
	var used, capacity float64
	for _, path := range others {
		capacity += capacityMB(id, path)
		for _, bytes := range dirs[path].Replicas {
			used += float64(bytes) / MB
		}
	}
	for _, move := range moves {
		used += float64(move.Bytes) / MB
	}
	return used <= capacity
}

// EvenDisks spreads the replicas of each broker over its log dirs.
func EvenDisks(c backend.Cluster) ([]DiskMove, error) {
	var moves []DiskMove
	for _, id := range slices.Sorted(maps.Keys(c.Brokers)) {
		ofBroker, err := placeOnDirs(c.Brokers[id], placement.Task{Type: placement.RebalanceDisks})
		if err != nil {
			return nil, err
		}
		moves = append(moves, ofBroker...)
	}
	return moves, nil
}

// placeOnDirs plans a task for the log dirs of one broker.
func placeOnDirs(b backend.Broker, task placement.Task) ([]DiskMove, error) {
	c := placement.Cluster{Brokers: []placement.Broker{{ID: b.ID}}}
	for _, d := range b.LogDirs {
		c.Brokers[0].Volumes = append(c.Brokers[0].Volumes, placement.Volume{Dir: d.Path, Failed: d.Dead})
		for _, tp := range slices.SortedFunc(maps.Keys(d.Replicas), backend.TopicPartition.Compare) {
			c.Partitions = append(c.Partitions, placement.Partition{
				TopicPartition: placement.TopicPartition(tp), Bytes: d.Replicas[tp], Replicas: []placement.Replica{{Broker: b.ID, Dir: d.Path}},
			})
		}
	}
	placed, err := placement.Make(c, task)
	if err != nil {
		return nil, &Failure{"java.lang.IllegalArgumentException", err.Error()}
	}
	var moves []DiskMove
	for _, move := range placed.DiskMoves {
		moves = append(moves, DiskMove{backend.TopicPartition(move.TopicPartition), b.ID, move.From, move.To, move.Bytes})
	}
	return moves, nil
}
