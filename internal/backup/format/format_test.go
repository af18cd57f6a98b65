package format_test

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/testenv/batches"
)

func object(t testing.TB) []byte {
	return batches.Object(t, batches.NewChunk(format.Stream{Generation: 1}, 0, batches.Plain(0, 2), batches.Transactional(2, 4, 1), batches.Commit(4, 1)),
		batches.NewChunk(format.Stream{Generation: 2}, 7, batches.Compacted(9, 12)))
}

// read does what a restore does with an object, and returns its batches.
func read(data []byte) (all []batch.Batch, _ error) {
	chunks, err := format.ReadHeader(data, int64(len(data)))
	if err != nil {
		return nil, err
	}
	for _, c := range chunks {
		found, err := c.Batches(data[c.Position:][:c.Size])
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

func TestEveryChangeOfAnObjectIsNoticed(t *testing.T) {
	data := object(t)
	want, err := read(data)
	if err != nil || len(want) != 4 {
		t.Fatalf("%d batches, %v", len(want), err)
	}
	for i := range data {
		changed := slices.Clone(data)
		changed[i] ^= 0x10
		// Some bytes of gzip, such as its time, have no effect.
		if got, err := read(changed); !errors.Is(err, format.ErrDamaged) && !slices.EqualFunc(got, want, slices.Equal) {
			t.Errorf("byte %d: %v", i, err)
		}
		if _, err := read(data[:i]); !errors.Is(err, format.ErrDamaged) {
			t.Errorf("%d bytes: %v", i, err)
		}
	}
}

func TestInvalidCheckpointsAreRefused(t *testing.T) {
	for want, document := range map[string]any{
		"upgrade Koperator":   map[string]any{"version": 2, "topics": "another type"},
		"not a checkpoint":    map[string]any{},
		`"../etc" is invalid`: format.Checkpoint{Version: 1, Time: time.Unix(1, 0), Topics: []format.Topic{{Name: "../etc", Partitions: make([]format.Partition, 1)}}},
		"invalid offsets":     format.Checkpoint{Version: 1, Time: time.Unix(1, 0), Topics: []format.Topic{{Name: "a", Partitions: []format.Partition{{Start: 2, End: 1}}}}},
	} {
		packed, _ := format.Pack(document)
		if _, err := format.ReadCheckpoint(packed); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestKeys(t *testing.T) {
	at := time.Date(2027, 3, 1, 15, 5, 0, 100, time.FixedZone("", 3600))
	if key := format.ObjectKey(at, 2); key != "data/20270301T140500.000000100Z-2.batches" || !format.TimeOf(key).Equal(at) {
		t.Errorf("the key is %s", key)
	}
	if !format.TimeOf(format.CheckpointKey(at) + ".bak").IsZero() {
		t.Error("a user's copy counts as a checkpoint")
	}
	if owner := (format.Owner{ClusterID: "_a_b-c", Namespace: "kafka", Name: "orders.v2"}); format.OwnerOf(owner.Key()) != owner {
		t.Errorf("the owner is %v", format.OwnerOf(owner.Key()))
	}
}

// FuzzFormat also passes its input inside valid checksums, which random changes would never get past.
func FuzzFormat(f *testing.F) {
	f.Add(object(f))
	f.Add(batches.Join(batches.Transactional(0, 2, 1), batches.Abort(2, 1)))
	f.Add([]byte(`{"version":1,"time":"2027-01-01T00:00:00Z","topics":[{"name":"a","partitions":[{"start":1,"end":2}]}],"chunks":[{"from":0,"to":1,"size":0}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		_, _ = read(data)
		if packed, err := format.Pack(json.RawMessage(data)); err == nil {
			_, _ = format.ReadCheckpoint(packed)
			_, _ = read(append(binary.BigEndian.AppendUint32([]byte("KOPB"), uint32(len(packed))), packed...))
		}
		if data = slices.Clone(data); len(data) > 21 {
			binary.BigEndian.PutUint32(data[8:], uint32(len(data)-12))
			binary.BigEndian.PutUint32(data[17:], batch.Checksum(data[21:]))
		}
		found, _ := format.Chunk{To: math.MaxInt64, Checksum: batch.Checksum(data)}.Batches(data)
		for _, b := range found {
			batch.Transactions{b.ProducerID(): {}}.Track(b)
			b.Rebase()
			if _, _, err := batch.Next(b); err != nil {
				t.Errorf("a rebased batch is invalid: %v", err)
			}
		}
	})
}
