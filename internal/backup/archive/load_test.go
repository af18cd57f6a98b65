package archive_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/cursor"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/testenv/batches"
)

const interval = 30 * time.Second

// load is a model of a cluster. Its records go through the workers' real buffers and ledger, on a clock of its own.
type load struct {
	testing.TB
	*countingStore
	now     time.Time
	topics  []loadTopic
	buffers []cursor.Buffer
	ledger  *ledger.Ledger
	// shrink divides all sizes in memory. The store then has only the indexes, apart from the objects with the first topic.
	shrink int
}

type loadTopic struct {
	format.Topic
	// rate is each partition's bytes per second.
	rate int
}

// productionTopics have 2,000 partitions and 20 MiB/s for a size of 100. Half are nearly idle, 1% of the bytes is unlimited, and 2% compacted.
func productionTopics(size int) (topics []loadTopic) {
	add := func(count, rate int, policy, retention string) {
		for range count {
			id := sha256.Sum256(fmt.Append(nil, len(topics)))
			topics = append(topics, loadTopic{format.Topic{
				Name: fmt.Sprint("topic-", len(topics)), ID: base64.RawURLEncoding.EncodeToString(id[:16]), Partitions: slices.Repeat([]format.Partition{{Generation: 1}}, 10),
				Effective: map[string]string{format.CleanupPolicy: policy, format.RetentionMs: retention},
			}, rate})
		}
	}
	const busy, week = 20 << 20 / 1000, "604800000"
	percent := max(1, size/100)
	add(size, 10, "delete", week)
	add(size-3*percent, busy, "delete", week)
	add(2*percent, busy, "compact", week)
	add(percent, busy, "delete", format.Unlimited)
	return topics
}

func newLoad(t testing.TB, topics []loadTopic, workers, shrink int) *load {
	buffer := cursor.Buffer{ObjectSize: 16 << 20 / int64(shrink), QuietSize: 60 << 10 / int64(shrink)}
	return &load{t, newCountingStore(), begin, topics, slices.Repeat([]cursor.Buffer{buffer}, workers), ledger.New(format.Progress{}), shrink}
}

func (l *load) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

func (l *load) archive() archive.Archive { return archive.Archive{Reader: l.countingStore} }

// run fetches each busy partition once a second, and each idle one once in an interval.
func (l *load) run(span time.Duration) {
	for end := l.now.Add(span); l.now.Before(end); l.now = l.now.Truncate(time.Second).Add(time.Second) {
		isLast := l.now.Sub(begin)%interval == interval-time.Second
		for _, t := range l.topics {
			if t.rate > 1000 {
				l.fetch(t, t.rate)
			} else if isLast {
				l.fetch(t, t.rate*int(interval.Seconds()))
			}
		}
		for worker := range l.buffers {
			if isLast {
				l.buffers[worker].EndInterval()
			}
			l.upload(worker)
		}
	}
}

func (l *load) fetch(t loadTopic, size int) {
	lifetime, data := cursor.LifetimeOf(t.Topic), make([]byte, max(1, size/l.shrink))
	for i := range t.Partitions {
		stream, offset := t.Stream(i), t.Partitions[i].End
		if l.shrink == 1 || t.ID == l.topics[0].ID {
			data = batches.Sized(offset, size/l.shrink)
		}
		t.Partitions[i].End++
		l.buffers[cursor.Share(stream.PartitionID, len(l.buffers))].Add(format.Chunk{Stream: stream, From: offset, To: offset + 1}, data, lifetime)
	}
}

func (l *load) upload(worker int) {
	for o := l.buffers[worker].Take(); o != nil; o = l.buffers[worker].Take() {
		l.buffers[worker].Done(o)
		l.now = l.now.Add(1234567)
		key := format.ObjectKey(l.now, worker)
		header, err := format.Header(o.Chunks)
		l.must(err)
		file := storedFile{header, int64(len(header)) + format.SizeOf(o.Chunks)}
		if l.shrink == 1 || slices.ContainsFunc(o.Chunks, func(c format.Chunk) bool { return c.TopicID == l.topics[0].ID }) {
			file.content = slices.Concat(header, bytes.Join(o.Parts, nil))
		}
		l.put(key, file)
		l.ledger.Apply(key, o.Chunks)
	}
}

// checkpoint writes one, after the names of those in a window before it.
func (l *load) checkpoint(window time.Duration) *format.Checkpoint {
	for at := l.now.Add(-window); at.Before(l.now); at = at.Add(interval) {
		l.put(format.CheckpointKey(at), storedFile{})
	}
	c := &format.Checkpoint{Time: l.now}
	for _, t := range l.topics {
		c.Topics = append(c.Topics, t.Topic)
	}
	l.ledger.Complete(c, time.Time{})
	batches.WriteCheckpoint(l, l.countingStore, c)
	return c
}

func (l *load) catalog() cost {
	return l.measure(func() { l.must(archive.Catalog(l.Context(), l, time.Time{}, l.now.Add(time.Hour), func(time.Time) {})) })
}

func (l *load) expire() cost {
	return l.measure(func() {
		_, err := archive.Expire(l.Context(), l, l.now.Add(time.Second), l.now, func(archive.Expired) {})
		l.must(err)
	})
}

// age lets all records expire but those of the unlimited topics.
func (l *load) age() *format.Checkpoint {
	l.now = l.now.Add(24 * time.Hour)
	for _, t := range l.topics {
		for i, p := range t.Partitions {
			if t.Effective[format.RetentionMs] != format.Unlimited {
				t.Partitions[i].Start = p.End
			}
		}
	}
	return l.checkpoint(0)
}

func (l *load) open() cost {
	return l.measure(func() {
		_, err := archive.Open(l.Context(), l, time.Time{})
		l.must(err)
	})
}

func (l *load) restart() cost {
	return l.measure(func() {
		latest, err := l.archive().Latest(l.Context())
		l.must(err)
		_, err = archive.NewFollower(latest).Follow(l.Context(), l.archive())
		l.must(err)
	})
}

func (l *load) sizes(topics ...format.Topic) cost {
	return l.measure(func() {
		_, err := l.archive().Sizes(l.Context(), archive.RangesOf(topics...))
		l.must(err)
	})
}

func (l *load) replay(wanted archive.Ranges) cost {
	return l.measure(func() {
		l.must(l.archive().Replay(l.Context(), wanted, "", func(store.File, []archive.Piece) error { return nil }))
	})
}

// downloadRatio restores three replicas, which are placed on consecutive brokers as Kafka does.
func (l *load) downloadRatio(brokers int) float64 {
	var downloaded, data int64
	c := l.checkpoint(0)
	for broker := range brokers {
		wanted := archive.RangesOf(c.Topics...)
		maps.DeleteFunc(wanted, func(s format.Stream, _ archive.Range) bool {
			return (cursor.Share(s.PartitionID, brokers)+broker)%brokers >= 3
		})
		downloaded += l.replay(wanted).downloaded
	}
	for _, stream := range c.Progress.Copies {
		data += stream.Size
	}
	return float64(downloaded) / float64(data)
}
