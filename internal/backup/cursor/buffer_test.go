package cursor_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/cursor"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/testenv/batches"
)

func TestObjectsHoldManyPartitionsOfOneLifetime(t *testing.T) {
	type config = map[string]string
	buffer := cursor.Buffer{ObjectSize: 1 << 20, QuietSize: 150}
	for name, settings := range map[string]config{
		"week": {format.RetentionMs: "604800000"}, "six-days": {format.RetentionMs: "518400000"}, "quiet": {format.RetentionMs: "604800000"},
		"unlimited": {}, "sized": {format.RetentionBytes: "100"}, "a-repartition": {}, "compacted": {format.CleanupPolicy: "compact"},
	} {
		all := []batch.Batch{batches.Plain(0, 2), batches.Plain(2, 3), batches.Plain(5, 6)}
		if name == "quiet" {
			all = all[:1]
		}
		for _, b := range all {
			stream := format.Stream{PartitionID: format.PartitionID{TopicID: name}}
			buffer.Add(format.Chunk{Stream: stream, From: b.First(), To: b.End()}, b, cursor.LifetimeOf(format.Topic{Name: name, Effective: settings}))
		}
	}
	buffer.EndInterval()
	var objects []*cursor.Object
	for o := buffer.Take(); o != nil; o = buffer.Take() {
		objects = append(objects, o)
	}
	if len(objects) != 6 || len(objects[0].Chunks) != 4 {
		t.Fatalf("got %d objects, the first with %+v", len(objects), objects[0].Chunks)
	}
	joined := objects[0].Chunks[0]
	if found, err := joined.Batches(bytes.Join(objects[0].Parts, nil)[:joined.Size]); err != nil || len(found) != 2 {
		t.Errorf("a chunk before a gap has %d batches (%v)", len(found), err)
	}
}

// Uploads end in any order.
func TestParallelUploadsLeaveNoHole(t *testing.T) {
	random, buffer := rand.New(rand.NewPCG(1, 2)), cursor.Buffer{ObjectSize: 1000}
	var fetched, stored [30]int64
	var uploads []*cursor.Object
	var most int
	for round := 0; round < 500 || fetched != stored; round++ {
		for _, i := range random.Perm(len(fetched)) {
			id, size := format.PartitionID{TopicID: fmt.Sprint(i % 3), Partition: int32(i)}, 1+random.Int64N(400)
			if round < 500 && buffer.HasRoom(id) {
				buffer.Add(format.Chunk{Stream: format.Stream{PartitionID: id}, From: fetched[i], To: fetched[i] + size}, make([]byte, size), 1)
				fetched[i] += size
			}
		}
		if round%100 == 0 {
			buffer.EndInterval()
		}
		for o := buffer.Take(); o != nil; o = buffer.Take() {
			uploads = append(uploads, o)
		}
		if len(uploads) == 0 {
			t.Fatalf("nothing is uploaded in round %d", round)
		}
		most = max(most, len(uploads))
		i := random.IntN(len(uploads))
		for _, c := range uploads[i].Chunks {
			if c.From != stored[c.Partition] || fetched[c.Partition]-c.From > 3*buffer.ObjectSize {
				t.Fatalf("partition %d is stored up to %d and fetched up to %d, and gets %+v", c.Partition, stored[c.Partition], fetched[c.Partition], c)
			}
			stored[c.Partition] = c.To
		}
		buffer.Done(uploads[i])
		uploads = slices.Delete(uploads, i, i+1)
	}
	if most < 8 {
		t.Errorf("at most %d uploads were under way", most)
	}
}

// copyBacklog simulates a minute of a broker that delivers a rate in fetches of a size, and a destination that takes 30 ms for a request and
// 25 MiB/s on each connection. A byte stands for a KiB. It returns the rate stored, the average object and the most memory held, in MiB.
func copyBacklog(partitions, brokerRate, fetchMiB int) (rate, objectSize, mostHeld int64) {
	const mib, duration = 1 << 10, 60_000
	fetchSize := fetchMiB * mib
	buffer, ends := cursor.Buffer{ObjectSize: 16 * mib}, map[int][]*cursor.Object{}
	offsets, turns := make([]int64, partitions), make([]format.PartitionID, partitions)
	for i := range turns {
		turns[i].Partition = int32(i)
	}
	var held, stored, objects int64
	for now, nextFetch := 0, 0; now < duration; now++ {
		for _, o := range ends[now] {
			buffer.Done(o)
			held -= format.SizeOf(o.Chunks)
			stored += format.SizeOf(o.Chunks)
			objects++
		}
		if i := slices.IndexFunc(turns, buffer.HasRoom); i >= 0 && now >= nextFetch {
			id := turns[i]
			buffer.Add(format.Chunk{Stream: format.Stream{PartitionID: id}, From: offsets[id.Partition], To: offsets[id.Partition] + 1}, make([]byte, fetchSize), 1)
			offsets[id.Partition]++
			turns = append(slices.Delete(turns, i, i+1), id)
			held += int64(fetchSize)
			nextFetch = now + 1000*fetchSize/(brokerRate*mib)
		}
		for o := buffer.Take(); o != nil; o = buffer.Take() {
			end := now + 30 + int(1000*format.SizeOf(o.Chunks)/(25*mib))
			ends[end] = append(ends[end], o)
		}
		mostHeld = max(mostHeld, held)
	}
	return stored * 1000 / duration / mib, stored / objects / mib, mostHeld / mib
}

func TestABacklogFeedsManyConnectionsWithinItsMemory(t *testing.T) {
	for _, partitions := range []int{12, 100} {
		for _, fetchMiB := range []int{1, 4, 5, 8} {
			if rate, _, held := copyBacklog(partitions, 300, fetchMiB); rate < 225 || held > 120 {
				t.Errorf("%d partitions in fetches of %d MiB are stored at %d MiB/s, with up to %d MiB in memory", partitions, fetchMiB, rate, held)
			}
		}
	}
}

// Each object costs a request.
func TestObjectsStayLargeUnlessSmallOnesAreFaster(t *testing.T) {
	for partitions, want := range map[int]int64{1: 23, 100: 95} {
		if rate, size, _ := copyBacklog(partitions, 100, 1); rate < want || size < 16 {
			t.Errorf("%d partitions are stored at %d MiB/s, in objects of %d MiB", partitions, rate, size)
		}
	}
}
