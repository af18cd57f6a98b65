package restore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/plan"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/bytesize"
)

// source is one partition of the topic to produce.
type source struct {
	// aborted has the first offsets of the transactions that did not commit.
	aborted map[int64]bool
	open    batch.Transactions
	// count is the committed records so far. The first skip of them are already in the target.
	count, skip int64
}

// sizeByCodec has a topic's bytes, indexed by Kafka's number of their compression codec.
type sizeByCodec [8]int64

func (s sizeByCodec) total() (sum int64) {
	for _, size := range s {
		sum += size
	}
	return sum
}

// commonest gives the restored topic about the planned size, and a codec that its consumers can read.
func (s sizeByCodec) commonest() kgo.CompressionCodec {
	codecs := []kgo.CompressionCodec{kgo.NoCompression(), kgo.GzipCompression(), kgo.SnappyCompression(), kgo.Lz4Compression(), kgo.ZstdCompression()}
	known := s[:len(codecs)]
	return codecs[slices.Index(known, slices.Max(known))]
}

// Produce writes one topic's committed records into the prepared topic. No client can write to it, so each partition's end offset
// says where an interrupted attempt has stopped.
func (r *Restore) Produce(ctx context.Context) error {
	topics := plan.Sources(r.Checkpoint, r.Restore)
	if len(topics) == 0 {
		return fmt.Errorf("the checkpoint has no topic %s", r.Topic)
	}
	topic := topics[0]
	sources, size, err := r.findAborted(ctx, topic)
	if err != nil {
		return err
	}
	target, err := r.readInto(ctx, len(sources))
	if err != nil {
		return err
	}
	for i, s := range sources {
		s.skip = target.Partitions[i].End
	}
	if err := r.produce(ctx, topic, target, sources, size); err != nil {
		return err
	}
	if target, err = r.readInto(ctx, len(sources)); err != nil {
		return err
	}
	for i, s := range sources {
		if end := target.Partitions[i].End; end != s.count {
			return fmt.Errorf("%s-%d has %d records instead of %d, so another client has written to it: delete the topic, and restore it again", r.Into, i, end, s.count)
		}
	}
	return nil
}

func (r *Restore) readInto(ctx context.Context, partitions int) (target format.Topic, _ error) {
	err := r.await(ctx, time.Minute, func() error {
		m, err := r.readLogs(ctx)
		if err != nil {
			return err
		}
		if len(m.Topics) == 0 || len(m.Topics[0].Partitions) < partitions {
			return fmt.Errorf("topic %s does not exist with %d partitions", r.Into, partitions)
		}
		target = m.Topics[0].Topic
		return nil
	})
	return target, err
}

// findAborted reads the whole topic, so damage shows before anything is produced. It also returns the topic's size.
func (r *Restore) findAborted(ctx context.Context, topic format.Topic) (sources []*source, size sizeByCodec, _ error) {
	for range topic.Partitions {
		sources = append(sources, &source{aborted: map[int64]bool{}, open: batch.Transactions{}})
	}
	err := r.Archive.Replay(ctx, archive.RangesOf(topic), "", func(_ store.File, pieces []archive.Piece) error {
		for _, p := range pieces {
			for _, b := range p.Batches {
				if !b.IsControl() {
					size[b.Codec()] += int64(len(b))
				}
				if t, isAborted := sources[p.Partition].open.Track(b); isAborted {
					sources[p.Partition].aborted[t.First] = true
				}
			}
		}
		r.Say("verified %s", bytesize.Format(size.total()))
		return nil
	})
	for _, s := range sources {
		for _, t := range s.open {
			s.aborted[t.First] = true
		}
		clear(s.open)
	}
	return sources, size, err
}

func (r *Restore) produce(ctx context.Context, topic, target format.Topic, sources []*source, size sizeByCodec) error {
	limit := min(max(target.Number(format.MaxMessageBytes, 0), 1024), 1<<29)
	producer, err := r.Kafka.With(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DefaultProduceTopic(r.Into), kgo.ProducerBatchCompression(size.commonest()),
		kgo.ProducerBatchMaxBytes(int32(limit)), kgo.BrokerMaxWriteBytes(1<<30), kgo.MaxBufferedBytes(int(max(32<<20, 2*limit))), kgo.StopProducerOnDataLossDetected())
	if err != nil {
		return err
	}
	defer producer.Close()
	// No record may take the place of one that fails, or a resumed attempt would skip the wrong ones.
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	send := func(record *kgo.Record) error {
		if size := sizeOf(record); size > limit {
			return fmt.Errorf("a record of %s-%d fit only while it was compressed: raise max.message.bytes of topic %s to %d or more", r.Topic, record.Partition, r.Into, size)
		}
		producer.Produce(ctx, record, func(_ *kgo.Record, err error) {
			if err != nil {
				fail(fmt.Errorf("producing to %s-%d: %w", r.Into, record.Partition, err))
			}
		})
		return ctx.Err()
	}
	var done int64
	err = r.Archive.Replay(ctx, archive.RangesOf(topic), "", func(_ store.File, pieces []archive.Piece) error {
		for _, p := range pieces {
			if err := sources[p.Partition].emit(p, send); err != nil {
				return err
			}
			done += p.Size
		}
		r.Say("produced %s of %s", bytesize.Format(min(done, size.total())), bytesize.Format(size.total()))
		return ctx.Err()
	})
	if err == nil {
		err = producer.Flush(ctx)
	}
	return cmp.Or(context.Cause(ctx), err)
}

// sizeOf is at least the size of a batch with just this record.
func sizeOf(record *kgo.Record) int64 {
	const batchOverhead, headerOverhead = 100, 10
	size := batchOverhead + len(record.Key) + len(record.Value)
	for _, header := range record.Headers {
		size += headerOverhead + len(header.Key) + len(header.Value)
	}
	return int64(size)
}

var decompressor = kgo.DefaultDecompressor()

// emit sends a piece's committed records.
func (s *source) emit(p archive.Piece, send func(*kgo.Record) error) error {
	for _, b := range p.Batches {
		t, _ := s.open.Track(b)
		isAborted := b.IsTransactional() && s.aborted[t.First]
		if b.IsControl() || isAborted {
			continue
		}
		options := kgo.ProcessFetchPartitionOpts{Offset: p.Next, DisableCRCValidation: true} // it is verified
		decoded, _ := kgo.ProcessFetchPartition(options, &kmsg.FetchResponseTopicPartition{RecordBatches: b}, decompressor, nil)
		if decoded.Err != nil {
			return fmt.Errorf("decoding %s at offset %d: %w", p.Name, b.First(), decoded.Err)
		}
		for _, record := range decoded.Records {
			if s.count++; s.count <= s.skip {
				continue
			}
			if err := send(&kgo.Record{Partition: p.Partition, Key: record.Key, Value: record.Value, Headers: record.Headers, Timestamp: record.Timestamp}); err != nil {
				return err
			}
		}
	}
	return nil
}
