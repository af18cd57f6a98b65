package throttle

import (
	"math"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/cruisecontrol/internal/progress"
	"koperator.dev/koperator/internal/kafka"
)

// A backoff moves between fixed levels, because an operation has to record every rate that it sets. Level n is unit × growth^n.
const (
	unit, growth = 1 << 20, 1.25
	// halving is the number of levels that halve or double the rate.
	halving = 3
	// lowerAfter exceeds the 11 seconds over which Kafka enforces a throttle, and the time that a restarted broker usually lags.
	lowerAfter = 20 * time.Second
	raiseAfter = time.Minute
	// tolerateAfter is how long replicas lag at the lowest rate before the copies are ruled out as the cause.
	tolerateAfter = 5 * time.Minute
)

// Backoff finds the rate that a cluster can spare. While other replicas lag, it halves the copies' speed, down to an eighth. Afterwards it
// adds a quarter each minute, and lifts the limit at twice the original speed. The zero value sets no limit.
type Backoff struct {
	// level is the limit, and original the speed before it. Both are 0 without a limit.
	level, original int
	// tolerated counts the replicas that lag whatever the rate.
	tolerated int
	isLagging bool
	since     time.Time
}

// Rate returns the limit in bytes per second for each broker, or 0.
func (b Backoff) Rate() int64 {
	if b.level == 0 {
		return 0
	}
	return int64(unit * math.Pow(growth, float64(b.level)))
}

// Next returns the backoff after another observation.
func (b Backoff) Next(now time.Time, load Load) Backoff {
	b.tolerated = min(b.tolerated, load.Lagging)
	lowest := max(b.original-3*halving, 1)
	switch isLagging, elapsed := load.Lagging > b.tolerated, now.Sub(b.since); {
	case isLagging != b.isLagging:
		b.isLagging = isLagging
	case isLagging && elapsed >= lowerAfter && b.level == 0 && load.Speed >= 2*unit:
		b.original = int(math.Log(float64(load.Speed)/unit) / math.Log(growth))
		b.level = max(b.original-halving, 1)
	case isLagging && elapsed >= lowerAfter && b.level > lowest:
		b.level = max(min(b.level, b.original)-halving, lowest)
	case isLagging && elapsed >= tolerateAfter:
		b.tolerated = load.Lagging
	case !isLagging && elapsed >= raiseAfter && b.level > 0:
		if b.level++; b.level >= b.original+halving {
			b.level, b.original = 0, 0
		}
	default:
		return b
	}
	b.since = now
	return b
}

// Load is how a cluster copes with the copies.
type Load struct {
	// Lagging counts the replicas outside the ISR that are neither copies nor offline.
	Lagging int
	// Speed is how fast a broker copies, in bytes per second.
	Speed int64
}

// LoadOf divides the copies' total speed among their senders or their receivers, whichever are fewer.
func LoadOf(cluster *kafka.Cluster, logDirs map[int32][]kafka.LogDir, total int64) (load Load) {
	index, senders, receivers := progress.NewIndex(cluster), sets.New[int32](), sets.New[int32]()
	for i := range cluster.Partitions {
		p := &cluster.Partitions[i]
		for _, id := range p.Replicas {
			switch {
			case slices.Contains(p.ISR, id), slices.Contains(p.Offline, id), p.Leader < 0, !cluster.Serves(id):
			case index.IsCopying(p, id):
				senders.Insert(p.Leader)
				receivers.Insert(id)
			default:
				load.Lagging++
			}
		}
	}
	for id, dirs := range logDirs {
		if slices.ContainsFunc(dirs, func(dir kafka.LogDir) bool { return len(dir.Incoming) > 0 }) {
			senders.Insert(id)
			receivers.Insert(id)
		}
	}
	load.Speed = total / int64(max(min(len(senders), len(receivers)), 1))
	return load
}
