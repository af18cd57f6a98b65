package plan

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// planner holds the state of one planning pass.
type planner struct {
	Facts
	// volumes are the names of the volumes of each broker in the spec. Nodes without the role broker are not in it.
	volumes map[int32][]string
	status  map[int32]*v1beta1.NodeStatus
	// dirs are the log directories by path, of the brokers that have answered.
	dirs       map[int32]map[string]*kafka.LogDir
	operations []*operation
	// replicas counts the replicas on each broker, data those of topics that are not internal.
	replicas, data map[int32]int
	plan           Plan
	// kept are the names of failed operations that prevent a repetition.
	kept map[string]bool
}

func newPlanner(f Facts) *planner {
	p := &planner{
		Facts: f, volumes: volumesOf(f.Cluster), status: map[int32]*v1beta1.NodeStatus{}, dirs: map[int32]map[string]*kafka.LogDir{},
		replicas: map[int32]int{}, data: map[int32]int{}, kept: map[string]bool{},
		plan: Plan{HoldsData: map[string]bool{}, Shortages: f.Shortages},
	}
	for i := range f.Cluster.Status.Nodes {
		node := &f.Cluster.Status.Nodes[i]
		p.status[node.ID] = node
		if isLeaving(node) && !p.isUnobserved() {
			delete(p.volumes, node.ID) // the spec reuses the ID for a node with other roles, which starts afterwards
		}
	}
	p.operations = p.knownOperations()
	for id, dirs := range f.LogDirs {
		p.dirs[id] = make(map[string]*kafka.LogDir, len(dirs))
		for i := range dirs {
			p.dirs[id][dirs[i].Path] = &dirs[i]
		}
	}
	if f.Kafka != nil {
		p.count(f.Kafka.Partitions)
	}
	return p
}

// isLeaving reports whether broker-manager is decommissioning a node.
func isLeaving(node *v1beta1.NodeStatus) bool {
	return node.Phase == v1beta1.NodeDraining || node.Phase == v1beta1.NodeRemoving
}

// isUnobserved reports whether broker-manager has yet to observe the spec. Until it does, node phases may be stale.
func (p *planner) isUnobserved() bool { return !cluster.IsObserved(p.Cluster) }

func volumesOf(kc *v1beta1.KafkaCluster) map[int32][]string {
	volumes := map[int32][]string{}
	for _, node := range cluster.Nodes(kc) {
		if !node.IsBroker() {
			continue
		}
		names := make([]string, len(node.Volumes))
		for i, volume := range node.Volumes {
			names[i] = volume.Name
		}
		volumes[node.ID] = names
	}
	return volumes
}

// count counts the replicas on each broker.
func (p *planner) count(partitions []kafka.Partition) {
	for i := range partitions {
		for _, id := range partitions[i].Replicas {
			p.replicas[id]++
			if !isInternal(partitions[i].Topic) {
				p.data[id]++
			}
		}
	}
}

// isInternal reports whether a topic belongs to Kafka or Cruise Control. Such topics exist before a cluster has any data.
func isInternal(topic string) bool { return strings.HasPrefix(topic, "__") }

// brokerIDs are the brokers of the spec, sorted.
func (p *planner) brokerIDs() []int32 { return slices.Sorted(maps.Keys(p.volumes)) }

// inSpec reports whether the spec has a broker, or a volume of a broker.
func (p *planner) inSpec(t target) bool {
	volumes, ok := p.volumes[t.broker]
	return ok && (t.volume == "" || slices.Contains(volumes, t.volume))
}

// drainingBrokers are no longer in the spec, and broker-manager waits until they are empty.
func (p *planner) drainingBrokers() []target {
	var targets []target
	for i := range p.Cluster.Status.Nodes {
		node := &p.Cluster.Status.Nodes[i]
		t := target{broker: node.ID, uid: node.UID}
		if node.Phase == v1beta1.NodeDraining && !p.inSpec(t) {
			targets = append(targets, t)
		}
	}
	sortTargets(targets)
	return targets
}

