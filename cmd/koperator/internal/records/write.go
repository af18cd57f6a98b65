package records

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// maxLine leaves room for a record of Kafka's default limit in JSON.
const maxLine = 8 << 20

// maxBatch is Kafka's default message.max.bytes, and maxRecord leaves room for a batch's header.
const maxBatch, maxRecord = 1<<20 + 12, 1<<20 - 256

// ProducerOptions bound a producer's memory and its wait. Keys choose the same partitions as in the Java client.
func ProducerOptions(partition int32) []kgo.Opt {
	options := []kgo.Opt{kgo.MaxBufferedBytes(16 << 20), kgo.MaxBufferedRecords(50_000), kgo.ProducerBatchMaxBytes(maxBatch), kgo.RecordDeliveryTimeout(time.Minute)}
	if partition != AllPartitions {
		options = append(options, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	}
	return options
}

// Lines makes a record of each line that is not empty.
func Lines(in io.Reader, isJSON bool) iter.Seq2[*kgo.Record, error] {
	return func(yield func(*kgo.Record, error) bool) {
		lines := bufio.NewScanner(in)
		lines.Buffer(nil, maxLine)
		for number := 1; lines.Scan(); number++ {
			line := lines.Bytes()
			if number == 1 {
				line = bytes.TrimPrefix(line, []byte("\ufeff"))
			}
			if len(line) > 0 && !yield(parseLine(line, number, isJSON)) {
				return
			}
		}
		if err := lines.Err(); err != nil {
			yield(nil, fmt.Errorf("reading a line of at most 8 MiB: %w", err))
		}
	}
}

func parseLine(line []byte, number int, isJSON bool) (*kgo.Record, error) {
	record, err := &kgo.Record{Value: bytes.Clone(line)}, error(nil)
	if isJSON {
		record, err = ParseJSON(line)
	}
	if err != nil {
		return nil, fmt.Errorf(`line %d is not a record such as {"key": "k1", "value": "text"}: %w`, number, err)
	}
	if len(record.Key)+len(record.Value) > maxRecord {
		return nil, fmt.Errorf("line %d is larger than a record's 1 MiB, so the input ends before it", number)
	}
	return record, nil
}

// Written says how far Write has come.
type Written struct {
	Count int
	// Last is the record that Kafka has acknowledged last.
	Last *kgo.Record
}

// Write produces records until the first failure, and waits for Kafka's answers. The client needs ProducerOptions.
func (t *Topic) Write(ctx context.Context, all iter.Seq2[*kgo.Record, error]) (Written, error) {
	var (
		mu      sync.Mutex
		written Written
	)
	sending, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	acknowledge := func(record *kgo.Record, err error) {
		if err != nil {
			fail(err)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		written = Written{written.Count + 1, record}
	}
	var inputErr error
	for record, err := range all {
		inputErr = err
		if err != nil || sending.Err() != nil {
			break
		}
		record.Topic = t.Topic
		record.Partition = t.only
		t.client.Produce(ctx, record, acknowledge)
	}
	flushErr := t.client.Flush(ctx)
	err := cmp.Or(context.Cause(sending), flushErr, inputErr)
	if errors.Is(err, kerr.MessageTooLarge) {
		err = fmt.Errorf("a record can have at most 1 MiB, and no more than the topic's max.message.bytes: %w", err)
	}
	mu.Lock()
	defer mu.Unlock()
	return written, err
}
