package targetplan_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/targetplan"
	"koperator.dev/koperator/internal/backup/task"
)

func TestThePlanSaysWhatQueuesGetBack(t *testing.T) {
	c := &format.Checkpoint{
		Topics: []format.Topic{{Name: "jobs", Partitions: []format.Partition{{Start: 10, End: 66}, {Start: 3, End: 8}}}},
		Groups: []format.Group{{Name: "audit", Offsets: []format.Offset{{Topic: "jobs", Offset: 20}, {Topic: "other", Offset: 1}}}},
		// 50 jobs are finished behind one that is stuck. The second partition has had no worker.
		Queues:        []format.Group{{Name: "workers", Offsets: []format.Offset{{Topic: "jobs", Offset: 10, Pending: 6}, {Topic: "jobs", Partition: 1, Offset: -1}}}},
		GroupSettings: map[string]map[string]string{"workers": {"share.auto.offset.reset": "earliest"}, "unrelated": {"a": "b"}},
		HasQueues:     true, HasGroupSettings: true,
	}
	request := task.Restore{Topic: "jobs", Into: "jobs"}
	positions := targetplan.PositionsOf(c, request)
	if got := fmt.Sprint(positions.Queues[0].Offsets[1].Offset, len(positions.Groups[0].Offsets), len(positions.Settings)); got != "3 1 1" {
		t.Errorf("got %+v", positions)
	}
	describe := func() string {
		return targetplan.New(c, request, nil, targetplan.Target{Active: []string{"audit", "unrelated"}}).Describe("", "")
	}
	if text := describe(); !strings.Contains(text, "Up to 50 finished jobs") || !strings.Contains(text, "no members: audit.") || strings.Contains(text, "This backup") {
		t.Error(text)
	}
	c.Queues, c.GroupSettings, c.HasQueues, c.HasGroupSettings = nil, nil, false, false
	if text := describe(); !strings.Contains(text, "too old to have the positions of queues") || !strings.Contains(text, "lacks the settings of groups") {
		t.Error(text)
	}
}

func TestARestoreDoesNotChooseBetweenTwoDeletions(t *testing.T) {
	first := time.Date(2027, 3, 1, 14, 0, 0, 0, time.UTC)
	losses := []ledger.Loss{{Topic: "jobs", Before: first.Add(time.Hour)}, {Topic: "jobs", Before: first}, {Topic: "other", Before: first}}
	_, err := targetplan.LastCheckpoints(&format.Checkpoint{}, task.Restore{Topic: "jobs"}, losses)
	if !strings.Contains(fmt.Sprint(err), "to 2027-03-01T14:00:00Z for those that it had then, or to 2027-03-01T15:00:00Z") {
		t.Errorf("got %v", err)
	}
	if found, err := targetplan.LastCheckpoints(&format.Checkpoint{}, task.Restore{Topic: "other"}, losses); err != nil || !found["other"].Equal(first) {
		t.Errorf("got %v: %v", found, err)
	}
}
