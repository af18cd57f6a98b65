package cursor

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/format"
)

// smallPart is copied, because it would keep a much larger response in memory.
const smallPart = 256 << 10

// Buffer collects chunks until they are uploaded.
type Buffer struct {
	Size    int
	entries []*entry
	last    map[format.Stream]*entry
}

type entry struct {
	format.Chunk
	parts [][]byte
}

// Add joins a chunk with the previous one of its stream, unless there is a gap.
func (b *Buffer) Add(c format.Chunk, data []byte) {
	e := b.last[c.Stream]
	if e == nil || e.To != c.From {
		if e = (&entry{Chunk: c}); b.last == nil {
			b.last = map[format.Stream]*entry{}
		}
		b.entries, b.last[c.Stream] = append(b.entries, e), e
	}
	if len(data) < smallPart {
		data = bytes.Clone(data)
	}
	e.To, e.BatchEpoch, e.LeaderEpoch, e.CompactedUpTo = c.To, c.BatchEpoch, c.LeaderEpoch, max(e.CompactedUpTo, c.CompactedUpTo)
	e.parts, e.Size, e.Checksum = append(e.parts, data), e.Size+int64(len(data)), batch.ExtendChecksum(e.Checksum, data)
	b.Size += len(data)
}

// Object is the content of one file.
type Object struct {
	Chunks []format.Chunk
	Parts  [][]byte
}

// Take empties the buffer into one object for each lifetime. Otherwise a topic that is kept indefinitely would keep all others too.
func (b *Buffer) Take(topicOf func(id string) format.Topic) (objects []Object) {
	byLifetime := map[int]Object{}
	for _, e := range b.entries {
		class := lifetimeOf(topicOf(e.TopicID))
		o := byLifetime[class]
		byLifetime[class] = Object{append(o.Chunks, e.Chunk), append(o.Parts, e.parts...)}
	}
	for _, class := range slices.Sorted(maps.Keys(byLifetime)) {
		objects = append(objects, byLifetime[class])
	}
	*b = Buffer{}
	return objects
}

// lifetimeOf returns the same number for topics whose records leave the backup at about the same age.
func lifetimeOf(t format.Topic) int {
	const compacted, unlimited = -1, -2
	const day = int64(24 * time.Hour / time.Millisecond)
	retention := t.Number(format.RetentionMs, -1)
	switch {
	case t.IsCompacted():
		return compacted
	case retention < 0:
		return unlimited
	}
	class, _ := slices.BinarySearch([]int64{day, 8 * day, 32 * day}, retention)
	return class
}
