package lag

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

// Facts are what Kafka has said about the chosen groups and topics.
type Facts struct {
	Now    time.Time
	Groups map[string]*kafka.Group
	Topics map[string]*Topic
}

// Topic has its logs by partition.
type Topic struct {
	Logs map[int32]*Log
	// Retention is nil if it is unknown.
	Retention *Retention
}

// Log returns nil for a partition that is not chosen, or whose bounds are unknown.
func (f *Facts) Log(topic string, partition int32) *Log {
	if t := f.Topics[topic]; t != nil && t.Logs[partition] != nil && t.Logs[partition].HasBounds {
		return t.Logs[partition]
	}
	return nil
}

// Subject is what a series is about. Group and Topic can be empty, and Partition is Whole for none.
type Subject struct {
	Group, Topic string
	Partition    int32
}

// Whole stands for all partitions.
const Whole = -1

// Series is one value.
type Series struct {
	Metric Metric
	Subject
	Value float64
}

type subscription struct {
	group, topic string
	records      int64
}

// budget hands out series in blocks, so that no sum over a group's or a topic's partitions is partial.
type budget struct {
	left, omitted int
	emit          func(Series)
}

func (b *budget) add(block []Series) {
	if len(block) > b.left {
		b.omitted += len(block)
		return
	}
	b.left -= len(block)
	for _, s := range block {
		b.emit(s)
	}
}

// Export emits at most limit series, and counts the others. Alerts need the totals of each group most, so those come first. Each kind
// starts with the largest lag.
func (f *Facts) Export(limit int, emit func(Series)) (omitted int) {
	b, subscriptions := &budget{left: limit, emit: emit}, f.subscriptions()
	for _, s := range subscriptions {
		b.add(f.totals(s))
	}
	for _, name := range slices.Sorted(maps.Keys(f.Groups)) {
		if members := f.Groups[name].Members; members >= 0 {
			b.add([]Series{{Members, Subject{name, "", Whole}, float64(members)}})
		}
	}
	for _, s := range subscriptions {
		b.add(f.commits(s))
	}
	for _, name := range slices.Sorted(maps.Keys(f.Topics)) {
		b.add(f.partitions(name))
	}
	for _, s := range subscriptions {
		b.add(f.uncommitted(s))
	}
	return b.omitted
}

// ExportTotals emits only the series of each group and topic as a whole.
func (f *Facts) ExportTotals(emit func(Series)) {
	for _, s := range f.subscriptions() {
		for _, series := range f.totals(s) {
			emit(series)
		}
	}
}

// warnFrom is the share of the retention from which the alert KafkaUnreadRecordsExpire fires too.
const warnFrom = 0.75

// Warning names the group with the largest lag whose unread records are about to expire. It leaves out a group without members that has
// lost as much as it has left, because that one is abandoned, and Kafka keeps its offsets for a year.
func (f *Facts) Warning() string {
	for _, s := range f.subscriptions() {
		values := map[Metric]float64{}
		for _, series := range f.totals(s) {
			values[series.Metric] = series.Value
		}
		isAbandoned := f.Groups[s.group].Members == 0 && values[Expired] >= values[RecordsSum]
		if values[RetentionUsed] >= warnFrom && !isAbandoned {
			return fmt.Sprintf("group %q has not read records of topic %s that Kafka is about to delete: start or scale its consumers, raise the topic's retention, or delete the group", s.group, s.topic)
		}
	}
	return ""
}

func (f *Facts) subscriptions() (all []subscription) {
	for name, group := range f.Groups {
		for topic, commits := range group.Commits {
			if f.Topics[topic] == nil {
				continue
			}
			s := subscription{group: name, topic: topic}
			for _, c := range commits {
				if log := f.Log(topic, c.Partition); log != nil {
					s.records += c.Unread(log.Start, log.End)
				}
			}
			all = append(all, s)
		}
	}
	slices.SortFunc(all, func(a, b subscription) int {
		return cmp.Or(cmp.Compare(b.records, a.records), cmp.Compare(a.group, b.group), cmp.Compare(a.topic, b.topic))
	})
	return all
}

// totals leaves out what depends on an unknown partition, which would look like progress.
func (f *Facts) totals(s subscription) []Series {
	var committed, used, expired float64
	var oldest time.Duration
	subject, retention, isAgeKnown := Subject{s.group, s.topic, Whole}, f.Topics[s.topic].Retention, true
	for _, c := range f.Groups[s.group].Commits[s.topic] {
		log := f.Log(s.topic, c.Partition)
		if log == nil {
			return nil
		}
		expired += float64(log.Expired(c))
		age, isKnown := log.Age(c, f.Now)
		committed, oldest, isAgeKnown = committed+float64(c.Offset), max(oldest, age), isAgeKnown && isKnown
		if retention != nil {
			used = max(used, retention.Used(log, c, age))
		}
	}
	block := []Series{{RecordsSum, subject, float64(s.records)}, {CommittedSum, subject, committed}, {Expired, subject, expired}}
	if isAgeKnown {
		block = append(block, Series{Seconds, subject, oldest.Seconds()})
	}
	if isAgeKnown && retention != nil {
		block = append(block, Series{RetentionUsed, subject, used})
	}
	return block
}

func (f *Facts) commits(s subscription) (block []Series) {
	for _, c := range f.Groups[s.group].Commits[s.topic] {
		subject := Subject{s.group, s.topic, c.Partition}
		block = append(block, Series{Committed, subject, float64(c.Offset)})
		if log := f.Log(s.topic, c.Partition); log != nil {
			block = append(block, Series{Records, subject, float64(c.Unread(log.Start, log.End))})
		}
	}
	return block
}

// uncommitted marks the partitions without a commit with -1, as Kafka Exporter does.
func (f *Facts) uncommitted(s subscription) (block []Series) {
	commits, logs := f.Groups[s.group].Commits[s.topic], f.Topics[s.topic].Logs
	if len(commits) == len(logs) {
		return nil
	}
	logs = maps.Clone(logs)
	for _, c := range commits {
		delete(logs, c.Partition)
	}
	for partition := range logs {
		subject := Subject{s.group, s.topic, partition}
		block = append(block, Series{Committed, subject, -1}, Series{Records, subject, -1})
	}
	return block
}

func (f *Facts) partitions(topic string) []Series {
	logs := f.Topics[topic].Logs
	block := []Series{{TopicPartitions, Subject{"", topic, Whole}, float64(len(logs))}}
	for partition, l := range logs {
		subject := Subject{"", topic, partition}
		block = append(block,
			Series{Leader, subject, float64(l.Leader)},
			Series{LeaderIsPreferred, subject, oneIf(slices.Index(l.Replicas, l.Leader) == 0)},
			Series{Replicas, subject, float64(len(l.Replicas))},
			Series{InSyncReplicas, subject, float64(len(l.ISR))},
			Series{UnderReplicated, subject, oneIf(len(l.ISR) < len(l.Replicas))})
		if l.HasBounds {
			block = append(block, Series{StartOffset, subject, float64(l.Start)}, Series{EndOffset, subject, float64(l.End)})
		}
	}
	return block
}

func oneIf(isTrue bool) float64 {
	if isTrue {
		return 1
	}
	return 0
}
