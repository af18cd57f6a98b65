package records

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	// maxHeld limits the memory of Last, which must see all candidates before it can sort them.
	maxHeld = 256 << 20
	// recordOverhead is about what a record takes besides its key and value.
	recordOverhead = 256
)

// Last emits the newest records within spans, oldest first. It leaves out the partitions whose newest timestamp is too old to matter.
func (r *Reader) Last(ctx context.Context, spans Spans, count int) error {
	newest, _ := r.admin.ListMaxTimestampOffsets(ctx, r.Topic.Topic) // a partition without an answer is read
	timestampOf := func(partition int32) int64 {
		listed, isListed := newest.Lookup(r.Topic.Topic, partition)
		if !isListed || listed.Err != nil || listed.Timestamp < 0 {
			return math.MaxInt64
		}
		return listed.Timestamp
	}
	partitions := slices.SortedFunc(maps.Keys(spans), func(a, b int32) int { return cmp.Compare(timestampOf(b), timestampOf(a)) })
	var found []*kgo.Record
	for some := range slices.Chunk(partitions, min(count, brokersAtOnce)) {
		if len(found) == count && timestampOf(some[0]) <= found[0].Timestamp.UnixMilli() {
			break
		}
		tails, err := r.tails(ctx, spans, some, count)
		if err != nil {
			return err
		}
		found = append(found, tails...)
		slices.SortFunc(found, func(a, b *kgo.Record) int {
			return cmp.Or(a.Timestamp.Compare(b.Timestamp), cmp.Compare(a.Partition, b.Partition), cmp.Compare(a.Offset, b.Offset))
		})
		found = slices.Delete(found, 0, max(0, len(found)-count))
	}
	return r.Emit(found)
}

// tails returns the last records of each partition. Markers, aborted records and compaction leave gaps, so it looks ever further back.
func (r *Reader) tails(ctx context.Context, spans Spans, partitions []int32, count int) ([]*kgo.Record, error) {
	byPartition, held := map[int32][]*kgo.Record{}, 0
	collector := &Reader{Topic: r.Topic, Note: r.Note}
	collector.Emit = func(records []*kgo.Record) error {
		partition := records[0].Partition
		all := byPartition[partition]
		for _, record := range records[max(0, len(records)-count):] {
			all = append(all, detach(record))
			held += sizeOf(record)
		}
		slices.SortFunc(all, func(a, b *kgo.Record) int { return cmp.Compare(a.Offset, b.Offset) })
		surplus := max(0, len(all)-count)
		for _, record := range all[:surplus] {
			held -= sizeOf(record)
		}
		byPartition[partition] = slices.Delete(all, 0, surplus)
		if held > maxHeld {
			return errors.New("these records take more than 256 MiB: ask for fewer, or use --since, which streams")
		}
		return nil
	}
	unread := Spans{}
	for _, partition := range partitions {
		unread[partition] = spans[partition]
	}
	for width := int64(count); len(unread) > 0; width *= 4 {
		windows := Spans{}
		for partition, span := range unread {
			from := max(span.From, span.To-width)
			windows[partition] = Span{from, span.To}
			unread[partition] = Span{span.From, from}
		}
		if err := collector.Read(ctx, windows); err != nil {
			return nil, err
		}
		maps.DeleteFunc(unread, func(partition int32, span Span) bool {
			return span.From >= span.To || len(byPartition[partition]) == count
		})
	}
	return slices.Concat(slices.Collect(maps.Values(byPartition))...), nil
}

// detach copies a record, which would otherwise keep its whole fetch in memory.
func detach(record *kgo.Record) *kgo.Record {
	copied := &kgo.Record{
		Topic: record.Topic, Partition: record.Partition, Offset: record.Offset, Timestamp: record.Timestamp,
		Key: bytes.Clone(record.Key), Value: bytes.Clone(record.Value),
	}
	for _, header := range record.Headers {
		copied.Headers = append(copied.Headers, kgo.RecordHeader{Key: header.Key, Value: bytes.Clone(header.Value)})
	}
	return copied
}

func sizeOf(record *kgo.Record) int { return recordOverhead + len(record.Key) + len(record.Value) }
