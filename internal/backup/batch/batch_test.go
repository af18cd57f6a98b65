package batch_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/testenv/batches"
)

func TestNext(t *testing.T) {
	data := batches.Join(batches.Plain(5, 8), batches.Plain(8, 9))
	b, rest, err := batch.Next(data)
	if err != nil || b.First() != 5 || b.End() != 8 || len(b)+len(rest) != len(data) {
		t.Fatalf("got offsets %d to %d, and %v", b.First(), b.End(), err)
	}
	for size := range len(b) {
		if _, _, err := batch.Next(data[:size]); !errors.Is(err, batch.ErrPartial) {
			t.Errorf("%d bytes: %v", size, err)
		}
	}
	for position, want := range map[int]string{16: "message format 3", len(b) - 1: "wrong checksum"} {
		damaged := slices.Clone(data)
		damaged[position] ^= 1
		if _, _, err := batch.Next(damaged); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("byte %d: got %v, want %s", position, err, want)
		}
	}
}

func TestRebaseKeepsGenerationsApart(t *testing.T) {
	seen := map[int64]bool{7: true}
	b := batches.Transactional(0, 2, 7)
	for range 3 {
		b.Rebase()
		if _, _, err := batch.Next(b); err != nil || b.LeaderEpoch() != 0 || b.ProducerID() < 1<<48 || seen[b.ProducerID()] {
			t.Fatalf("epoch %d, producer %d, %v", b.LeaderEpoch(), b.ProducerID(), err)
		}
		seen[b.ProducerID()] = true
	}
	anonymous := batches.Plain(0, 1)
	if anonymous.Rebase(); anonymous.ProducerID() != -1 {
		t.Errorf("a batch without a producer has the ID %d", anonymous.ProducerID())
	}
}

func TestTransactions(t *testing.T) {
	open := batch.Transactions{}
	var aborted []int64
	track := func(all ...batch.Batch) {
		for _, b := range all {
			if transaction, isAborted := open.Track(b); isAborted {
				aborted = append(aborted, transaction.First)
			}
		}
	}
	track(batches.Abort(0, 9), batches.Transactional(1, 2, 1), batches.Transactional(2, 3, 2), batches.Transactional(3, 4, 1), batches.Plain(4, 5),
		batches.Abort(5, 1), batches.Commit(6, 2), batches.Transactional(7, 8, 2), batches.Transactional(8, 9, 1), batches.CleanedMarker(9, 1))
	left := open.Sorted()
	if want := []batch.Transaction{{ProducerID: 2, ProducerEpoch: 5, First: 7}, {ProducerID: 1, ProducerEpoch: 5, First: 8}}; !slices.Equal(left, want) {
		t.Fatalf("open: %v, want %v", left, want)
	}
	marker, _, err := batch.Next(left[0].AbortMarker(10, time.Unix(1, 0)))
	if err != nil {
		t.Fatal(err)
	}
	if track(marker); !slices.Equal(aborted, []int64{1, 7}) || len(open) != 1 {
		t.Errorf("aborted: %v; open: %v", aborted, open)
	}
}
