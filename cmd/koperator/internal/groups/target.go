package groups

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"koperator.dev/koperator/cmd/koperator/internal/records"
	"koperator.dev/koperator/internal/kafka"
)

// Target is where a seek goes. Exactly one field is set.
type Target struct {
	IsEarliest, IsLatest bool
	Time                 time.Time
	Offset               *int64
	// Offsets name their partitions, as the command that undoes a seek does.
	Offsets map[kafka.TopicPartition]int64
	By      int64
}

var exactOffset = regexp.MustCompile(`^([a-zA-Z0-9._-]+):(\d{1,9})=(\d{1,18})$`)

// ParseTarget reads the value of --to.
func ParseTarget(text string, now time.Time) (Target, error) {
	text = strings.TrimSpace(text)
	switch strings.ToLower(text) {
	case "earliest", "start", "beginning":
		return Target{IsEarliest: true}, nil
	case "latest", "end":
		return Target{IsLatest: true}, nil
	}
	if offset, err := strconv.ParseInt(text, 10, 64); err == nil {
		if offset < 0 || text[0] == '+' {
			return Target{}, fmt.Errorf("an offset has no sign: to move by a count, write --by %s", text)
		}
		return Target{Offset: &offset}, nil
	}
	if strings.Contains(text, "=") {
		return parseOffsets(text)
	}
	at, err := records.ParseTime(text, now)
	if err != nil {
		return Target{}, fmt.Errorf("--to takes earliest, latest, an offset or a time: %w", err)
	}
	return Target{Time: at}, nil
}

func parseOffsets(text string) (Target, error) {
	target := Target{Offsets: map[kafka.TopicPartition]int64{}}
	for item := range strings.SplitSeq(text, ",") {
		match := exactOffset.FindStringSubmatch(strings.TrimSpace(item))
		if match == nil {
			return Target{}, fmt.Errorf("%q is not TOPIC:PARTITION=OFFSET, such as pay.orders:0=42", item)
		}
		partition, _ := strconv.Atoi(match[2]) // the pattern limits both numbers
		key := kafka.TopicPartition{Topic: match[1], Partition: int32(partition)}
		if _, isRepeated := target.Offsets[key]; isRepeated {
			return Target{}, fmt.Errorf("--to names %s:%d twice: keep one", key.Topic, key.Partition)
		}
		target.Offsets[key], _ = strconv.ParseInt(match[3], 10, 64)
	}
	return target, nil
}

// Move is a change of one position. From is -1 if the group has none.
type Move struct {
	kafka.TopicPartition
	From, To int64
	// Distance counts only the offsets that still exist. It is negative for a replay.
	Distance int64
}

// candidate is a partition that a seek may move.
type candidate struct {
	kafka.TopicPartition
	from int64
	log  records.Span
	// atTime is the offset at the target's time.
	atTime int64
}

// plan decides the moves. It refuses what would probably skip more than was meant.
func (t Target) plan(all []candidate) ([]Move, error) {
	if t.Offset != nil && len(all) > 1 {
		return nil, errors.New("an offset belongs to one partition: add --partition, and --topic if the group reads several")
	}
	var moves []Move
	for _, c := range all {
		to, isMoved := t.offsetIn(c)
		if !isMoved {
			continue
		}
		if to < c.log.From || to > c.log.To {
			return nil, fmt.Errorf("%s-%d has no offset %d: choose one from %d to %d", c.Topic, c.Partition, to, c.log.From, c.log.To)
		}
		moves = append(moves, Move{c.TopicPartition, c.from, to, to - max(c.from, c.log.From)})
	}
	if t.By > 0 && len(moves) > 1 {
		return nil, fmt.Errorf("%d partitions have unread records, and each would lose some: add --partition for the one that is stuck, and --topic if the group reads several", len(moves))
	}
	if len(moves) < len(t.Offsets) {
		return nil, errors.New("--to names a partition that does not exist, or that --topic or --partition leave out")
	}
	return moves, nil
}

func (t Target) offsetIn(c candidate) (to int64, isMoved bool) {
	next := max(c.from, c.log.From)
	switch {
	case t.IsEarliest:
		return c.log.From, true
	case t.IsLatest:
		return c.log.To, true
	case t.Offset != nil:
		return *t.Offset, true
	case t.Offsets != nil:
		to, isMoved = t.Offsets[c.TopicPartition]
		return to, isMoved
	case t.By > 0:
		return next + min(t.By, c.log.To-next), c.from >= 0 && next < c.log.To
	case t.By < 0:
		return max(c.log.From, min(next, c.log.To)+t.By), c.from >= 0
	}
	return c.atTime, true
}

// Undo is the value of --to that takes moves back. It is empty if the group had no position.
func Undo(moves []Move) string {
	var items []string
	for _, m := range moves {
		if m.From >= 0 {
			items = append(items, fmt.Sprintf("%s:%d=%d", m.Topic, m.Partition, m.From))
		}
	}
	return strings.Join(items, ",")
}
