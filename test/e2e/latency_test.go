//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

type period struct{ from, to time.Time }

func (p period) length() time.Duration { return p.to.Sub(p.from) }

func (p period) contains(at time.Time) bool { return !at.Before(p.from) && at.Before(p.to) }

// execution is an operation's time from Executing to Succeeded. It is empty if the operation was too quick to be seen executing.
func (w *operationWatch) execution(op *v1beta1.CruiseControlOperation) period {
	w.mu.Lock()
	defer w.mu.Unlock()
	var p period
	for _, step := range slices.Backward(w.steps[op.UID]) {
		at := w.begin.Add(step.at)
		switch step.phase {
		case v1beta1.OperationSucceeded:
			p = period{at, at}
		case v1beta1.OperationExecuting:
			p.from = at
		}
	}
	return p
}

// logSlowestRecords separates a move from the time before it, in which new brokers start.
func (cu *customers) logSlowestRecords(t *testing.T, watch *operationWatch, op *v1beta1.CruiseControlOperation) {
	t.Helper()
	move := watch.execution(op)
	t.Logf("SPEED: the slowest record while %s was executing (target: 1.5 s): %s; before that: %s",
		op.Spec.Type, cu.slowestRecord(move), cu.slowestRecord(period{watch.begin, move.from}))
}

// slowestRecord describes the longest wait of a record that was sent in a period.
func (cu *customers) slowestRecord(sent period) string {
	var slowest period
	for _, s := range cu.streams {
		s.mu.Lock()
		for _, wait := range s.waits {
			if sent.contains(wait.from) && wait.length() > slowest.length() {
				slowest = wait
			}
		}
		s.mu.Unlock()
	}
	if slowest.length() == 0 {
		return "none"
	}
	return fmt.Sprintf("%s from %s, with CPU use %s", seconds(slowest.length()), slowest.from.Format(time.TimeOnly), cpu.during(slowest))
}
