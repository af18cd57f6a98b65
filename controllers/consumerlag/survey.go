package consumerlag

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/lag"
)

// survey reads what spec.consumerLag needs. It continues after errors, and keeps the first.
type survey struct {
	lag.Facts
	// previous has the logs of the last survey.
	previous lag.Facts
	admin    kafka.Admin
	brokers  []int32
	// partitions are the chosen ones, sorted by topic.
	partitions []kafka.Partition
	err        error
}

func (s *survey) note(err error) { s.err = cmp.Or(s.err, err) }

// read takes the commits after the starts of the logs and before their ends, so that no commit merely seems to be outside its log.
func (s *survey) read(ctx context.Context, chosen lag.Selection) {
	cluster, err := s.admin.Describe(ctx)
	if s.note(err); err != nil {
		return
	}
	s.addMetadata(cluster, chosen)
	starts, err := s.admin.OffsetsAt(ctx, s.partitions, kafka.LogStart)
	s.note(err)
	s.Groups, err = s.admin.Groups(ctx, chosen.HasGroup)
	s.note(err)
	s.readBounds(ctx, starts)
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

func (s *survey) readBounds(ctx context.Context, starts map[kafka.TopicPartition]kafka.Mark) {
	ends, err := s.admin.OffsetsAt(ctx, s.partitions, kafka.LogEnd)
	s.note(err)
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
	var pending []*lag.Log
	for _, p := range s.partitions {
		log := s.Log(p.Topic, p.Partition)
		if _, isUnread := oldest[log]; isUnread {
			pending = append(pending, log)
		}
	}
	for _, at := range s.ProbeTimes() {
		silent := s.probeAt(ctx, at.After, s.reuseProbes(at, pending))
		pending = slices.DeleteFunc(pending, func(log *lag.Log) bool { return silent[log] || log.Reaches(oldest[log]) })
	}
}

// reuseProbes takes what it can from the last survey, and returns the partitions that Kafka must be asked about.
func (s *survey) reuseProbes(at lag.ProbeTime, logs []*lag.Log) (unknown []kafka.Partition) {
	for _, log := range logs {
		if !at.IsFor(s.Topics[log.Topic]) {
			continue
		}
		if mark, isKnown := log.Recall(s.previous.Log(log.Topic, log.Partition.Partition), at.After); isKnown {
			log.AddProbe(at.After, mark)
		} else {
			unknown = append(unknown, log.Partition)
		}
	}
	return unknown
}

// probeAt returns the logs whose leaders have not answered.
func (s *survey) probeAt(ctx context.Context, after time.Time, partitions []kafka.Partition) map[*lag.Log]bool {
	if len(partitions) == 0 {
		return nil
	}
	marks, err := s.admin.OffsetsAt(ctx, partitions, after.UnixMilli())
	s.note(err)
	silent := map[*lag.Log]bool{}
	for _, p := range partitions {
		log := s.Log(p.Topic, p.Partition)
		if mark, hasAnswered := marks[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}]; hasAnswered {
			log.AddProbe(after, mark)
		} else {
			silent[log] = true
		}
	}
	if len(silent) > 0 {
		s.note(errors.New("some partitions have not answered for the age of their records"))
	}
	return silent
}
