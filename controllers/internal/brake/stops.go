package brake

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/compare"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/tenancy"
)

// A quota is no ceiling: it applies to each user, and each new connection gets one request through. So the brake's last step denies
// writes to the topics that grow fastest. Kafka has no retriable error for that, because it caps min.insync.replicas at the replicas.

const (
	// A volume above the brake's limit must last this long, and from lastPercent on it must last longer.
	mustLast, mustLastAtEnd = time.Minute, 10 * time.Minute
	lastPercent             = 95
	// mostStopped is how many topics fit into status.diskBrake.stoppedTopics.
	mostStopped = 16
	// floodRate is the write rate for which an idle volume is watched, in bytes per second.
	floodRate = 100 << 20
	// A volume is looked at within these intervals.
	closestLook, FarthestLook = 3 * time.Second, time.Minute
)

// Stops returns the topics that Kafka must refuse writes to, sorted. One stays stopped until all its brokers have room again.
func (g *Gauge) Stops(spec *v1beta1.DiskBrake, stopped []string, w Writers) []string {
	if spec == nil {
		return nil
	}
	crowded, next := sets.New(g.unseen...), sets.New[string]()
	for _, v := range g.volumes {
		if v.percent() >= spec.UsedPercent-slack {
			crowded.Insert(v.Broker)
		}
	}
	for i := range w.Partitions {
		if p := &w.Partitions[i]; slices.Contains(stopped, p.Topic) && crowded.HasAny(p.Replicas...) {
			next.Insert(p.Topic)
		}
	}
	for _, v := range g.volumes {
		if v.seen.Equal(g.last) && v.percent() >= spec.UsedPercent {
			next.Insert(w.tooHeavyFor(v, next)...)
		}
	}
	return sets.List(next)
}

// tooHeavyFor chooses as few topics as make a volume last. It spares Kafka's own, without which consumers could not commit.
func (w Writers) tooHeavyFor(v Volume, stopped sets.Set[string]) (chosen []string) {
	rates, total := map[string]int64{}, int64(0)
	for name, rate := range w.partitionsOn(v) {
		if !stopped.Has(name.Topic) && !strings.HasPrefix(name.Topic, "__") {
			rates[name.Topic] += rate
			total += rate
		}
	}
	heaviestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(rates[b], rates[a]), cmp.Compare(a, b)) }
	for _, topic := range slices.SortedFunc(maps.Keys(rates), heaviestFirst) {
		if v.bears(total) {
			break
		}
		chosen, total = append(chosen, topic), total-rates[topic]
	}
	return chosen
}

func (w Writers) partitionsOn(v Volume) map[kafka.TopicPartition]int64 {
	rates := map[kafka.TopicPartition]int64{}
	for _, dir := range w.Dirs[v.Broker] {
		if cluster.VolumeOfLogDir(dir.Path) != v.Name {
			continue
		}
		for _, name := range dir.Partitions {
			if rate := w.Writes[name]; rate > 0 {
				rates[name] = rate
			}
		}
	}
	return rates
}

// bears reports whether a volume lasts long enough at a write rate.
func (v Volume) bears(rate int64) bool {
	lifetime := mustLast
	if v.percent() >= lastPercent {
		lifetime = mustLastAtEnd
	}
	return rate*int64(lifetime.Seconds()) <= v.Free
}

// Patience is how long the volumes can go unwatched. One with little room can fill between two steps.
func (g *Gauge) Patience() time.Duration {
	shortest := FarthestLook
	for _, v := range g.volumes {
		if v.seen.Equal(g.last) {
			shortest = min(shortest, v.patience())
		}
	}
	return shortest
}

func (v Volume) patience() time.Duration {
	return min(max(time.Duration(v.Free/max(4*v.Writes, floodRate))*time.Second, closestLook), FarthestLook)
}

// Endangered returns the brokers with a volume that needs a look before the next step.
func (g *Gauge) Endangered() []int32 {
	brokers := sets.New[int32]()
	for _, v := range g.volumes {
		if v.seen.Equal(g.last) && v.patience() < FarthestLook {
			brokers.Insert(v.Broker)
		}
	}
	return sets.List(brokers)
}

// NeedsDecision compares a look at a volume with its last sample. It reports whether the next sample must be taken at once, because the
// volume fills too fast to wait for it.
func (g *Gauge) NeedsDecision(v Volume, now time.Time) bool {
	at, isKnown := slices.BinarySearchFunc(g.volumes, v, byName)
	if !isKnown {
		return false
	}
	before := g.volumes[at]
	gained := v.Logs - before.Logs
	rate := int64(float64(gained) / max(now.Sub(before.seen).Seconds(), 1))
	return gained > 0 && !v.bears(rate)
}

// Each stop is two ACLs: one that denies everyone, and the same for desired.BrakeUser, which marks the first as the brake's.
func stopACLs(topics tenancy.Pattern) (mark, denial kafka.ACL) {
	mark = kafka.ACL{
		User: desired.BrakeUser, Resource: kmsg.ACLResourceTypeTopic, Name: topics.Name, Prefixed: topics.Prefixed,
		Operation: kmsg.ACLOperationWrite, Host: kafka.AnyHost, Denies: true,
	}
	denial = mark
	denial.User = Everyone
	return mark, denial
}

// Everyone is the user in an ACL that matches all principals.
const Everyone = "*"

// StoppedIn returns what the brake has stopped, according to its marks.
func StoppedIn(users map[string]kafka.User) (stopped []tenancy.Pattern) {
	for _, mark := range users[desired.BrakeUser].ACLs {
		stopped = append(stopped, tenancy.Pattern{Name: mark.Name, Prefixed: mark.Prefixed})
	}
	return stopped
}

// ACLChanges are the requests that bring the stops in Kafka to the wanted ones. In this order, no denial is ever without its mark.
type ACLChanges struct{ Mark, Deny, Allow, Unmark []kafka.ACL }

// StopChanges leaves alone a denial that somebody else has created.
func StopChanges(users map[string]kafka.User, wanted []tenancy.Pattern) (c ACLChanges) {
	stopped := StoppedIn(users)
	for _, topics := range wanted {
		mark, denial := stopACLs(topics)
		if slices.Contains(users[Everyone].ACLs, denial) {
			continue
		}
		c.Deny = append(c.Deny, denial)
		if !slices.Contains(stopped, topics) {
			c.Mark = append(c.Mark, mark)
		}
	}
	for _, topics := range compare.Without(stopped, wanted) {
		mark, denial := stopACLs(topics)
		c.Allow, c.Unmark = append(c.Allow, denial), append(c.Unmark, mark)
	}
	return c
}
