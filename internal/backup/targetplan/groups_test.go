package targetplan_test

import (
	"fmt"
	"strings"
	"testing"

	"koperator.dev/koperator/internal/backup/format"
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
