package damage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/reconcile"
)

// Extent says which checkpoints some holes affect.
type Extent struct {
	// Affected is the number of checkpoints between Before and After, which are the nearest intact ones, or zero.
	Affected      int
	Before, After time.Time
}

// Describe says what is damaged, what Kafka no longer has, and which checkpoints remain. It is empty if all checkpoints can be restored.
func Describe(f format.Findings, extent Extent, latest *format.Checkpoint) string {
	if extent.Affected == 0 {
		return describeCheckpoints(f)
	}
	text := fmt.Sprintf("%s, so %d checkpoints cannot restore %s. %s", causeOf(f), extent.Affected, namesOf(f.Holes), extent.remainder())
	if gone := goneFromKafka(f.Holes, latest); len(gone) > 0 {
		text += ". Kafka no longer has " + namesOf(gone) + ": bring the file back if you can"
	}
	if Affects(latest, f.Holes) {
		return text + ". What Kafka still has is being copied again"
	}
	return text
}

func causeOf(f format.Findings) string {
	holes := coverageOf(f.Holes)
	isInHole := func(c format.Chunk) bool { return len(holes.within(c.Stream, span{c.From, c.To})) > 0 }
	for _, file := range f.Corrupt {
		hasNoIndex := len(file.Chunks) == 0 && strings.HasPrefix(file.Key, format.ObjectsDir)
		if hasNoIndex || slices.ContainsFunc(file.Chunks, isInHole) {
			return file.Key + " is corrupted"
		}
	}
	if len(unnamedOf(f).Ranges) > 0 {
		return "many files are corrupted"
	}
	return "a file is missing"
}

func describeCheckpoints(f format.Findings) string {
	var times []string
	if u := unnamedOf(f); !u.From.IsZero() {
		times = append(times, fmt.Sprintf("some from %s to %s", format.Stamp(u.From), format.Stamp(u.Until)))
	}
	for _, file := range f.Corrupt {
		if strings.HasPrefix(file.Key, format.CheckpointsDir) {
			times = append(times, format.Stamp(format.TimeOf(file.Key)))
		}
	}
	if len(times) == 0 {
		return ""
	}
	return "these checkpoints are corrupted, and all others are intact: " + reconcile.List(times, mostNames)
}

func (e Extent) remainder() string {
	switch {
	case e.Before.IsZero() && e.After.IsZero():
		return "No checkpoint is intact"
	case e.After.IsZero():
		return "Checkpoints until " + format.Stamp(e.Before) + " are intact"
	case e.Before.IsZero():
		return "Checkpoints from " + format.Stamp(e.After) + " are intact"
	}
	return fmt.Sprintf("Checkpoints until %s and from %s are intact", format.Stamp(e.Before), format.Stamp(e.After))
}

// goneFromKafka returns the parts of the holes that a new copy cannot bring back.
func goneFromKafka(holes []format.Hole, latest *format.Checkpoint) (gone []format.Hole) {
	entries, copies := entriesOf(latest), ledger.New(latest.Progress)
	for _, h := range holes {
		if p, exists := entries[h.PartitionID]; exists {
			h.To = min(h.To, copiedAgainFrom(h, p.Start, copies.Copies(h.PartitionID)))
		}
		if h.From < h.To {
			gone = append(gone, h)
		}
	}
	return gone
}

// copiedAgainFrom returns the offset from which the next generation has the same records, or will have them.
func copiedAgainFrom(h format.Hole, logStart int64, copies []format.Copy) int64 {
	next := slices.IndexFunc(copies, func(c format.Copy) bool { return c.Generation > h.Generation })
	switch {
	case next < 0:
		return logStart
	case copies[next].IsTruncated:
		return h.To
	}
	return copies[next].From
}

// mostNames keeps a description within the limit of a condition's message.
const mostNames = 3

func namesOf(holes []format.Hole) string {
	names := make([]string, len(holes))
	for i, h := range holes {
		names[i] = fmt.Sprintf("%s-%d (offsets %d to %d)", cmp.Or(h.Topic, h.TopicID), h.Partition, h.From, h.To-1)
	}
	slices.Sort(names)
	return reconcile.List(names, mostNames)
}
