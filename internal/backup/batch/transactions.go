package batch

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Transaction is one producer's transaction in one partition.
type Transaction struct {
	ProducerID    int64
	ProducerEpoch int16
	// First is the offset of its first batch.
	First int64
}

// Transactions are the open transactions of a partition, by producer ID.
type Transactions map[int64]Transaction

// Track follows a log in order, as a broker does. It reports whether the batch aborts a transaction, and which.
func (open Transactions) Track(b Batch) (_ Transaction, isAborted bool) {
	if !b.IsTransactional() {
		return Transaction{}, false
	}
	t, isOpen := open[b.ProducerID()]
	if !b.IsControl() {
		if !isOpen {
			t = Transaction{ProducerID: b.ProducerID(), First: b.First()}
		}
		t.ProducerEpoch = b.ProducerEpoch()
		open[t.ProducerID] = t
		return t, false
	}
	if b.Count() == 0 { // the log cleaner has removed the marker
		return t, false
	}
	delete(open, b.ProducerID())
	return t, isOpen && !b.commits()
}

// Sorted returns the transactions in the order of their offsets.
func (open Transactions) Sorted() []Transaction {
	return slices.SortedFunc(maps.Values(open), func(a, b Transaction) int { return cmp.Compare(a.First, b.First) })
}

func (b Batch) commits() bool {
	var record kmsg.Record
	if record.ReadFrom(b[headerSize:]) != nil || len(record.Key) < markerKeySize {
		return false
	}
	return order.Uint16(record.Key[2:]) == markerCommit
}

// A marker's key is a version and a type, and its value a version and the coordinator's epoch. All are zero in an abort marker of ours.
const (
	markerKeySize   = 4
	markerValueSize = 6
	markerCommit    = 1
)

// AbortMarker returns the batch that aborts a transaction. Without one, read_committed consumers would wait for it indefinitely.
func (t Transaction) AbortMarker(offset int64, at time.Time) Batch {
	record := kmsg.Record{Key: make([]byte, markerKeySize), Value: make([]byte, markerValueSize)}
	record.Length = int32(len(record.AppendTo(nil)) - 1)
	header := kmsg.RecordBatch{
		FirstOffset: offset, Magic: magic, Attributes: flagTransactional | flagControl, FirstTimestamp: at.UnixMilli(), MaxTimestamp: at.UnixMilli(),
		ProducerID: t.ProducerID, ProducerEpoch: t.ProducerEpoch, FirstSequence: -1, NumRecords: 1, Records: record.AppendTo(nil),
	}
	header.Length = int32(headerSize - atLeaderEpoch + len(header.Records))
	b := Batch(header.AppendTo(nil))
	b.seal()
	return b
}
