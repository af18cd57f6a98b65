package plan

import (
	"fmt"
	"slices"
	"strconv"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// How much of a volume Cruise Control fills, unless the spec says otherwise.
const (
	diskThreshold        = "disk.capacity.threshold"
	defaultDiskThreshold = 0.8
)

// whyTooLittleRoom refuses a removal if the volumes that stay cannot hold all replicas. DiskCapacityGoal makes the same sum. While replicas
// move, some would count twice: then Cruise Control decides.
func (p *planner) whyTooLittleRoom() (code, message string) {
	const gibibyte = 1 << 30
	threshold, data, room := diskThresholdOf(p.Cluster.Spec.CruiseControl), p.bytes(), p.capacity()
	if !p.mustMeet("DiskCapacityGoal") || p.isMoving() || room == 0 || data <= room*threshold {
		return "", ""
	}
	return CodeTooLittleRoom, fmt.Sprintf("the replicas take %.1f GiB, and the brokers that stay have room for %.1f GiB (%.0f%% of their volumes): enlarge the volumes, add brokers, or put one back",
		data/gibibyte, room*threshold/gibibyte, 100*threshold)
}

// isMoving tells whether replicas move, between brokers or between the volumes of one.
func (p *planner) isMoving() bool {
	for _, dirs := range p.LogDirs {
		if slices.ContainsFunc(dirs, func(dir kafka.LogDir) bool { return dir.Future > 0 }) {
			return true
		}
	}
	return len(p.Kafka.Reassignments) > 0
}

func diskThresholdOf(cc *v1beta1.CruiseControl) float64 {
	if threshold, err := strconv.ParseFloat(string(cc.Config[diskThreshold]), 64); err == nil {
		return threshold
	}
	return defaultDiskThreshold
}

// bytes is the size of all replicas. Those on a broker that stays and is down count as average ones, or its restart would end a refusal.
// Other unknown ones count as empty, because a wrong guess would last.
func (p *planner) bytes() float64 {
	var sum int64
	var known, guessed int
	for id, dirs := range p.LogDirs {
		known += p.replicas[id]
		for i := range dirs {
			sum += dirs[i].Bytes
		}
	}
	for id := range p.volumes {
		if _, hasAnswered := p.LogDirs[id]; !hasAnswered && !p.Kafka.Serves(id) {
			guessed += p.replicas[id]
		}
	}
	return float64(sum) * (1 + float64(guessed)/float64(max(known, 1)))
}

// capacity is the size of all volumes of the brokers in the spec, once they have grown. A broker that has answered without one of them,
// or with one that has failed, gets it by a restart, which can be days away.
func (p *planner) capacity() float64 {
	var sum int64
	for _, node := range cluster.Nodes(p.Cluster) {
		if _, stays := p.volumes[node.ID]; stays {
			for _, volume := range node.Volumes {
				if dir, hasAnswered := p.dirOf(target{broker: node.ID, volume: volume.Name}); !hasAnswered || dir != nil && dir.Err == nil {
					sum += volume.Size.Value()
				}
			}
		}
	}
	return float64(sum)
}

// isRemovalDue tells whether a broker is to be emptied for which there was no operation yet.
func (p *planner) isRemovalDue() bool {
	return slices.ContainsFunc(p.drainingBrokers(), func(t target) bool {
		last := p.last(v1beta1.RemoveBrokers, t)
		return p.covering(v1beta1.RemoveBrokers, t) == nil && (last == nil || last.withdrawn)
	})
}
