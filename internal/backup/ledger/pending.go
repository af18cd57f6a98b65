package ledger

import (
	"slices"

	"koperator.dev/koperator/internal/backup/format"
)

// Pending are the checkpoints whose records are still being copied, oldest first. Some never complete, for example if a topic is deleted.
type Pending struct {
	waiting []numbered
	count   int
}

type numbered struct {
	*format.Checkpoint
	number int
}

// Add thins out the older checkpoints: every second one waits twice as long, every fourth one four times, and so on. Few are in memory,
// and some complete however far the workers are behind.
func (p *Pending) Add(c *format.Checkpoint) {
	p.count++
	p.waiting = slices.DeleteFunc(p.waiting, func(w numbered) bool {
		lowestBit := w.number & -w.number
		return p.count-w.number > 2*lowestBit
	})
	p.waiting = append(p.waiting, numbered{c, p.count})
}

func (p *Pending) IsEmpty() bool { return len(p.waiting) == 0 }

// Take removes and returns the oldest checkpoint that misses nothing, and drops those before it. Otherwise it says what the newest misses.
func (p *Pending) Take(l *Ledger) (_ *format.Checkpoint, missing string) {
	for i, w := range p.waiting {
		if missing = l.Missing(w.Checkpoint); missing == "" {
			p.waiting = slices.Delete(p.waiting, 0, i+1)
			return w.Checkpoint, ""
		}
	}
	return nil, missing
}
