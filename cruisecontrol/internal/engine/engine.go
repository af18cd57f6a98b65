// Package engine joins the lifecycle with its two engines. It is the only place that chooses between them.
package engine

import (
	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/internal/decision"
	"koperator.dev/koperator/cruisecontrol/internal/engine/builtin"
	"koperator.dev/koperator/cruisecontrol/internal/engine/remote"
	"koperator.dev/koperator/cruisecontrol/internal/lifecycle"
)

func named(name v1beta1.Engine) lifecycle.Engine {
	if name == v1beta1.EngineBuiltIn {
		return builtin.Engine{}
	}
	return remote.Engine{}
}

// NeedsOf says what to read before Next. throttled means that the throttle was verified recently.
func NeedsOf(f *decision.Facts, throttled bool) decision.Needs {
	return named(f.Operation.Status.Engine).Needs(f, throttled)
}

// Next decides an operation's next step.
func Next(f decision.Facts) decision.Step { return lifecycle.Lifecycle{Engine: named}.Next(f) }
