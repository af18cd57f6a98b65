// Package outage tells temporary broker outages from failures. It times each outage, and counts repeated unplanned ones as one crash loop.
package outage

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// Log records when each broker's outage began. If it is lost, outages count from when they are next seen.
type Log struct {
	outages map[int32]*outage
	// seen is when See was last called.
	seen time.Time
	// pending are the nodes whose status announces a restart.
	pending map[int32]bool
	// restarted is when the status last showed a planned restart of each node.
	restarted map[int32]time.Time
	// stops are the requests to take nodes out of service.
	stops map[int32]*v1beta1.StopRequest
}

type outage struct {
	// down is when the broker went down; zero while it serves.
	down time.Time
	// planned is true if it is down for a planned restart.
	planned bool
	// crashes counts the unplanned outages in a row that it has returned from. first is when they began, and back when the last one ended.
	crashes     int
	first, back time.Time
	// follows is true while it is down but follows the metadata quorum. failedRecoveries counts how often that has ended without its return.
	follows          bool
	failedRecoveries int
}

const (
	// Steady is how long a broker must run after a crash until that crash is forgotten.
	Steady = 5 * time.Minute
	// crashLoop is how many crashes in a row make a crash loop. A crash-looping broker is away even while it serves.
	crashLoop = 3
	// statusSkew is how far apart the status and Kafka may report the same restart. A broker that has been down for longer when its
	// Pod is deleted went down on its own.
	statusSkew = time.Minute
)

// NoteRestarts records the planned restarts that the status of a cluster shows: rolling restarts, node drains and deleted Pods.
// A crashed container restarts inside its Pod, so its node never has the phase Restarting.
func (l *Log) NoteRestarts(nodes []v1beta1.NodeStatus, now time.Time) {
	maps.DeleteFunc(l.restarted, func(_ int32, at time.Time) bool { return now.Sub(at) > statusSkew })
	pending := map[int32]bool{}
	for i := range nodes {
		node := &nodes[i]
		if node.RestartReason != "" {
			pending[node.ID] = true
		}
		// The phase can last only seconds and be missed. The end of an announced restart cannot.
		if node.Phase == v1beta1.NodeRestarting || l.pending[node.ID] && !pending[node.ID] {
			l.noteRestart(node.ID, now)
		}
	}
	l.pending = pending
}

func (l *Log) noteRestart(id int32, now time.Time) {
	if o := l.outages[id]; o != nil && !o.down.IsZero() {
		o.planned = o.planned || now.Sub(o.down) <= statusSkew
		return
	}
	if l.restarted == nil {
		l.restarted = map[int32]time.Time{}
	}
	l.restarted[id] = now
}

// NoteStops records which brokers are to be out of service. Their outage is planned, and counts only from their start.
func (l *Log) NoteStops(kc *v1beta1.KafkaCluster) { l.stops = cluster.StopsByNode(kc) }

// See notes which brokers Kafka regards as alive.
func (l *Log) See(wanted []int32, cluster *kafka.Cluster, now time.Time) {
	known := l.outages
	if now.Sub(l.seen) > Steady { // a broker may have run steadily meanwhile, or the whole cluster may have been stopped
		known = nil
	}
	l.seen = now
	l.outages = make(map[int32]*outage, len(known))
	for _, id := range wanted {
		o, serves := known[id], cluster.Serves(id)
		if o != nil && o.down.IsZero() && now.Sub(o.back) >= Steady {
			o = nil
		}
		switch {
		case serves && o == nil:
			continue
		case !serves && l.stops[id] != nil:
			o = &outage{down: now, planned: true}
		case serves && !o.down.IsZero():
			o.end(now)
		case !serves && (o == nil || o.down.IsZero()):
			o = cmp.Or(o, &outage{})
			o.down, o.planned = now, now.Sub(l.restarted[id]) <= statusSkew
			delete(l.restarted, id) // one restart explains one outage
		}
		l.outages[id] = o
	}
}

// end notes that the broker serves again.
func (o *outage) end(now time.Time) {
	if !o.planned {
		o.crashes, o.first, o.back = o.crashes+1, cmp.Or(o.first, o.down), now
	}
	o.down, o.planned, o.follows = time.Time{}, false, false
}

// Away are the brokers that are down or crash-looping, and since when.
func (l *Log) Away() map[int32]time.Time {
	away := map[int32]time.Time{}
	for id, o := range l.outages {
		isDown, crashes := !o.down.IsZero(), o.crashes
		if isDown && !o.planned {
			crashes++
		}
		if crashes >= crashLoop {
			away[id] = o.first
		} else if isDown {
			away[id] = o.down
		}
	}
	return away
}

const (
	// DefaultForVolume and DefaultForBroker are how long replicas may be offline before they are recreated on other brokers. A failed
	// volume rarely returns, but a worker node takes minutes to reboot, and a crashed broker must first recover its logs.
	DefaultForVolume = 5 * time.Minute
	DefaultForBroker = 30 * time.Minute
)

// IsRepaired reports whether self-healing recreates offline replicas on other brokers.
func IsRepaired(kc *v1beta1.KafkaCluster) bool {
	repair := automationOf(kc)
	isOn := repair == nil || ptr.Deref(repair.Enabled, true)
	return isOn && ptr.Deref(cluster.Automation(kc).Enabled, true)
}

func automationOf(kc *v1beta1.KafkaCluster) *v1beta1.FixOfflineReplicasAutomation {
	return cluster.Automation(kc).FixOfflineReplicas
}

// Limit is how long replicas may be offline according to the spec, or else by default.
func Limit(kc *v1beta1.KafkaCluster, byDefault time.Duration) time.Duration {
	if repair := automationOf(kc); repair != nil && repair.After != nil {
		return repair.After.Duration
	}
	return byDefault
}

// WhyStuck names a reassignment that cannot finish during an outage, and what the user can do; empty if there is none. Cruise Control
// executes nothing during a reassignment, not even FixOfflineReplicas.
func WhyStuck(cluster *kafka.Cluster) string {
	adding := map[kafka.TopicPartition][]int32{}
	for i := range cluster.Reassignments {
		adding[cluster.Reassignments[i].TopicPartition] = cluster.Reassignments[i].Adding
	}
	for i := range cluster.Partitions {
		p := &cluster.Partitions[i]
		for _, id := range adding[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}] {
			switch {
			case p.Leader < 0:
				return fmt.Sprintf("Kafka cannot finish reassigning %s-%d, which has no leader: recover its replicas on brokers %v, or delete the topic with all its data", p.Topic, p.Partition, p.Replicas)
			case !cluster.Serves(id), slices.Contains(p.Offline, id):
				return fmt.Sprintf("Kafka cannot finish reassigning %s-%d while its new replica on broker %d is offline: recover that broker, or use kafka-reassign-partitions.sh --cancel", p.Topic, p.Partition, id)
			}
		}
	}
	return ""
}
