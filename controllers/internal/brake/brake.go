// Package brake plans the disk brake: the quotas that throttle producers while a volume is nearly full. It is pure.
//
// A quota applies to each user on each leader, so it says little about how fast a volume fills. It starts at half the write rate, and is
// halved while producers, or a single user, would fill a volume within an hour. A sudden cut
// would stall clients for minutes: Kafka mutes a client until its 11-second average fits the quota, even if that is lifted.
//
// The heaviest writers are throttled first, and everybody's quota falls only if that is not enough. Storage budgets take the same steps.
// If quotas do not help, the last step stops the heaviest topics (stops.go).
//
// Only what producers write counts as growth. No quota slows a replica that catches up or moves, or the other files of a shared disk.
package brake

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/usage"
)

const (
	// Step is the minimum interval between decisions. It is longer than Kafka's quota window.
	Step = 15 * time.Second
	// NearlyFullPercent is the usage from which a volume is reported, with or without a brake.
	NearlyFullPercent = 90
	// horizon is how long it should take to fill what is left of a volume.
	horizon = time.Hour
	// slack is how many percentage points a volume has to be below the limit before the brake is released.
	slack = 2
	// knownFor is how long an unreachable broker's last volume sample stays valid, so that a restart does not release the
	// brake and a dead broker does not hold it indefinitely.
	knownFor = 10 * time.Minute
	// A volume is running out from this usage, or if it fills within this time. Samples can be a minute apart.
	runningOutPercent = 98
	runningOutWithin  = 2 * time.Minute
)

// Gauge tracks a cluster's volume usage. The zero value has no samples.
type Gauge struct {
	volumes []Volume // sorted by name
	// inflows are the busiest broker's growth in bytes per second, in the last two samples. Retention can mask a single sample.
	inflows [2]int64
	looks   int
	// first and last bound the current unbroken series of samples.
	first, last time.Time
	// unseen are the brokers that have not responded since the first sample, for up to knownFor. Their volumes may be full.
	unseen []int32
	// lowered is the sample at which the quota of heavy writers was last lowered.
	lowered int
}

// See records a sample: the volumes of the brokers that responded, and the IDs of those that did not.
func (g *Gauge) See(volumes []Volume, silent []int32, now time.Time) {
	if g.looks == 0 || now.Sub(g.last).Abs() > knownFor {
		*g = Gauge{first: now, unseen: slices.Clone(silent)}
	}
	g.last = now
	g.unseen = slices.DeleteFunc(g.unseen, func(id int32) bool { return !slices.Contains(silent, id) || now.Sub(g.first).Abs() > knownFor })
	gains, most := map[int32]int64{}, int64(0)
	for _, v := range volumes {
		v.seen = now
		at, isKnown := slices.BinarySearchFunc(g.volumes, v, byName)
		if !isKnown {
			g.volumes = slices.Insert(g.volumes, at, v)
		}
		before := g.volumes[at]
		v.intake = usage.PerSecond(v.Logs-before.Logs, max(now.Sub(before.seen), closestLook))
		v.growth = [2]int64{min(v.Writes, v.intake), before.growth[0]}
		gains[v.Broker] += v.growth[0]
		most = max(most, gains[v.Broker])
		g.volumes[at] = v
	}
	g.volumes = slices.DeleteFunc(g.volumes, func(v Volume) bool { return now.Sub(v.seen).Abs() > knownFor })
	g.inflows = [2]int64{most, g.inflows[0]}
	g.looks++
}

// ForgetRemoved drops the volumes that have left the cluster. Their last sample would hold the brake, like that of a broker that is down.
func (g *Gauge) ForgetRemoved(c *inventory.Cluster) {
	nodes := make(map[int32]*inventory.Node, len(c.Nodes))
	for _, n := range c.Nodes {
		nodes[n.ID] = n
	}
	g.volumes = slices.DeleteFunc(g.volumes, func(v Volume) bool { return nodes[v.Broker] == nil || nodes[v.Broker].Volume(v.Name) == nil })
}