// volumesIn are the volumes in this phase, of brokers in the spec.
func (p *planner) volumesIn(phase v1beta1.VolumePhase) []target {
	var targets []target
	for _, id := range p.brokerIDs() {
		if p.status[id] == nil {
			continue
		}
		for _, volume := range p.status[id].Volumes {
			t := target{broker: id, volume: volume.Name, uid: volume.UID}
			if volume.Phase == phase && p.inSpec(t) == (phase == v1beta1.VolumeInUse) {
				targets = append(targets, t)
			}
		}
	}
	sortTargets(targets)
	return targets
}

// running is a broker of the spec that is a member of the cluster.
func (p *planner) running(id int32) (target, bool) {
	node := p.status[id]
	if node == nil || node.Phase != v1beta1.NodeRunning || node.UID == "" {
		return target{}, false
	}
	return target{broker: id, uid: node.UID}, true
}

// isSame reports whether a broker or a volume is still the one that an operation was created for, as far as status says.
func (p *planner) isSame(t target) bool {
	if !p.inSpec(t) {
		return false
	}
	uid := p.uidOf(t)
	return uid == "" || uid == t.uid
}

// uidOf is the uid that a broker or a volume has now; empty if status does not say.
func (p *planner) uidOf(t target) string {
	uid := ""
	if node := p.status[t.broker]; node != nil && t.volume == "" {
		uid = node.UID
	} else if node != nil {
		for _, volume := range node.Volumes {
			if volume.Name == t.volume {
				uid = volume.UID
			}
		}
	}
	return uid
}

// startingBrokers returns the brokers in the spec that are not running yet but are expected shortly.
func (p *planner) startingBrokers() []target {
	var targets []target
	for _, id := range p.brokerIDs() {
		node := p.status[id]
		if node == nil {
			if p.isUnobserved() {
				targets = append(targets, target{broker: id})
			}
			continue
		}
		if left := p.startingSince(node).Add(startupGrace).Sub(p.Now); left > 0 {
			p.again(left)
			targets = append(targets, target{broker: id})
		}
	}
	return targets
}

// startingSince is zero for a broker that is not starting. broker-manager may see a broker running slightly before this component does.
func (p *planner) startingSince(node *v1beta1.NodeStatus) time.Time {
	switch node.Phase {
	case v1beta1.NodePending, v1beta1.NodeJoining, v1beta1.NodeRestarting:
		if healthy := meta.FindStatusCondition(node.Conditions, v1beta1.ConditionNodeHealthy); healthy != nil && healthy.Status == metav1.ConditionFalse {
			return healthy.LastTransitionTime.Time
		}
	case v1beta1.NodeRunning:
		return p.Away[node.ID]
	default:
	}
	return time.Time{}
}

// again asks for another plan after a while.
func (p *planner) again(after time.Duration) {
	if p.plan.Again == 0 || after < p.plan.Again {
		p.plan.Again = after
	}
}

func (p *planner) wait(code, format string, args ...any) {
	if wait := (Wait{code, fmt.Sprintf(format, args...)}); !slices.Contains(p.plan.Waits, wait) {
		p.plan.Waits = append(p.plan.Waits, wait)
	}
}

// isNearlyEmpty reports whether a broker holds less than a tenth of the other brokers' average. A new broker is not always empty,
// because topics may be created while it joins. With fewer replicas than brokers there is nothing to spread. A broker with its share
// of the internal topics is not new: a user moved its data away on purpose.
func (p *planner) isNearlyEmpty(id int32) bool {
	data, replicas := p.ofOthers(id)
	count := len(p.volumes) - 1
	return data+p.data[id] >= len(p.volumes) && isFew(p.data[id], data, count) && isFew(p.replicas[id], replicas, count)
}

// ofOthers counts what the other brokers of the spec hold.
func (p *planner) ofOthers(id int32) (data, replicas int) {
	for other := range p.volumes {
		if other != id {
			data += p.data[other]
			replicas += p.replicas[other]
		}
	}
	return data, replicas
}

// isFew reports whether a number is less than a tenth of the mean of count others.
func isFew(number, others, count int) bool { return 10*number*count < others }
