package targetplan

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/task"
)

// LastCheckpoints returns the last checkpoint with records of each requested topic that is gone in the latest one, or was recreated and never written to.
// It does not choose between two deletions: the later one may only have freed the name, and hold a few stray records.
func LastCheckpoints(latest *format.Checkpoint, request task.Restore, losses []ledger.Loss) (map[string]time.Time, error) {
	found := map[string]time.Time{}
	for _, loss := range losses {
		isIntact := slices.ContainsFunc(latest.Topics, func(t format.Topic) bool { return t.Name == loss.Topic && wasWritten(t) })
		if isIntact || !slices.Contains(request.Sources(), loss.Topic) {
			continue
		}
		if other, isKnown := found[loss.Topic]; isKnown && !other.Equal(loss.Before) {
			return nil, fmt.Errorf("topic %s has lost its records more than once, so restore it alone: %s for those that it had then, or to %s for the later ones",
				loss.Topic, SetTime(loss.Before), format.Stamp(other))
		}
		found[loss.Topic] = loss.Before
	}
	return found, nil
}

// Merge returns a checkpoint that has each topic, with its groups' positions, from its own checkpoint. Its time is the earliest of them.
func Merge(byTopic map[string]*format.Checkpoint) *format.Checkpoint {
	earliest := slices.MinFunc(slices.Collect(maps.Values(byTopic)), func(a, b *format.Checkpoint) int { return a.Time.Compare(b.Time) })
	merged := &format.Checkpoint{
		Owner: earliest.Owner, Time: earliest.Time, ACLs: earliest.ACLs,
		GroupSettings: map[string]map[string]string{}, HasQueues: earliest.HasQueues, HasGroupSettings: earliest.HasGroupSettings,
	}
	for _, topic := range slices.Sorted(maps.Keys(byTopic)) {
		c := byTopic[topic]
		merged.Topics = append(merged.Topics, Sources(c, task.Restore{Topic: topic})...)
		merged.Groups = addOffsets(merged.Groups, c.Groups, topic)
		merged.Queues = addOffsets(merged.Queues, c.Queues, topic)
		maps.Copy(merged.GroupSettings, c.GroupSettings)
	}
	return merged
}

func addOffsets(groups, from []format.Group, topic string) []format.Group {
	for _, g := range from {
		g.Offsets = slices.DeleteFunc(slices.Clone(g.Offsets), func(o format.Offset) bool { return o.Topic != topic })
		if len(g.Offsets) == 0 {
			continue
		}
		if i := slices.IndexFunc(groups, func(known format.Group) bool { return known.Name == g.Name }); i >= 0 {
			groups[i].Offsets = append(groups[i].Offsets, g.Offsets...)
			continue
		}
		groups = append(groups, g)
	}
	return groups
}
