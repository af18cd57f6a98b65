package metadatalog

import (
	"encoding/binary"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Replica is an image with the place in the log up to which it was read.
type Replica struct {
	*Image
	// Next is the offset of the next record, and Epoch that of the last batch: Kafka wants both to see whether the logs are
	// the same.
	Next  int64
	Epoch int32
	// LastChange is the offset of the last record that was neither a no-op nor a control record, or else of the last one in the snapshot.
	LastChange int64
}

// NewReplica begins with nothing at the beginning of the log.
func NewReplica() *Replica { return &Replica{Image: NewImage()} }

// Read applies the records of batches from Next on, up to the high watermark: what comes after it may never be committed.
func (r *Replica) Read(batches []byte, highWatermark int64) error {
	records, err := decode(batches, r.Next)
	if err != nil {
		return err
	}
	for _, record := range records {
		if record.Offset >= highWatermark {
			return nil
		}
		if record.Offset != r.Next {
			return fmt.Errorf("%w: offset %d follows %d", ErrUnreadable, record.Offset, r.Next-1)
		}
		if !record.Attrs.IsControl() {
			if err := r.Apply(record.Value); err != nil {
				return fmt.Errorf("offset %d: %w", record.Offset, err)
			}
			if record.Value[1] != noOp { // Apply has checked the frame version before it
				r.LastChange = record.Offset
			}
		}
		r.Next, r.Epoch = record.Offset+1, record.LeaderEpoch
	}
	return nil
}

// RecordAt returns the record at the offset from which batches were fetched.
func RecordAt(batches []byte, offset int64) (*kgo.Record, error) {
	records, err := decode(batches, offset)
	if err != nil {
		return nil, err
	}
	if len(records) == 0 || records[0].Offset != offset {
		return nil, fmt.Errorf("%w: nothing at offset %d", ErrUnreadable, offset)
	}
	return records[0], nil
}

// Snapshot is a snapshot that is being read, piece by piece.
type Snapshot struct {
	image *Image
	next  int64
	rest  []byte // a batch whose end has not come
	ended bool
}

// NewSnapshot begins to read a snapshot.
func NewSnapshot() *Snapshot { return &Snapshot{image: NewImage()} }

// Add applies the next piece, which Kafka cuts anywhere.
func (s *Snapshot) Add(piece []byte) error {
	s.rest = append(s.rest, piece...)
	whole := wholeBatches(s.rest)
	records, err := decode(s.rest[:whole], s.next)
	if err != nil {
		return err
	}
	s.rest = append([]byte(nil), s.rest[whole:]...)
	for _, record := range records {
		if record.Offset != s.next {
			return fmt.Errorf("%w: offset %d follows %d in a snapshot", ErrUnreadable, record.Offset, s.next-1)
		}
		s.next++
		if record.Attrs.IsControl() {
			s.ended = s.ended || isSnapshotFooter(record)
			continue
		}
		if err := s.image.Apply(record.Value); err != nil {
			return fmt.Errorf("snapshot: %w", err)
		}
	}
	return nil
}

// Replica returns the snapshot's image, which replaces the log before offset end. It fails if the snapshot is incomplete.
func (s *Snapshot) Replica(end int64, epoch int32) (*Replica, error) {
	if !s.ended || len(s.rest) > 0 {
		return nil, fmt.Errorf("%w: incomplete snapshot", ErrUnreadable)
	}
	return &Replica{Image: s.image, Next: end, Epoch: epoch, LastChange: max(end-1, 0)}, nil
}

// snapshotFooter is the type of the control record with which every snapshot ends (KIP-630).
const snapshotFooter = 4

// isSnapshotFooter looks at the key of a control record: its version and its type.
func isSnapshotFooter(record *kgo.Record) bool {
	return len(record.Key) >= 4 && binary.BigEndian.Uint16(record.Key[2:]) == snapshotFooter
}

var decompressor = kgo.DefaultDecompressor()

// decode returns the records of whole batches from an offset on, control records included.
func decode(batches []byte, from int64) ([]*kgo.Record, error) {
	partition := kmsg.NewFetchResponseTopicPartition()
	partition.RecordBatches = batches
	opts := kgo.ProcessFetchPartitionOpts{KeepControlRecords: true, Offset: from}
	read, _ := kgo.ProcessFetchPartition(opts, &partition, decompressor, nil)
	if read.Err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreadable, read.Err)
	}
	return read.Records, nil
}

// wholeBatches is how many of the bytes are batches that have come to their end.
func wholeBatches(b []byte) int {
	const head = 12 // offset and length
	n := 0
	for len(b)-n >= head {
		length := int(binary.BigEndian.Uint32(b[n+8:]))
		if length > len(b)-n-head {
			break
		}
		n += head + length
	}
	return n
}
