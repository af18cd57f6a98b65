package damage

import (
	"cmp"
	"slices"
	"time"

	"koperator.dev/koperator/internal/backup/format"
)

// entry is a partition of a checkpoint.
type entry struct {
	format.Partition
	topic string
}

func entriesOf(c *format.Checkpoint) map[format.PartitionID]entry {
	entries := map[format.PartitionID]entry{}
	for _, t := range c.Topics {
		for i, p := range t.Partitions {
			entries[t.Stream(i).PartitionID] = entry{p, t.Name}
		}
	}
	return entries
}

// Holes returns what the checkpoints from oldest to latest, or future ones, need and lack. present must cover the objects that latest knows.
func Holes(oldest, latest *format.Checkpoint, present Coverage, corrupt []format.CorruptFile) (holes []format.Hole) {
	spoiled := Coverage{}
	for _, file := range corrupt {
		spoiled.Add(file.Chunks...)
	}
	first, last := entriesOf(oldest), entriesOf(latest)
	for _, c := range latest.Progress.Copies {
		p, exists := last[c.PartitionID]
		isCurrent := exists && c.Generation >= p.Generation
		if !isCurrent && c.Used < oldest.Time.Unix() {
			continue
		}
		lost := Coverage{}
		for _, needed := range neededOf(c, first[c.PartitionID].Partition) {
			for _, part := range slices.Concat(present.lacking(c.Stream, needed), spoiled.within(c.Stream, needed)) {
				lost.add(c.Stream, part)
			}
		}
		parts := lost[c.Stream]
		if len(parts) == 0 {
			continue
		}
		hole := format.Hole{Stream: c.Stream, From: parts[0].from, To: parts[len(parts)-1].to, Existed: time.Unix(c.Began, 0).UTC()}
		hole.Topic = cmp.Or(p.topic, first[c.PartitionID].topic)
		hole.NeedsCopy = isCurrent && hole.To > p.Start
		holes = append(holes, hole)
	}
	return holes
}

// neededOf takes the stream's partition in the oldest checkpoint. Its range can precede the copy's, which begins after the last gap.
func neededOf(c format.Copy, oldest format.Partition) []span {
	if oldest.Generation != c.Generation {
		return []span{{c.From, c.To}}
	}
	return []span{{oldest.Start, oldest.End}, {max(c.From, oldest.Start), c.To}}
}

// IsNew reports whether some holes have offsets that known ones do not.
func IsNew(holes, known []format.Hole) bool {
	seen := coverageOf(known)
	return slices.ContainsFunc(holes, func(h format.Hole) bool { return len(seen.lacking(h.Stream, span{h.From, h.To})) > 0 })
}

func coverageOf(holes []format.Hole) Coverage {
	c := Coverage{}
	for _, h := range holes {
		c.add(h.Stream, span{h.From, h.To})
	}
	return c
}

// position is where a checkpoint is relative to a hole. It never falls from one checkpoint to the next.
type position int

const (
	before position = iota
	within
	after
)

func positionsOf(c *format.Checkpoint, holes []format.Hole) (positions []position) {
	entries := entriesOf(c)
	for _, h := range holes {
		p, exists := entries[h.PartitionID]
		switch {
		case !exists && c.Time.Before(h.Existed):
			positions = append(positions, before)
		case !exists || p.Generation > h.Generation:
			positions = append(positions, after)
		case p.Generation < h.Generation || p.End <= h.From:
			positions = append(positions, before)
		case p.Start >= h.To:
			positions = append(positions, after)
		default:
			positions = append(positions, within)
		}
	}
	return positions
}

// Affects reports whether a checkpoint needs offsets in any of the holes.
func Affects(c *format.Checkpoint, holes []format.Hole) bool {
	return slices.Contains(positionsOf(c, holes), within)
}

// Precedes reports whether a checkpoint is from before all holes, as all earlier ones then are.
func Precedes(c *format.Checkpoint, holes []format.Hole) bool {
	return !slices.ContainsFunc(positionsOf(c, holes), func(p position) bool { return p != before })
}

// Follows reports whether a checkpoint has left all holes behind, as all later ones then have.
func Follows(c *format.Checkpoint, holes []format.Hole) bool {
	return !slices.ContainsFunc(positionsOf(c, holes), func(p position) bool { return p != after })
}