// NearlyFull returns the volumes that were nearly full in the latest sample, the fullest first.
func (g *Gauge) NearlyFull() (found []Volume) {
	for _, v := range g.volumes {
		if v.seen.Equal(g.last) && v.percent() >= NearlyFullPercent {
			found = append(found, v)
		}
	}
	slices.SortStableFunc(found, func(a, b Volume) int { return cmp.Compare(b.percent(), a.percent()) })
	return found
}

// RunningOut returns the names of a broker's volumes that were about to fill when they were last measured.
func (g *Gauge) RunningOut(broker int32) (names []string) {
	for _, v := range g.volumes {
		if v.Broker == broker && v.isRunningOut() {
			names = append(names, v.Name)
		}
	}
	return names
}

// Next returns the brake's next state, or nil to release it. rate is the current quota, or 0 if the brake is released.
func (g *Gauge) Next(spec *v1beta1.DiskBrake, rate int64, writers Writers) *v1beta1.DiskBrakeStatus {
	if spec == nil {
		return nil
	}
	full := slices.DeleteFunc(slices.Clone(g.volumes), func(v Volume) bool { return !g.needsBrake(v, spec.UsedPercent, rate) })
	least := spec.MinProducerByteRate.Value()
	if len(full) == 0 {
		if rate == 0 || len(g.unseen) == 0 {
			return nil
		}
		held := &v1beta1.DiskBrakeStatus{ProducerByteRate: max(rate, least), Message: fmt.Sprintf(
			"producers stay throttled for up to %.0f minutes, because broker %d is not reporting its disk usage", knownFor.Minutes(), g.unseen[0])}
		return held.WithWriters(writers.Throttled)
	}
	v := slices.MinFunc(full, func(a, b Volume) int { return cmp.Compare(a.Free, b.Free) })
	ceiling := max(roundUp(v.budget()), least)
	heavy, isEnough := g.throttleHeaviest(full, writers, least, ceiling)
	sparesOthers := isEnough && len(heavy) > 0 && !slices.ContainsFunc(full, Volume.isRunningOut)
	if next := g.step(full, ceiling, rate); next > rate || !sparesOthers {
		rate = next
	}
	if rate == 0 {
		return nil
	}
	effect := "so producers are throttled"
	if rate < least && v.fillsSoon() {
		effect = "although producers are throttled"
	}
	rate = max(rate, least)
	if len(heavy) > 0 && heavy[0].ProducerByteRate < rate {
		effect = fmt.Sprintf("so %s, and other producers", describe(heavy))
	}
	return throttled(v.String()+v.timeLeft()+", "+effect, rate, v.HowToMakeRoom()+", or move or delete data").WithWriters(heavy)
}

// WithStops puts the stopped topics first in a brake's status. It takes the status of a brake that has yet to choose a quota too.
func (g *Gauge) WithStops(status *v1beta1.DiskBrakeStatus, topics []string, least int64) *v1beta1.DiskBrakeStatus {
	if len(topics) == 0 || len(g.volumes) == 0 {
		return status
	}
	v := slices.MaxFunc(g.volumes, func(a, b Volume) int { return cmp.Compare(a.percent(), b.percent()) })
	result := ptr.Deref(status, v1beta1.DiskBrakeStatus{ProducerByteRate: max(roundUp(slices.Max(g.inflows[:])/2), least)})
	result.StoppedTopics = strings.Join(topics[:min(len(topics), mostStopped)], ",")
	result.Message = reconcile.Shorten(fmt.Sprintf("%s, so Kafka refuses writes to %s, and producers are throttled: %s, or move or delete data", v, reconcile.List(topics, 3), v.HowToMakeRoom()), reconcile.MaxMessage)
	return &result
}

