package ledger_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/task"
)

// history takes a checkpoint of some logs each minute.
type history struct {
	*ledger.Ledger
	checkpoints []*format.Checkpoint
}

// log is a topic with one partition. Its name is the first letter of its ID.
type log struct {
	id         string
	generation int32
	end        int64
	gap        format.GapReason
}

func (h *history) take(logs ...log) {
	c := &format.Checkpoint{Time: begin.Add(time.Duration(len(h.checkpoints)) * time.Minute)}
	for _, l := range logs {
		s := format.Stream{PartitionID: format.PartitionID{TopicID: l.id}, Generation: l.generation}
		h.Apply(format.ObjectKey(c.Time, 0), []format.Chunk{{Stream: s, To: l.end, Gap: l.gap}})
		c.Topics = append(c.Topics, format.Topic{Name: l.id[:1], ID: l.id, Partitions: []format.Partition{{End: l.end}}})
	}
	h.Complete(c, time.Time{})
	h.checkpoints = append(h.checkpoints, c)
}

func (h *history) losses() string {
	survivors := ledger.SurvivorsOf(h.checkpoints[len(h.checkpoints)-1])
	var found []string
	ends, omitted := survivors.Ends()
	for _, l := range omitted {
		found = append(found, l.What)
	}
	for _, end := range ends {
		minute := int(end.Sub(begin).Minutes())
		losses, isTotal := survivors.LostAfter(h.checkpoints[minute])
		for _, l := range losses {
			found = append(found, fmt.Sprint(l.What, " after ", minute, map[bool]string{true: ", total"}[isTotal]))
		}
	}
	return strings.Join(found, "; ")
}

func TestLosses(t *testing.T) {
	a, b, idle := log{"a1", 1, 9, ""}, log{"b1", 1, 9, ""}, log{"b1", 1, 0, ""}
	fresh, lost := log{"a1", 2, 9, ""}, func(generation int32) log { return log{"a1", generation, 0, format.Truncated} }
	for _, c := range []struct {
		steps [][]log
		want  string
	}{
		{[][]log{{a, b}, {a, b}}, ""},
		{[][]log{{a, b}, {fresh, b}}, ""},
		{[][]log{{a, idle}, {a}}, ""},
		{[][]log{{a, b}, {a, b}, {lost(2), b}}, "a-0 was truncated after 1"},
		{[][]log{{a, b}, {fresh, b}, {lost(3), b}}, "a-0 was truncated after 1"},
		{[][]log{{a, idle}, {lost(2), idle}, {{"a1", 2, 5, ""}, b}}, "a-0 was truncated after 0, total"},
		{[][]log{{a, b}, {{"a2", 1, 5, ""}, b}}, "a was recreated after 0"},
		{[][]log{{a, b}, {fresh, b}, {b}}, "a was deleted or excluded after 1"},
		{[][]log{{a, b}, {a}, {{"a2", 1, 0, ""}}}, "a was recreated after 1, total; b was deleted or excluded after 0, total"},
	} {
		h := &history{Ledger: ledger.New(format.Progress{})}
		for _, logs := range c.steps {
			h.take(logs...)
		}
		if got := h.losses(); got != c.want {
			t.Errorf("%v: got %q, want %q", c.steps, got, c.want)
		}
		// As v0.7.0 wrote it.
		for i := range h.checkpoints[len(h.checkpoints)-1].Progress.Copies {
			h.checkpoints[len(h.checkpoints)-1].Progress.Copies[i].IsTruncated = false
		}
		if got := h.losses(); got != c.want {
			t.Errorf("%v, from the gaps: got %q, want %q", c.steps, got, c.want)
		}
	}
}

func TestManyDeletionsHideNoTruncation(t *testing.T) {
	h, lost := &history{Ledger: ledger.New(format.Progress{})}, log{"a1", 2, 0, format.Truncated}
	h.take(log{"a1", 1, 9, ""}, log{"b1", 1, 9, ""})
	for i := range 202 {
		h.take(lost, log{"b1", 1, 9, ""}, log{fmt.Sprint("c", i), 1, 9, ""})
	}
	if got := h.losses(); !strings.HasPrefix(got, "more topics were") || !strings.HasSuffix(got, "c was recreated after 2; a-0 was truncated after 0") {
		t.Errorf("got %s", got)
	}
}

func TestLossesSinceARestore(t *testing.T) {
	at := func(age time.Duration, a, b int64) *format.Checkpoint {
		return &format.Checkpoint{Since: begin, Time: begin.Add(age), Topics: []format.Topic{
			{Name: "a", Partitions: []format.Partition{{End: a}}}, {Name: "b", Partitions: []format.Partition{{End: b}}}, {Name: "idle", Partitions: []format.Partition{{}}},
		}}
	}
	for _, c := range []struct {
		latest *format.Checkpoint
		known  []ledger.Loss
		want   string
	}{
		{at(time.Hour, 9, 10), nil, "0 false"},
		{at(time.Hour, 8, 9), nil, "1 false"},
		{at(time.Hour, 8, 9), []ledger.Loss{{Topic: "a"}}, "0 false"},
		{at(time.Hour, 0, 1), nil, "2 true"},
		{at(8*24*time.Hour, 0, 1), nil, "0 false"},
	} {
		if losses, isTotal := ledger.LostSince(at(0, 9, 9), c.latest, c.known); fmt.Sprint(len(losses), isTotal) != c.want {
			t.Errorf("%+v: got %v and %t, want %s", c.latest, losses, isTotal, c.want)
		}
	}
}

func TestAShrunkenPartitionWaitsForItsGap(t *testing.T) {
	l := with(chunk(1, 0, 10))
	l.Complete(cut(begin, format.Partition{End: 10}), time.Time{})
	emptied := cut(begin.Add(time.Minute), format.Partition{LeaderEpoch: 2})
	if l.Missing(emptied) == "" || l.Missing(cut(emptied.Time, format.Partition{End: 9})) == "" {
		t.Error("a checkpoint would lack the records, and say nothing")
	}
	l.Apply(format.ObjectKey(emptied.Time, 0), []format.Chunk{{Stream: stream(2), LeaderEpoch: 2, Gap: format.Truncated}})
	if missing := l.Missing(emptied); missing != "" {
		t.Error(missing)
	}
}

func TestHistoryExpires(t *testing.T) {
	const day = 24 * time.Hour
	since := begin.Add(10 * day)
	var got []time.Duration
	for _, w := range []task.Worker{{}, {HistoryRetention: 30 * day}, {HistoryRetention: day}, {HistoryRetention: day, Keep: begin}} {
		w.Retention = 7 * day
		got = append(got, max(0, ledger.HistoryExpires(w, begin, since).Sub(begin)/day))
	}
	if !slices.Equal(got, []time.Duration{0, 30, 17, 0}) {
		t.Errorf("they expire after %d days", got)
	}
}
