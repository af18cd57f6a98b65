package simulation

import (
	"context"
	"testing"
)

func TestShrinkingStopsAtItsDeadline(t *testing.T) {
	t.Parallel()
	irrelevant := Event{What: hasBadRequest, Name: "broker-manager", How: "waits for"}
	failed := Replay(Story{Seed: 1, Brokers: 3, Events: []Event{irrelevant}, Unaided: []string{"never logged"}}, Options{})
	expired, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	if got := ShrinkContext(expired, failed, Options{}); len(got.Story.Events) != 1 || got.Broken == nil {
		t.Errorf("after the deadline, got the events %v and the violation %v", got.Story.Events, got.Broken)
	}
	if got := Shrink(failed, Options{}).Story.Events; len(got) != 0 {
		t.Errorf("without a deadline, got the events %v", got)
	}
}
