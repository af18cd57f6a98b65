// Package damage compares what a backup's objects hold with what its checkpoints need, and says what the difference means for a restore.
package damage

import (
	"slices"

	"koperator.dev/koperator/internal/backup/format"
)

// span is a range of offsets, excluding to.
type span struct{ from, to int64 }

// Coverage has the offsets of each stream that some chunks hold. Its spans are sorted, and do not touch.
type Coverage map[format.Stream][]span

// Add records chunks, in any order.
func (c Coverage) Add(chunks ...format.Chunk) {
	for _, chunk := range chunks {
		c.add(chunk.Stream, span{chunk.From, chunk.To})
	}
}

// Merge adds another coverage.
func (c Coverage) Merge(other Coverage) {
	for stream, spans := range other {
		for _, s := range spans {
			c.add(stream, s)
		}
	}
}

func (c Coverage) add(stream format.Stream, s span) {
	if s.from >= s.to {
		return
	}
	spans := c[stream]
	first, _ := slices.BinarySearchFunc(spans, s.from, func(s span, from int64) int { return int(s.to - from) })
	end := first
	for ; end < len(spans) && spans[end].from <= s.to; end++ {
		s = span{min(s.from, spans[end].from), max(s.to, spans[end].to)}
	}
	c[stream] = slices.Replace(spans, first, end, s)
}

// Chunks returns each span of a stream as if it were one chunk.
func (c Coverage) Chunks(stream format.Stream) (chunks []format.Chunk) {
	for _, s := range c[stream] {
		chunks = append(chunks, format.Chunk{Stream: stream, From: s.from, To: s.to})
	}
	return chunks
}

// lacking returns the parts of a span that are not covered.
func (c Coverage) lacking(stream format.Stream, wanted span) (parts []span) {
	for _, s := range c[stream] {
		if s.from >= wanted.to {
			break
		}
		if s.from > wanted.from {
			parts = append(parts, span{wanted.from, s.from})
		}
		wanted.from = max(wanted.from, s.to)
	}
	if wanted.from < wanted.to {
		parts = append(parts, wanted)
	}
	return parts
}

// within returns the parts of a span that are covered.
func (c Coverage) within(stream format.Stream, wanted span) (parts []span) {
	for _, s := range c[stream] {
		if s.from < wanted.to && s.to > wanted.from {
			parts = append(parts, span{max(s.from, wanted.from), min(s.to, wanted.to)})
		}
	}
	return parts
}