// IsNear reports whether a volume is close enough to the brake's limit to be sampled at each step.
func (g *Gauge) IsNear(spec *v1beta1.DiskBrake) bool {
	return spec != nil && slices.ContainsFunc(g.volumes, func(v Volume) bool {
		soon := v
		soon.Free -= v.Writes * int64(2*FarthestLook.Seconds())
		isIdleDirectory := v.isShared() && v.Writes == 0
		return soon.diskPercent() >= spec.UsedPercent-slack && !isIdleDirectory
	})
}

// needsBrake reports whether a volume engages the brake, or holds it. A shared disk can be nearly full of other files for years, so it
// counts only while producers fill it.
func (g *Gauge) needsBrake(v Volume, limit int32, rate int64) bool {
	if rate == 0 {
		counts := !v.isShared() || v.fillsSoon()
		return counts && v.diskPercent() >= limit
	}
	if v.diskPercent() < limit-slack {
		return false
	}
	quotaHidesDemand := 2*rate < v.budget()
	return !v.isShared() || !g.knowsGrowth() || v.isNearBudget() || quotaHidesDemand
}

// knowsGrowth is false while it is not known yet how fast producers are, or when the last step was.
func (g *Gauge) knowsGrowth() bool { return g.looks > len(g.inflows) }

// ForReserves returns the strictest brake that a released reserve needs, or nil. There is no time for steps.
func ForReserves(c *inventory.Cluster) (strictest *v1beta1.DiskBrakeStatus) {
	for _, n := range c.Nodes {
		for _, v := range n.Claimed {
			if n.Broker && v.Reserve().Released && !n.HasSpentReserve(v) { // nothing writes to a spent one
				rate := min(max(roundUp(Volume{Free: v.Reserve().Bytes}.budget()), 16<<10), 512<<10)
				cause := fmt.Sprintf("volume %s of broker %d is using its reserve, so producers are throttled", v.Name, n.ID)
				fix := "shorten retention, or delete a topic"
				if n.IsOnSharedDisk(v) {
					fix = n.HowToMakeRoom(v) + ", " + fix
				}
				strictest = Stricter(strictest, throttled(cause, rate, fix))
			}
		}
	}
	return strictest
}

// EndsRelease reports whether a volume with a released reserve has room again.
func EndsRelease(v *inventory.Volume, measured Volume) bool {
	return v != nil && v.PVC != nil && v.Reserve().Released && measured.percent() < NearlyFullPercent-slack
}

// Stricter returns the brake with the lower rate, or a if they are equal. Nil is no brake.
func Stricter(a, b *v1beta1.DiskBrakeStatus) *v1beta1.DiskBrakeStatus {
	if a == nil || b != nil && b.Rate() < a.Rate() {
		return b
	}
	return a
}

func throttled(cause string, rate int64, fix string) *v1beta1.DiskBrakeStatus {
	return &v1beta1.DiskBrakeStatus{ProducerByteRate: rate, Message: fmt.Sprintf("%s to %s bytes per second: %s", cause, resource.NewQuantity(rate, resource.BinarySI), fix)}
}

// step returns the next rate. The ceiling is what a single user could be allowed.
func (g *Gauge) step(full []Volume, ceiling, rate int64) int64 {
	switch {
	case !g.knowsGrowth():
		return rate
	case rate == 0:
		return max(ceiling, roundUp(slices.Max(g.inflows[:])/2))
	case slices.ContainsFunc(full, func(v Volume) bool { return v.seen.Equal(g.last) && v.fillsSoon() }):
		return rate / 2
	case rate > ceiling:
		return max(ceiling, rate/2)
	case ceiling <= 2*rate: // free space may swing around the border between two steps
		return rate
	case slices.ContainsFunc(full, Volume.isNearBudget):
		return rate
	}
	return 2 * rate
}

// roundUp rounds to a power of two, so that quotas do not change with every byte.
func roundUp(rate int64) int64 { return 1 << bits.Len64(uint64(max(rate, 1)-1)) }
