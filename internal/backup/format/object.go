package format

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"

	"koperator.dev/koperator/internal/backup/batch"
)

// An object is objectMagic, the size of its index in four bytes, the packed index, and the bytes of each chunk in turn.
const (
	objectMagic = "KOPB"
	headerSize  = 8
	maxIndex    = 64 << 20
	maxChunk    = 1 << 31
)

// PartitionID identifies a partition. A topic that is deleted and created again has another ID.
type PartitionID struct {
	TopicID   string `json:"topicID"`
	Partition int32  `json:"partition"`
}

// Compare sorts by topic, and then by partition.
func (p PartitionID) Compare(other PartitionID) int {
	return cmp.Or(cmp.Compare(p.TopicID, other.TopicID), cmp.Compare(p.Partition, other.Partition))
}

// Stream is one copy of a partition's log. The next generation starts again from the log's beginning.
type Stream struct {
	PartitionID
	Generation int32 `json:"generation"`
}

// GapReason says why a chunk does not continue the previous one.
type GapReason string

const (
	// Expired means that Kafka deleted records before they were copied.
	Expired GapReason = "Expired"
	// Truncated means that Kafka lost records that were already copied, as in an unclean leader election.
	Truncated GapReason = "Truncated"
)

// Chunk describes all batches that a stream has in the offsets From to To, excluding To. It can be empty.
type Chunk struct {
	Stream
	From     int64  `json:"from"`
	To       int64  `json:"to"`
	Size     int64  `json:"size"`
	Checksum uint32 `json:"crc32c"`
	// BatchEpoch is the leader epoch of the stream's last batch, or -1. Kafka detects a truncated log by it.
	BatchEpoch int32 `json:"batchEpoch"`
	// LeaderEpoch is that of the leader that confirmed the stream up to To.
	LeaderEpoch int32 `json:"leaderEpoch"`
	// CompactedUpTo is set if compaction had removed records. Those that replace them are below this offset.
	CompactedUpTo int64     `json:"compactedUpTo,omitempty"`
	Gap           GapReason `json:"gap,omitempty"`

	// Position is where the chunk's bytes start in its object.
	Position int64 `json:"-"`
}

// SizeOf returns the bytes of some chunks.
func SizeOf(chunks []Chunk) (size int64) {
	for _, c := range chunks {
		size += c.Size
	}
	return size
}

type index struct {
	Version int     `json:"version"`
	Chunks  []Chunk `json:"chunks"`
}

// Header returns the bytes of an object that precede its chunks.
func Header(chunks []Chunk) ([]byte, error) {
	packed, err := Pack(index{Version, chunks})
	return append(binary.BigEndian.AppendUint32([]byte(objectMagic), uint32(len(packed))), packed...), err
}

// HeaderSize reads the size of the whole header from an object's first bytes.
func HeaderSize(start []byte) (int64, error) {
	if len(start) < headerSize || !bytes.HasPrefix(start, []byte(objectMagic)) {
		return 0, fmt.Errorf("%w: it does not begin with %s", ErrDamaged, objectMagic)
	}
	size := int64(binary.BigEndian.Uint32(start[len(objectMagic):]))
	if size > maxIndex {
		return 0, fmt.Errorf("%w: its index claims %d bytes", ErrDamaged, size)
	}
	return headerSize + size, nil
}

// ReadHeader returns the chunks of an object of this size. start must contain the whole header.
func ReadHeader(start []byte, size int64) ([]Chunk, error) {
	position, err := HeaderSize(start)
	if err != nil {
		return nil, err
	}
	if position > int64(len(start)) {
		return nil, fmt.Errorf("%w: it ends within its index", ErrDamaged)
	}
	var found index
	if err := Unpack(start[headerSize:position], &found); err != nil {
		return nil, err
	}
	for i, c := range found.Chunks {
		if c.Size < 0 || c.Size > maxChunk || c.To < c.From {
			return nil, fmt.Errorf("%w: its index is invalid", ErrDamaged)
		}
		found.Chunks[i].Position = position
		position += c.Size
	}
	if position != size {
		return nil, fmt.Errorf("%w: it has %d bytes instead of %d", ErrDamaged, size, position)
	}
	return found.Chunks, nil
}

// Batches verifies a chunk's bytes, and splits them.
func (c Chunk) Batches(data []byte) ([]batch.Batch, error) {
	if batch.Checksum(data) != c.Checksum {
		return nil, fmt.Errorf("%w: offsets %d to %d have a wrong checksum", ErrDamaged, c.From, c.To-1)
	}
	var batches []batch.Batch
	for end := c.From; len(data) > 0; {
		b, rest, err := batch.Next(data)
		if err != nil {
			return nil, fmt.Errorf("%w: %v", ErrDamaged, err)
		}
		if b.End() <= end || b.End() > c.To {
			return nil, fmt.Errorf("%w: the record batch at offset %d is out of order", ErrDamaged, b.First())
		}
		batches, data, end = append(batches, b), rest, b.End()
	}
	return batches, nil
}
