package statuspage

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"golang.org/x/sync/singleflight"
	"k8s.io/apimachinery/pkg/util/cache"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/top"
)

const (
	// surveyAge is how long all visitors share the answers of Kafka.
	surveyAge     = 10 * time.Second
	surveyTimeout = 8 * time.Second
	maxSurveys    = 64
)

type surveys struct {
	recent, samplers *cache.LRUExpireCache
	running          singleflight.Group
}

// survey is what only Kafka can tell.
type survey struct {
	// Err is why some or all of it is missing.
	Err error
	// IsKnown tells whether Kafka has described its partitions.
	IsKnown    bool
	Partitions int
	Risks      Excerpt[risk]
	Disks      usage

	brokers map[int32]*load
	sample  top.Sample
	lags    Excerpt[kafka.Lag]
}

// load is what a broker has.
type load struct {
	Leaders, Replicas, OutOfSync int

	isFenced bool
	volumes  map[string]usage
}

// usage is how full a volume is; unknown without a Total.
type usage struct {
	Used, Total int64
	IsOffline   bool
}

// Percent is rounded down, so that 100 means full.
func (u usage) Percent() int64 { return u.Used * 100 / max(u.Total, 1) }

// Tone warns from 75 percent on.
func (u usage) Tone() tone {
	switch {
	case u.IsOffline || u.Percent() >= 90:
		return bad
	case u.Percent() >= 75:
		return warn
	}
	return good
}

func (p *Page) survey(ctx context.Context, kc *v1beta1.KafkaCluster) *survey {
	found, _, _ := p.surveys.running.Do(string(kc.UID), func() (any, error) {
		if recent, ok := p.surveys.recent.Get(kc.UID); ok {
			return recent, nil
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), surveyTimeout)
		defer cancel()
		s := p.askKafka(ctx, kc)
		p.surveys.recent.Add(kc.UID, s, surveyAge)
		return s, nil
	})
	return found.(*survey)
}

func (p *Page) askKafka(ctx context.Context, kc *v1beta1.KafkaCluster) *survey {
	admin, err := p.Kafka(ctx, kc)
	if err != nil {
		return &survey{Err: err}
	}
	described, err := admin.Describe(ctx)
	if err != nil {
		return &survey{Err: err}
	}
	s := surveyOf(described)
	sample, dirs, err := p.samplerOf(kc).Sample(ctx, kc, admin, &described)
	s.addVolumes(dirs)
	s.sample, s.Err = sample, err
	lags, err := admin.Lags(ctx)
	s.lags = excerpt(Lagging(lags))
	s.lags.Err = err
	return s
}

func surveyOf(c kafka.Cluster) *survey {
	s := &survey{IsKnown: true, Partitions: len(c.Partitions), brokers: map[int32]*load{}}
	for id, b := range c.Brokers {
		s.broker(id).isFenced = b.Fenced
	}
	adding := map[kafka.TopicPartition][]int32{}
	for _, r := range c.Reassignments {
		adding[r.TopicPartition] = r.Adding
	}
	var risks []risk
	for _, p := range c.Partitions {
		if missing := s.count(p, adding[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}]); missing > 0 {
			risks = append(risks, risk{p, dangerOf(p)})
		}
	}
	slices.SortStableFunc(risks, func(a, b risk) int { return cmp.Compare(a.rank, b.rank) })
	s.Risks = excerpt(risks)
	return s
}

func (s *survey) broker(id int32) *load {
	if s.brokers[id] == nil {
		s.brokers[id] = &load{volumes: map[string]usage{}}
	}
	return s.brokers[id]
}

// count adds a partition to the loads, and counts its out-of-sync replicas, except those that a reassignment is adding.
func (s *survey) count(p kafka.Partition, adding []int32) (missing int) {
	for _, id := range p.Replicas {
		b := s.broker(id)
		b.Replicas++
		if id == p.Leader {
			b.Leaders++
		}
		if !isInSync(p, id) && !slices.Contains(adding, id) {
			b.OutOfSync++
			missing++
		}
	}
	return missing
}

func (s *survey) addVolumes(byBroker map[int32][]kafka.LogDir) {
	for id, dirs := range byBroker {
		for _, dir := range dirs {
			u := usage{IsOffline: dir.Err != nil}
			if dir.TotalBytes > 0 {
				u.Used, u.Total = dir.TotalBytes-dir.UsableBytes, dir.TotalBytes
			}
			s.broker(id).volumes[cluster.VolumeOfLogDir(dir.Path)] = u
			s.Disks.Used += u.Used
			s.Disks.Total += u.Total
		}
	}
}

// risk is a partition that misses replicas.
type risk struct {
	kafka.Partition
	danger
}

// IsInSync tells whether a replica serves and has all records.
func (r risk) IsInSync(id int32) bool { return isInSync(r.Partition, id) }

// isInSync is false without a leader, when Kafka may still list the replica that went last.
func isInSync(p kafka.Partition, id int32) bool { return p.Leader >= 0 && slices.Contains(p.ISR, id) }

type danger struct {
	rank          int
	Tone          tone
	State, Effect string
}

func dangerOf(p kafka.Partition) danger {
	switch {
	case p.Leader < 0:
		return danger{0, bad, "Offline", "No reads and no writes"}
	case len(p.ISR) < p.MinISR:
		return danger{1, bad, "Under min ISR", "Writes with acks=all fail"}
	case len(p.ISR) == p.MinISR:
		return danger{2, warn, "At min ISR", "One more failure stops writes"}
	}
	return danger{3, warn, "Under-replicated", "Clients are not affected"}
}

// RiskOf names the state of a partition that misses replicas, except those that a reassignment is adding. A lower rank is worse.
func RiskOf(p kafka.Partition, adding []int32) (state string, rank int) {
	isMissing := func(id int32) bool { return !isInSync(p, id) && !slices.Contains(adding, id) }
	if !slices.ContainsFunc(p.Replicas, isMissing) {
		return "", math.MaxInt
	}
	d := dangerOf(p)
	return d.State, d.rank
}
