// Package outage tells brokers that are merely down from those that are gone: only time can tell.
package outage

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// Log remembers since when brokers have been away. If it gets lost, they count as away since they were seen so again.
type Log struct {
	outages map[int32]*outage
	// seen is when See was last called.
	seen time.Time
}

type outage struct {
	// first and last are when the broker went away.
	first, last time.Time
	// back is when the broker came back; zero while it is away.
	back time.Time
	// falls is how often it went away.
	falls int
}

const (
	// Steady is how long a broker has to run before it may fall again without being thought of as one that keeps crashing.
	Steady = 5 * time.Minute
	// crashes is how many falls make a broker one that keeps crashing. Such a broker is away all the time.
	crashes = 3
)

// See notes which brokers Kafka regards as alive.
func (l *Log) See(wanted []int32, cluster *kafka.Cluster, now time.Time) {
	known := l.outages
	if now.Sub(l.seen) > Steady { // a broker may have run steadily meanwhile, or the whole cluster may have been stopped
		known = nil
	}
	l.seen = now
	l.outages = make(map[int32]*outage, len(known))
	for _, id := range wanted {
		o := known[id]
		if o != nil && !o.back.IsZero() && now.Sub(o.back) >= Steady {
			o = nil // also if nobody has looked before it fell again
		}
		switch serves := cluster.Serves(id); {
		case serves && o == nil:
			continue
		case serves && o.back.IsZero():
			o.back = now
		case !serves && o == nil:
			o = &outage{first: now, last: now, falls: 1}
		case !serves && !o.back.IsZero():
			o.last, o.back = now, time.Time{}
			o.falls++
		}
		l.outages[id] = o
	}
}

// Away are the brokers that are away, and since when.
func (l *Log) Away() map[int32]time.Time {
	away := map[int32]time.Time{}
	for id, o := range l.outages {
		if o.falls >= crashes {
			away[id] = o.first
		} else if o.back.IsZero() {
			away[id] = o.last
		}
	}
	return away
}

const (
	// DefaultForVolume and DefaultForBroker are how long replicas may be offline before they are created again on other brokers. A
	// failed volume rarely comes back. A machine reboots in minutes, and a broker that has crashed first recovers its logs.
	DefaultForVolume = 5 * time.Minute
	DefaultForBroker = 30 * time.Minute
)

// IsRepaired tells whether replicas that stay offline are created again on other brokers without a person.
func IsRepaired(kc *v1beta1.KafkaCluster) bool {
	repair := automationOf(kc)
	return repair == nil || ptr.Deref(repair.Enabled, true)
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

// WhyStuck names a reassignment that cannot end during an outage, and what a person can do; empty if there is none. Cruise Control executes
// nothing beside a reassignment, not even the repair of that outage.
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
				return fmt.Sprintf("Kafka cannot finish reassigning %s-%d, which has no leader: repair its replicas on brokers %v, or delete the topic with all its data", p.Topic, p.Partition, p.Replicas)
			case !cluster.Serves(id), slices.Contains(p.Offline, id):
				return fmt.Sprintf("Kafka cannot finish reassigning %s-%d while its new replica on broker %d is offline: repair that broker, or use kafka-reassign-partitions.sh --cancel", p.Topic, p.Partition, id)
			}
		}
	}
	return ""
}
