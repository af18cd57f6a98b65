package cursor

import (
	"bytes"
	"slices"

	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/format"
)

// The limits of a Buffer, in multiples of its ObjectSize.
const (
	// uploadFrom leaves a choice of topics, so an object has large chunks of a few, and a small topic waits for the end of the interval.
	uploadFrom = 2
	fullAt     = 3
	// memoryLimit is shared by the queues and the uploads. A connection is slow, so throughput grows with the bytes that are being uploaded.
	memoryLimit = 7
)

const (
	// backlogDivisor makes objects smaller while uploads pile up, so that the same memory feeds more connections.
	backlogDivisor = 4
	// MaxUploads is the most objects that are taken and not done.
	MaxUploads = 16
	// largePart is not copied. A smaller one would keep a much larger response in memory.
	largePart = 4 << 20
)

// Buffer collects chunks, and decides when they become which object.
//
// Objects are uploaded in parallel, but readers need each stream's chunks in the order of their keys, and a crash must leave no hole. So
// a partition is in one upload at a time.
type Buffer struct {
	// ObjectSize is what an object should have. A partition is quiet while it gets less than QuietSize in an interval.
	ObjectSize, QuietSize int64

	queues map[format.PartitionID]*queue
	// size is the bytes in the queues, and due the number of their entries that are due.
	size int64
	due  int
	// uploads are the objects that are taken and not done.
	uploads     int
	uploadBytes int64
	// hasBacklog begins when uploads hold fetches back. It lasts until they have nearly caught up, because each large object would
	// block several partitions on one connection again.
	hasBacklog bool
}

// queue has the chunks of one partition, oldest first.
type queue struct {
	id       format.PartitionID
	lifetime Lifetime
	entries  []*entry
	size     int64
	// current and previous are the bytes that it got in two intervals.
	current, previous int64
	isUploading       bool
}

type entry struct {
	format.Chunk
	parts [][]byte
	isDue bool
}

// Object is the content of one file. Its chunks are sorted by topic and partition.
type Object struct {
	Chunks []format.Chunk
	Parts  [][]byte
}

// Add joins a chunk with the previous one of its stream, unless there is a gap.
func (b *Buffer) Add(c format.Chunk, data []byte, lifetime Lifetime) {
	q := b.queueOf(c.PartitionID)
	q.lifetime = lifetime
	e := q.lastOf(c.Stream)
	if e == nil || e.To != c.From || e.Size >= b.ObjectSize/backlogDivisor {
		e = &entry{Chunk: c}
		q.entries = append(q.entries, e)
	}
	if len(data) < largePart {
		data = bytes.Clone(data)
	}
	e.extend(c, data)
	q.size += int64(len(data))
	q.current += int64(len(data))
	b.size += int64(len(data))
	allWait := b.IsUploading() && b.isFull()
	if allWait || b.waitsForUpload(q) {
		b.hasBacklog = true
	}
}

func (b *Buffer) queueOf(id format.PartitionID) *queue {
	if b.queues == nil {
		b.queues = map[format.PartitionID]*queue{}
	}
	if b.queues[id] == nil {
		b.queues[id] = &queue{id: id}
	}
	return b.queues[id]
}

func (q *queue) lastOf(s format.Stream) *entry {
	for _, e := range slices.Backward(q.entries) {
		if e.Stream == s {
			return e
		}
	}
	return nil
}

func (e *entry) extend(c format.Chunk, data []byte) {
	e.To, e.BatchEpoch, e.LeaderEpoch = c.To, c.BatchEpoch, c.LeaderEpoch
	e.CompactedUpTo = max(e.CompactedUpTo, c.CompactedUpTo)
	e.parts = append(e.parts, data)
	e.Size += int64(len(data))
	e.Checksum = batch.ExtendChecksum(e.Checksum, data)
}

// HasRoom reports whether to fetch more of a partition. One that waits for its upload leaves the rest of the buffer to the others.
func (b *Buffer) HasRoom(id format.PartitionID) bool {
	if b.isFull() {
		return false
	}
	q := b.queues[id]
	if q == nil {
		return true
	}
	share := b.ObjectSize
	if q.isUploading && b.size >= b.ObjectSize {
		share /= backlogDivisor
	}
	return q.size < share
}

func (b *Buffer) isFull() bool {
	return b.size >= fullAt*b.ObjectSize || b.size+b.uploadBytes >= memoryLimit*b.ObjectSize
}

func (b *Buffer) waitsForUpload(q *queue) bool { return q.isUploading && !b.HasRoom(q.id) }

func (b *Buffer) hasCaughtUp() bool {
	if b.uploadBytes >= b.ObjectSize {
		return false
	}
	for _, q := range b.queues {
		if b.waitsForUpload(q) {
			return false
		}
	}
	return true
}

// EndInterval makes everything due that is in the buffer.
func (b *Buffer) EndInterval() {
	b.due = 0
	for _, q := range b.queues {
		q.previous = q.current
		q.current = 0
		for _, e := range q.entries {
			e.isDue = true
		}
		b.due += len(q.entries)
	}
}

// IsUploading reports whether an object is taken and not done.
func (b *Buffer) IsUploading() bool { return b.uploads > 0 }

// Take returns the next object to upload, or nil.
func (b *Buffer) Take() *Object {
	if b.uploads >= MaxUploads {
		return nil
	}
	size := b.ObjectSize
	if b.hasBacklog {
		size /= backlogDivisor
	}
	entries := b.remove(b.choose(size), size)
	if len(entries) == 0 {
		b.hasBacklog = b.hasBacklog && !b.hasCaughtUp()
		return nil
	}
	slices.SortStableFunc(entries, func(a, b *entry) int { return a.Compare(b.PartitionID) })
	o := &Object{}
	for _, e := range entries {
		o.Chunks = append(o.Chunks, e.Chunk)
		o.Parts = append(o.Parts, e.parts...)
	}
	b.uploads++
	b.uploadBytes += format.SizeOf(o.Chunks)
	return o
}

// remove takes entries from the queues in turn, until they have a size. It splits a queue only at ObjectSize, because the rest would
// have to wait for this upload.
func (b *Buffer) remove(queues []*queue, size int64) (entries []*entry) {
	var taken int64
	for _, q := range queues {
		if taken >= size {
			break
		}
		for taken < b.ObjectSize && len(q.entries) > 0 {
			e := q.entries[0]
			entries = append(entries, e)
			q.entries = slices.Delete(q.entries, 0, 1)
			q.isUploading = true
			q.size -= e.Size
			b.size -= e.Size
			taken += e.Size
			if e.isDue {
				b.due--
			}
		}
	}
	return entries
}

// Done lets the partitions of an object that is stored continue.
func (b *Buffer) Done(o *Object) {
	b.uploads--
	b.uploadBytes -= format.SizeOf(o.Chunks)
	for _, c := range o.Chunks {
		b.queues[c.PartitionID].isUploading = false
	}
}
