package cursor

import (
	"cmp"
	"maps"
	"slices"
)

// class is what the partitions in one object have in common.
type class struct {
	Lifetime
	// Kafka deletes whole segments, and a quiet partition takes up to a week to close one.
	isQuiet bool
}

// group has the queues of one class that can be uploaded now.
type group struct {
	queues []*queue
	size   int64
	// topics has the bytes of each topic ID.
	topics map[string]int64
}

// choose returns the queues for the next object, in the order in which they should fill it.
func (b *Buffer) choose(size int64) []*queue {
	if b.due > 0 {
		if due := b.groups(func(q *queue) bool { return q.entries[0].isDue }); len(due) > 0 {
			return due[0].byTopicSize()
		}
	}
	if b.size < size {
		return nil
	}
	groups := b.groups(func(*queue) bool { return true })
	for _, g := range groups {
		if slices.Max(slices.Collect(maps.Values(g.topics))) >= size {
			return g.byTopicSize()
		}
	}
	if len(groups) == 0 || b.size < uploadFrom*b.ObjectSize {
		return nil
	}
	// If most of the buffer waits for its partitions' uploads, the rest would make tiny objects.
	if groups[0].size < b.ObjectSize/backlogDivisor && b.IsUploading() {
		return nil
	}
	return groups[0].byTopicSize()
}

// groups returns the largest first.
func (b *Buffer) groups(isWanted func(*queue) bool) []*group {
	byClass := map[class]*group{}
	for _, q := range b.queues {
		if q.isUploading || len(q.entries) == 0 || !isWanted(q) {
			continue
		}
		c := class{q.lifetime, q.lifetime > 0 && max(q.current, q.previous) < b.QuietSize}
		if byClass[c] == nil {
			byClass[c] = &group{topics: map[string]int64{}}
		}
		g := byClass[c]
		g.queues = append(g.queues, q)
		g.size += q.size
		g.topics[q.id.TopicID] += q.size
	}
	return slices.SortedFunc(maps.Values(byClass), func(a, b *group) int { return cmp.Compare(b.size, a.size) })
}

// byTopicSize puts the largest topic first, and within it the largest partition.
func (g *group) byTopicSize() []*queue {
	slices.SortFunc(g.queues, func(a, b *queue) int {
		if a.id.TopicID == b.id.TopicID {
			return cmp.Or(cmp.Compare(b.size, a.size), a.id.Compare(b.id))
		}
		return cmp.Or(cmp.Compare(g.topics[b.id.TopicID], g.topics[a.id.TopicID]), a.id.Compare(b.id))
	})
	return g.queues
}
