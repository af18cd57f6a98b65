package reconcile

import (
	"errors"
	"fmt"
)

// Problem is the reason and the message of a condition. The zero value means that nothing is wrong.
type Problem struct{ Reason, Message string }

// Problemf formats the message.
func Problemf(reason, format string, args ...any) Problem {
	return Problem{reason, fmt.Sprintf(format, args...)}
}

// Exists reports whether something is wrong.
func (p Problem) Exists() bool { return p.Reason != "" }

// About starts the message with a subject.
func (p Problem) About(subject string) Problem {
	if !p.Exists() {
		return p
	}
	return Problem{p.Reason, subject + ": " + p.Message}
}

// Err returns the problem as an error for Explain, or nil.
func (p Problem) Err() error {
	if !p.Exists() {
		return nil
	}
	return WithReason(p.Reason, errors.New(p.Message))
}

type reasonedError struct {
	reason string
	error
}

func (r reasonedError) Unwrap() error { return r.error }

// WithReason attaches a condition reason to an error.
func WithReason(reason string, err error) error { return reasonedError{reason, err} }

// Explain picks the failure that a condition reports: the first one with a reason, or else the first one, with the fallback reason.
func Explain(fallback string, failures ...error) Problem {
	if len(failures) == 0 {
		return Problem{}
	}
	failure := reasonedError{fallback, failures[0]}
	errors.As(errors.Join(failures...), &failure)
	return Problem{failure.reason, failure.Error()}
}
