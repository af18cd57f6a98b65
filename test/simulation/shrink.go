package simulation

import (
	"context"
	"reflect"
	"slices"
)

// Shrink removes whatever a scenario does not need to cause the same violation.
func Shrink(result Result, o Options) Result { return ShrinkContext(background, result, o) }

// ShrinkContext is Shrink, but starts no replay once ctx is done, and returns the shortest scenario so far.
func ShrinkContext(ctx context.Context, result Result, o Options) Result {
	o.Trace = nil
	kind := result.Broken.Kind()
	try := func(s Story) {
		if ctx.Err() != nil {
			return
		}
		if again := Replay(s, o); again.Broken != nil && again.Broken.Kind() == kind {
			result = again
		}
	}
	for chunk := max(1, len(result.Story.Events)/2); chunk > 0; chunk /= 2 {
		for end := len(result.Story.Events); end > 0; end = min(end-chunk, len(result.Story.Events)) {
			shorter := result.Story
			shorter.Events = slices.Delete(slices.Clone(shorter.Events), max(0, end-chunk), end)
			try(shorter)
		}
	}
	for _, simplify := range simplifications {
		plain := result.Story
		if simplify(&plain); !reflect.DeepEqual(plain, result.Story) {
			try(plain)
		}
	}
	return result
}

// simplifications each remove a trait from a scenario's initial cluster.
var simplifications = []func(*Story){
	func(s *Story) { s.Ends = nil },
	func(s *Story) {
		if s.Brokers >= 3 { // fewer need combined nodes
			s.Begins = nil
		}
	},
	func(s *Story) { s.Outside = false },
	func(s *Story) { s.Tenants = false },
	func(s *Story) { s.Certified = false },
	func(s *Story) { s.Unguarded = false },
}
