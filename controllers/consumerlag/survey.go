package consumerlag

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"koperator.dev/koperator/controllers/internal/lag"
	"koperator.dev/koperator/internal/kafka"
)

// survey reads what spec.consumerLag needs. It continues after errors, and keeps the first.
type survey struct {
	lag.Facts
	admin   kafka.Admin
	brokers []int32
	// partitions are the chosen ones, sorted by topic.
	partitions []kafka.Partition
	err        error
}

func (s *survey) note(err error) { s.err = cmp.Or(s.err, err) }

// read takes the commits before the ends of the logs, so that no commit is beyond its log.
func (s *survey) read(ctx context.Context, chosen lag.Selection) {
	cluster, err := s.admin.Describe(ctx)
	if s.note(err); err != nil {
		return
	}
	s.addMetadata(cluster, chosen)
	s.Groups, err = s.admin.Groups(ctx, chosen.HasGroup)
	s.note(err)
	s.readBounds(ctx)
	oldest := s.oldestUnread()
	s.readRetention(ctx)
	s.readSizes(ctx, oldest)
	s.probe(ctx, oldest)
}

func (s *survey) addMetadata(cluster kafka.Cluster, chosen lag.Selection) {
	for id, broker := range cluster.Brokers {
		if !broker.Fenced {
			s.brokers = append(s.brokers, id)
		}
	}
	s.Topics = map[string]*lag.Topic{}
	for _, p := range cluster.Partitions {
		if s.Topics[p.Topic] == nil && chosen.HasTopic(p.Topic) {
			s.Topics[p.Topic] = &lag.Topic{Logs: map[int32]*lag.Log{}}
		}
		if topic := s.Topics[p.Topic]; topic != nil {
			topic.Logs[p.Partition] = &lag.Log{Partition: p}
			s.partitions = append(s.partitions, p)
		}
	}
}

func (s *survey) readBounds(ctx context.Context) {
	starts, startErr := s.admin.OffsetsAt(ctx, s.partitions, kafka.LogStart)
	ends, endErr := s.admin.OffsetsAt(ctx, s.partitions, kafka.LogEnd)
	s.note(cmp.Or(startErr, endErr))
	for tp, end := range ends {
		start, hasStart := starts[tp]
		log := s.Topics[tp.Topic].Logs[tp.Partition]
		log.HasBounds, log.Start, log.End = hasStart, start.Offset, end.Offset
	}
}

// oldestUnread returns the lowest commit of each log that a group has yet to finish.
func (s *survey) oldestUnread() map[*lag.Log]int64 {
	oldest := map[*lag.Log]int64{}
	for _, group := range s.Groups {
		for topic, commits := range group.Commits {
			for _, c := range commits {
				log := s.Log(topic, c.Partition)
				if log == nil || c.Unread(log.Start, log.End) == 0 {
					continue
				}
				if _, isKnown := oldest[log]; !isKnown {
					oldest[log] = math.MaxInt64
				}
				oldest[log] = min(oldest[log], c.Offset)
			}
		}
	}
	return oldest
}

func (s *survey) readRetention(ctx context.Context) {
	configs, err := s.admin.EffectiveConfigs(ctx, slices.Collect(maps.Keys(s.Topics)), lag.RetentionKeys...)
	s.note(err)
	if len(configs) < len(s.Topics) {
		s.note(errors.New("the retention of some topics cannot be read"))
	}
	for topic, config := range configs {
		s.Topics[topic].Retention = new(lag.RetentionOf(config))
	}
}

// readSizes asks only the leaders of unread logs with a size limit.
func (s *survey) readSizes(ctx context.Context, unread map[*lag.Log]int64) {
	leaders := map[int32]bool{}
	for log := range unread {
		if retention := s.Topics[log.Topic].Retention; retention != nil && retention.Bytes > 0 {
			leaders[log.Leader] = true
		}
	}
	if len(leaders) == 0 {
		return
	}
	byBroker, err := s.admin.LogDirs(ctx, slices.Sorted(maps.Keys(leaders)))
	s.note(err)
	for broker, dirs := range byBroker {
		for _, dir := range dirs {
			for i, tp := range dir.Partitions {
				if log := s.Log(tp.Topic, tp.Partition); log != nil && log.Leader == broker {
					log.Bytes = dir.Sizes[i]
				}
			}
		}
	}
}

// probe asks for offsets ever further back in time, until it has passed each log's oldest unread record.
func (s *survey) probe(ctx context.Context, oldest map[*lag.Log]int64) {
	pending := slices.DeleteFunc(slices.Clone(s.partitions), func(p kafka.Partition) bool {
		_, isUnread := oldest[s.Log(p.Topic, p.Partition)]
		return !isUnread
	})
	for _, age := range lag.ProbeAges() {
		if len(pending) == 0 {
			return
		}
		pending = s.probeAt(ctx, s.Now.Add(-age), pending, oldest)
	}
}

// probeAt returns the partitions that need an earlier probe.
func (s *survey) probeAt(ctx context.Context, after time.Time, pending []kafka.Partition, oldest map[*lag.Log]int64) []kafka.Partition {
	marks, err := s.admin.OffsetsAt(ctx, pending, after.UnixMilli())
	s.note(err)
	if len(marks) < len(pending) {
		s.note(errors.New("some partitions have not answered for the age of their records"))
	}
	return slices.DeleteFunc(pending, func(p kafka.Partition) bool {
		mark, hasAnswered := marks[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}]
		if !hasAnswered {
			return true
		}
		log := s.Log(p.Topic, p.Partition)
		log.AddProbe(after, mark)
		return log.Reaches(oldest[log])
	})
}
