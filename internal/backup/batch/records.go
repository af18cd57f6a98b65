package batch

import (
	"bytes"
	"encoding/binary"
	"errors"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// franz-go converts timestamps to nanoseconds, which overflow after the year 2262. So records are decoded and encoded here.

const flagLogAppendTime = 0x08

// Record has the offset and the timestamp that a consumer sees.
type Record struct {
	Offset, Timestamp int64
	// Size is its uncompressed bytes.
	Size    int
	content kmsg.Record
}

var decompressor = kgo.DefaultDecompressor()

// Records decodes a batch.
func (b Batch) Records() (records []Record, _ error) {
	var header kmsg.RecordBatch
	if err := header.ReadFrom(b); err != nil {
		return nil, err
	}
	if header.NumRecords == 0 { // compaction has emptied it
		return nil, nil
	}
	data, err := decompressor.Decompress(header.Records, kgo.CompressionCodecType(b.Codec()))
	if err != nil {
		return nil, err
	}
	for range header.NumRecords {
		length, prefix := binary.Varint(data)
		if length <= 0 || length > int64(len(data)-prefix) {
			return nil, errors.New("a record has an invalid length")
		}
		r := Record{Size: prefix + int(length)}
		if err := r.content.ReadFrom(data[:r.Size]); err != nil {
			return nil, err
		}
		r.Offset = header.FirstOffset + int64(r.content.OffsetDelta)
		r.Timestamp = header.FirstTimestamp + r.content.TimestampDelta64
		if b.has(flagLogAppendTime) {
			r.Timestamp = header.MaxTimestamp
		}
		records = append(records, r)
		data = data[r.Size:]
	}
	return records, nil
}

// Producer lets Kafka recognize a batch that is sent twice.
type Producer struct {
	ID       int64
	Epoch    int16
	Sequence int32
}

// Encode returns a batch of at least one record, for producing. compressor can be nil.
func Encode(records []Record, p Producer, compressor kgo.Compressor) Batch {
	header := kmsg.RecordBatch{
		PartitionLeaderEpoch: -1, Magic: magic, NumRecords: int32(len(records)), LastOffsetDelta: int32(len(records) - 1),
		FirstTimestamp: records[0].Timestamp, MaxTimestamp: records[0].Timestamp,
		ProducerID: p.ID, ProducerEpoch: p.Epoch, FirstSequence: p.Sequence,
	}
	var encoded []byte
	for i, r := range records {
		header.MaxTimestamp = max(header.MaxTimestamp, r.Timestamp)
		moved := kmsg.Record{OffsetDelta: int32(i), TimestampDelta64: r.Timestamp - header.FirstTimestamp, Key: r.content.Key, Value: r.content.Value, Headers: r.content.Headers}
		encoded = moved.AppendTo(encoded[:0])
		body := encoded[1:] // without its length, which is 0
		header.Records = append(binary.AppendVarint(header.Records, int64(len(body))), body...)
	}
	if compressor != nil {
		compressed, codec := compressor.Compress(&bytes.Buffer{}, header.Records)
		if compressed != nil && len(compressed) < len(header.Records) {
			header.Records = compressed
			header.Attributes = int16(codec)
		}
	}
	header.Length = int32(headerSize - atLeaderEpoch + len(header.Records))
	b := Batch(header.AppendTo(nil))
	b.seal()
	return b
}
