package targetplan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// Positions are what a restore gives back to groups.
type Positions struct {
	Groups, Queues []format.Group
	Settings       map[string]map[string]string
	// repeats is the most jobs that the queues had finished behind their positions.
	repeats int64
}

// PositionsOf returns those in the topics that a request restores under their own names. None is beyond its partition's end, where a
// consumer would reset it.
func PositionsOf(c *format.Checkpoint, request task.Restore) Positions {
	partitions := map[string][]format.Partition{}
	for _, t := range Sources(c, request) {
		if request.TargetOf(t.Name) == t.Name {
			partitions[t.Name] = t.Partitions
		}
	}
	p := Positions{Groups: within(c.Groups, partitions), Queues: within(c.Queues, partitions), Settings: maps.Clone(c.GroupSettings)}
	for _, queue := range p.Queues {
		for i := range queue.Offsets {
			o := &queue.Offsets[i]
			log := partitions[o.Topic][o.Partition]
			// Kafka stores a start only with the first finished job. One that began at the latest record may have pending jobs before it.
			isUntouched := o.Offset < 0 && kafka.StartsAtEarliest(c.GroupSettings[queue.Name])
			o.Offset = max(o.Offset, log.Start)
			if !isUntouched {
				p.repeats += max(0, log.End-o.Offset-o.Pending)
			}
		}
	}
	if request.Topic != "" {
		names := p.names()
		maps.DeleteFunc(p.Settings, func(group string, _ map[string]string) bool { return !slices.Contains(names, group) })
	}
	return p
}

func within(all []format.Group, partitions map[string][]format.Partition) (groups []format.Group) {
	for _, g := range all {
		restored := format.Group{Name: g.Name, Stale: g.Stale}
		for _, o := range g.Offsets {
			if o.Partition >= 0 && int(o.Partition) < len(partitions[o.Topic]) {
				o.Offset = min(o.Offset, partitions[o.Topic][o.Partition].End)
				restored.Offsets = append(restored.Offsets, o)
			}
		}
		if len(restored.Offsets) > 0 {
			groups = append(groups, restored)
		}
	}
	return groups
}

func (p Positions) names() (names []string) {
	for _, g := range slices.Concat(p.Groups, p.Queues) {
		names = append(names, g.Name)
	}
	return names
}

// In returns the positions in a topic by partition, in ascending order, for the caller to change.
func (p Positions) In(topic string) map[int32][]*int64 {
	offsets := map[int32][]*int64{}
	for _, g := range slices.Concat(p.Groups, p.Queues) {
		for i := range g.Offsets {
			if o := &g.Offsets[i]; o.Topic == topic {
				offsets[o.Partition] = append(offsets[o.Partition], &o.Offset)
			}
		}
	}
	for _, inPartition := range offsets {
		slices.SortFunc(inPartition, func(a, b *int64) int { return cmp.Compare(*a, *b) })
	}
	return offsets
}

// describeGroups says what the consumers get back, and what they must do.
func (p *Plan) describeGroups() (lines []string) {
	positions := PositionsOf(p.checkpoint, p.request)
	names := positions.names()
	if !p.isWholeCluster() && len(names) > 0 {
		lines = append(lines, "These groups resume at the same record, and keep their positions in other topics: "+listOf(names)+".")
		if active := slices.DeleteFunc(names, func(name string) bool { return !slices.Contains(p.target.Active, name) }); len(active) > 0 {
			lines = append(lines, "STOP THE CONSUMERS of these groups first. They may fail while the topics deny them, and the restore waits until the groups have no members: "+reconcile.List(active, 100)+".")
		}
	}
	if len(positions.Queues) > 0 {
		lines = append(lines, fmt.Sprintf("Queues miss no job that was pending at the checkpoint. Up to %d finished jobs may run again, and so do those finished since.", positions.repeats))
	}
	if p.request.TargetOf(p.request.Topic) != p.request.Topic {
		return append(lines, "The topic gets another name, so no group is restored.")
	}
	if !p.checkpoint.HasQueues {
		lines = append(lines, "This backup is too old to have the positions of queues (share groups): set them with kubectl koperator seek before their workers start.")
	}
	if !p.checkpoint.HasGroupSettings {
		lines = append(lines, "This backup lacks the settings of groups, so only those in KafkaUsers come back.")
	}
	return lines
}
