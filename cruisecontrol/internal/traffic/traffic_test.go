package traffic

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/kafka"
)

const recordSize = 1000

// partition has two consumer groups that keep up.
type partition struct {
	kafka.Offsets
	size   int64
	leader int32
	minute int
	meter  Meter
}

// run writes records at a rate for a minute, applies an event, and takes a sample.
func (p *partition) run(perSecond int64, event func(*partition)) Rate {
	p.minute++
	p.End, p.Committed, p.Groups, p.size = p.End+60*perSecond, p.Committed+120*perSecond, 2, p.size+60*perSecond*recordSize
	if event != nil {
		event(p)
	}
	tp := kafka.TopicPartition{Topic: "orders"}
	dirs := func(size int64) []kafka.LogDir {
		return []kafka.LogDir{{Partitions: []kafka.TopicPartition{tp}, Sizes: []int64{size}}}
	}
	return p.meter.Add(Sample{
		At: time.Unix(int64(60*p.minute), 0), Partitions: []kafka.Partition{{Topic: tp.Topic, Leader: p.leader}},
		LogDirs: map[int32][]kafka.LogDir{p.leader: dirs(p.size), 99: dirs(10 * p.size)}, Offsets: map[kafka.TopicPartition]kafka.Offsets{tp: p.Offsets},
	}).Of[tp]
}

func isNear(got, want int64) bool { return math.Abs(float64(got-want)) <= 0.02*float64(want) }

func TestRates(t *testing.T) {
	everyThird := func(event func(*partition)) func(*partition) {
		return func(p *partition) {
			if p.minute%3 == 0 {
				event(p)
			}
		}
	}
	for name, event := range map[string]func(*partition){
		"steady growth":              nil,
		"retention deletes a little": everyThird(func(p *partition) { p.Start, p.size = p.Start+3000, p.size-3000*recordSize }),
		"retention of seconds":       func(p *partition) { p.Start, p.size = p.End-500, 500*recordSize },
		"compaction":                 everyThird(func(p *partition) { p.size = recordSize }),
		"a leader with a longer log": everyThird(func(p *partition) { p.leader, p.size = p.leader+1, p.size+1<<30 }),
		"a group skips ahead":        everyThird(func(p *partition) { p.Committed += 1 << 30 }),
		"a group rewinds":            everyThird(func(p *partition) { p.Committed -= 1 << 30 }),
		"the coordinator has moved":  everyThird(func(p *partition) { p.Groups = 0 }),
		"DeleteRecords": func(p *partition) {
			p.Start = p.End - 100
			everyThird(func(p *partition) { p.size = 100 * recordSize })(p)
		},
	} {
		var p partition
		for range 60 {
			if got := p.run(100, event); p.minute > 2 && (!isNear(got.Write, 100*recordSize) || !isNear(got.Read, 200*recordSize)) {
				t.Errorf("%s: got %+v after %d minutes", name, got, p.minute)
				break
			}
		}
	}
}

func TestDailyCycleLeavesTheRateAlone(t *testing.T) {
	const day = 24 * 60
	var p partition
	for minute := range 4 * day {
		if got := p.run(int64(550+450*math.Sin(2*math.Pi*float64(minute)/day)), nil); minute > day && !isNear(got.Write, 1000*recordSize) {
			t.Fatalf("got %+v after %d minutes", got, minute)
		}
	}
	for range 2 * day {
		p.run(10, nil)
	}
	if got := p.run(10, nil); !isNear(got.Write, 10*recordSize) {
		t.Errorf("two days after the load has dropped, got %+v", got)
	}
	if got := p.run(10, func(p *partition) { p.Offsets, p.size = kafka.Offsets{}, 0 }); got != (Rate{}) {
		t.Errorf("after the topic was recreated, got %+v", got)
	}
}

// BenchmarkSample takes a sample of 100 brokers and 100,000 partitions, each with a consumer group. It includes encoding and decoding
// Kafka's responses, but not the network.
func BenchmarkSample(b *testing.B) {
	const brokers, partitions = 100, 100_000
	s := Sample{At: time.Unix(0, 0), LogDirs: map[int32][]kafka.LogDir{}}
	for id := range int32(brokers) {
		s.LogDirs[id] = make([]kafka.LogDir, 1)
	}
	for i := range int32(partitions) {
		tp := kafka.TopicPartition{Topic: fmt.Sprint("topic-", i/50), Partition: i % 50}
		s.Partitions = append(s.Partitions, kafka.Partition{Topic: tp.Topic, Partition: tp.Partition, Leader: i % brokers})
		for j := range int32(3) {
			dir := &s.LogDirs[(i+j)%brokers][0]
			dir.Partitions, dir.Sizes = append(dir.Partitions, tp), append(dir.Sizes, 1<<30)
		}
	}
	// A broker has one partition of each topic, which makes the largest responses.
	dirs := &kmsg.DescribeLogDirsResponse{Dirs: []kmsg.DescribeLogDirsResponseDir{{Topics: slices.Repeat(
		[]kmsg.DescribeLogDirsResponseDirTopic{{Topic: "topic-1000", Partitions: make([]kmsg.DescribeLogDirsResponseDirTopicPartition, 1)}}, 3*partitions/brokers)}}}
	offsets := &kmsg.ListOffsetsResponse{Version: 8, Topics: slices.Repeat(
		[]kmsg.ListOffsetsResponseTopic{{Topic: "topic-1000", Partitions: make([]kmsg.ListOffsetsResponseTopicPartition, 1)}}, 3*partitions/brokers)} // start, end, commit
	var meter Meter
	for b.Loop() {
		for range brokers {
			err := errors.Join(new(kmsg.DescribeLogDirsResponse).ReadFrom(dirs.AppendTo(nil)), (&kmsg.ListOffsetsResponse{Version: 8}).ReadFrom(offsets.AppendTo(nil)))
			if err != nil {
				b.Fatal(err)
			}
		}
		s.At, s.Offsets = s.At.Add(Interval(partitions)), map[kafka.TopicPartition]kafka.Offsets{}
		for _, p := range s.Partitions {
			n := s.At.Unix()
			s.Offsets[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}] = kafka.Offsets{Start: n, End: n + 1000, Committed: n, Groups: 1}
		}
		meter.Add(s)
	}
	b.ReportMetric(100*b.Elapsed().Seconds()/float64(b.N)/Interval(partitions).Seconds(), "%core")
}
