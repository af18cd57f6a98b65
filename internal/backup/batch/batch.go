// Package batch reads and rewrites the headers of Kafka's record batches (message format 2), without decompressing their records.
package batch

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
)

// Positions in a batch.
const (
	atLength        = 8
	atLeaderEpoch   = 12
	atMagic         = 16
	atChecksum      = 17
	atAttributes    = 21
	atLastDelta     = 23
	atProducerID    = 43
	atProducerEpoch = 51
	atCount         = 57
	headerSize      = 61
)

const (
	magic = 2

	codecMask         = 0x07
	flagTransactional = 0x10
	flagControl       = 0x20

	// producerShift separates restored producer IDs from those that the new cluster assigns, which start at 0 again. Otherwise a new
	// producer would inherit an old one's sequence numbers, and fail. Each further restore shifts them again.
	producerShift = 1 << 48
)

var (
	// ErrPartial means that the data ends within a batch, as a fetch response may.
	ErrPartial = errors.New("the last record batch is incomplete")

	castagnoli = crc32.MakeTable(crc32.Castagnoli)
	order      = binary.BigEndian
)

// Checksum is CRC-32C, which Kafka uses too.
func Checksum(data []byte) uint32 { return crc32.Checksum(data, castagnoli) }

// ExtendChecksum returns the checksum of earlier bytes followed by these.
func ExtendChecksum(earlier uint32, data []byte) uint32 {
	return crc32.Update(earlier, castagnoli, data)
}

// Batch is one whole record batch.
type Batch []byte

// Next splits off the first batch, and verifies its checksum.
func Next(data []byte) (_ Batch, rest []byte, _ error) {
	if len(data) <= atMagic {
		return nil, nil, ErrPartial
	}
	b := Batch(data)
	if data[atMagic] != magic {
		return nil, nil, fmt.Errorf("offset %d has message format %d, but only format 2 (Kafka 0.11 and later) is supported", b.First(), data[atMagic])
	}
	size := int64(order.Uint32(data[atLength:])) + atLeaderEpoch
	if size > int64(len(data)) {
		return nil, nil, ErrPartial
	}
	b = b[:size:size]
	if size < headerSize || order.Uint32(b[atChecksum:]) != Checksum(b[atAttributes:]) {
		return nil, nil, fmt.Errorf("the record batch at offset %d has a wrong checksum", Batch(data).First())
	}
	if b.First() < 0 || b.End() <= b.First() {
		return nil, nil, fmt.Errorf("the record batch at offset %d has invalid offsets", b.First())
	}
	return b, data[size:], nil
}

func (b Batch) int32At(at int) int32 { return int32(order.Uint32(b[at:])) }
func (b Batch) int64At(at int) int64 { return int64(order.Uint64(b[at:])) }
func (b Batch) has(flag uint16) bool { return order.Uint16(b[atAttributes:])&flag != 0 }

// First is the offset of the first record, even if compaction has removed it.
func (b Batch) First() int64 { return b.int64At(0) }

// End is the offset after the last record.
func (b Batch) End() int64 { return b.First() + int64(b.int32At(atLastDelta)) + 1 }

// Count is the number of records.
func (b Batch) Count() int64 { return int64(b.int32At(atCount)) }

// Codec is Kafka's number of the compression codec, from 0 to 7.
func (b Batch) Codec() int { return int(order.Uint16(b[atAttributes:]) & codecMask) }

// IsCompacted reports whether the log cleaner has removed records from the batch.
func (b Batch) IsCompacted() bool { return b.Count() < b.End()-b.First() }

func (b Batch) LeaderEpoch() int32    { return b.int32At(atLeaderEpoch) }
func (b Batch) ProducerID() int64     { return b.int64At(atProducerID) }
func (b Batch) ProducerEpoch() int16  { return int16(order.Uint16(b[atProducerEpoch:])) }
func (b Batch) IsTransactional() bool { return b.has(flagTransactional) }
func (b Batch) IsControl() bool       { return b.has(flagControl) }

// Rebase changes a batch in place, so that it fits a new cluster, whose leader epochs and producer IDs start at 0.
func (b Batch) Rebase() {
	order.PutUint32(b[atLeaderEpoch:], 0)
	if b.ProducerID() < 0 {
		return
	}
	order.PutUint64(b[atProducerID:], uint64(b.ProducerID()+producerShift))
	b.seal()
}

func (b Batch) seal() { order.PutUint32(b[atChecksum:], Checksum(b[atAttributes:])) }
