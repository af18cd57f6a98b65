package restore

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/kafkaclient"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/targetplan"
	"koperator.dev/koperator/internal/units"
)

// source is one partition of the topic to produce.
type source struct {
	// aborted has the first offsets of the transactions that did not commit.
	aborted map[int64]bool
	open    batch.Transactions
	// count is the committed records so far. The first skip of them are already in the target.
	count, skip int64
	// positions are those of groups that no record has reached yet, in ascending order.
	positions []*int64

	target     *kafkaclient.Appender
	unsent     []batch.Record
	unsentSize int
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

// Produce writes the committed records into the prepared topics, and moves their groups to the same records. No client can write to the
// topics, so each partition's end offset says where an interrupted attempt has stopped.
func (r *Restore) Produce(ctx context.Context, progress func(done, total int64)) error {
	topics := targetplan.Sources(r.Checkpoint, r.Restore)
	if len(topics) < len(r.Sources()) {
		return fmt.Errorf("the checkpoint lacks one of the topics %s", strings.Join(r.Sources(), ", "))
	}
	sources, sizes := make([][]*source, len(topics)), make([]sizeByCodec, len(topics))
	var total, finished int64
	for i, topic := range topics {
		var err error
		if sources[i], sizes[i], err = r.findAborted(ctx, topic); err != nil {
			return err
		}
		total += sizes[i].total()
	}
	positions := targetplan.PositionsOf(r.Checkpoint, r.Restore)
	for i, topic := range topics {
		for partition, offsets := range positions.In(topic.Name) {
			sources[i][partition].positions = offsets
		}
		report := func(done int64) { progress(min(finished+done, total), total) }
		if err := r.produceTopic(ctx, topic, sources[i], sizes[i].commonest(), report); err != nil {
			return err
		}
		finished += sizes[i].total()
	}
	return r.restoreGroups(ctx, positions)
}

func (r *Restore) produceTopic(ctx context.Context, topic format.Topic, sources []*source, codec kgo.CompressionCodec, progress func(done int64)) error {
	name := r.TargetOf(topic.Name)
	target, err := r.readInto(ctx, name, len(sources))
	if err != nil {
		return err
	}
	if err := r.connect(ctx, sources, target, codec); err != nil {
		return err
	}
	if err := r.produce(ctx, topic, sources, progress); err != nil {
		return err
	}
	if target, err = r.readInto(ctx, name, len(sources)); err != nil {
		return err
	}
	for i, s := range sources {
		if end := target.Partitions[i].End; end != s.count {
			return fmt.Errorf("%s-%d has %d records instead of %d, so another client has written to it: delete the topic, and restore it again", name, i, end, s.count)
		}
		s.translate(math.MaxInt64)
	}
	return nil
}

// translate gives the next record's new offset to the positions up to its old one.
func (s *source) translate(old int64) {
	for len(s.positions) > 0 && *s.positions[0] <= old {
		*s.positions[0] = s.count
		s.positions = s.positions[1:]
	}
}

func (r *Restore) readInto(ctx context.Context, name string, partitions int) (target kafkaclient.Topic, _ error) {
	err := r.await(ctx, time.Minute, func() error {
		m, err := r.readLogs(ctx)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(m.Topics, func(t kafkaclient.Topic) bool { return t.Name == name })
		if i < 0 || len(m.Topics[i].Partitions) < partitions {
			return fmt.Errorf("topic %s does not exist with %d partitions", name, partitions)
		}
		target = m.Topics[i]
		return nil
	})
	return target, err
}

// findAborted reads the whole topic, so damage shows before anything is produced. It also returns the topic's size.
func (r *Restore) findAborted(ctx context.Context, topic format.Topic) (sources []*source, size sizeByCodec, _ error) {
	for range topic.Partitions {
		sources = append(sources, &source{aborted: map[int64]bool{}, open: batch.Transactions{}})
	}
	err := r.archiveOf(topic.Name).Replay(ctx, archive.RangesOf(topic), "", func(_ store.File, pieces []archive.Piece) error {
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
		r.Say("verified %s", units.FormatBytes(size.total()))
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

func (r *Restore) connect(ctx context.Context, sources []*source, target kafkaclient.Topic, codec kgo.CompressionCodec) error {
	compressor, err := kgo.DefaultCompressor(codec)
	if err != nil {
		return err
	}
	var producer batch.Producer
	err = r.await(ctx, time.Minute, func() (err error) {
		producer.ID, producer.Epoch, err = r.Kafka.ProducerID(ctx)
		return err
	})
	if err != nil {
		return fmt.Errorf("getting a producer ID: %w", err)
	}
	for i, s := range sources {
		s.skip = target.Partitions[i].End
		s.target = &kafkaclient.Appender{Client: r.Kafka, Topic: target, Partition: int32(i), Producer: producer, Compressor: compressor}
	}
	return nil
}

const (
	// batchSize is below the smallest segment that Kafka allows.
	batchSize = 512 << 10
	// parallelPartitions are produced to at once.
	parallelPartitions = 16
)

func (r *Restore) produce(ctx context.Context, topic format.Topic, sources []*source, progress func(done int64)) error {
	var done int64
	return r.archiveOf(topic.Name).Replay(ctx, archive.RangesOf(topic), "", func(_ store.File, pieces []archive.Piece) error {
		progress(done)
		byPartition := map[int32][]archive.Piece{}
		for _, p := range pieces {
			byPartition[p.Partition] = append(byPartition[p.Partition], p)
			done += p.Size
		}
		all, ctx := errgroup.WithContext(ctx)
		all.SetLimit(parallelPartitions)
		for partition, pieces := range byPartition {
			all.Go(func() error { return sources[partition].emit(ctx, pieces) })
		}
		return all.Wait()
	})
}

// emit sends the committed records of some pieces.
func (s *source) emit(ctx context.Context, pieces []archive.Piece) error {
	for _, p := range pieces {
		for _, b := range p.Batches {
			t, _ := s.open.Track(b)
			isAborted := b.IsTransactional() && s.aborted[t.First]
			if b.IsControl() || isAborted {
				continue
			}
			records, err := b.Records()
			if err != nil {
				return fmt.Errorf("decoding %s at offset %d: %w", p.Name, b.First(), err)
			}
			if err := s.add(ctx, slices.DeleteFunc(records, func(r batch.Record) bool { return r.Offset < p.Next })); err != nil {
				return err
			}
		}
	}
	return s.flush(ctx)
}

func (s *source) add(ctx context.Context, records []batch.Record) error {
	for _, record := range records {
		s.translate(record.Offset)
		s.count++
		if s.count <= s.skip {
			continue
		}
		if s.unsentSize+record.Size > batchSize {
			if err := s.flush(ctx); err != nil {
				return err
			}
		}
		s.unsent = append(s.unsent, record)
		s.unsentSize += record.Size
	}
	return nil
}

func (s *source) flush(ctx context.Context) error {
	if len(s.unsent) == 0 {
		return nil
	}
	err := s.target.Append(ctx, s.unsent)
	s.unsent = nil
	s.unsentSize = 0
	return err
}
