// Package procedure supports commands that stop Kafka. Such a command shows its plan, asks for confirmation, saves the plan in a
// journal, and runs idempotent steps, so that running it again resumes it.
package procedure

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// Step must be safe to repeat.
type Step struct {
	Title string
	Run   func(context.Context) error
}

// Runner runs steps, and talks to the user.
type Runner struct {
	Log     io.Writer
	DryRun  bool
	Confirm func() bool
	// Interval and Timeout apply to each call of Await.
	Interval, Timeout time.Duration
}

func (r Runner) Say(format string, args ...any) { fmt.Fprintf(r.Log, format+"\n", args...) }

// Ask shows what will happen, and reports whether to proceed. A dry run does not proceed, but is no error.
func (r Runner) Ask(text string) (bool, error) {
	r.Say("%s", text)
	if r.DryRun {
		r.Say("Dry run: nothing was changed.")
		return false, nil
	}
	if !r.Confirm() {
		return false, errors.New("not approved, so nothing was changed: answer y, or add --yes")
	}
	return true, nil
}

// Run stops at the first error.
func (r Runner) Run(ctx context.Context, steps []Step) error {
	for _, s := range steps {
		r.Say("%s", s.Title)
		if err := s.Run(ctx); err != nil {
			return err
		}
	}
	return nil
}

// Await polls until nothing is pending, and logs each change. It retries after errors, because giving up could leave Kafka down.
func (r Runner) Await(ctx context.Context, pending func() (string, error)) error {
	var last string
	err := wait.PollUntilContextTimeout(ctx, r.Interval, r.Timeout, true, func(context.Context) (bool, error) {
		what, err := pending()
		if err != nil {
			what = "Kubernetes: " + err.Error()
		}
		if what != "" && what != last && ctx.Err() == nil {
			last = what
			r.Say("  waiting for %s", what)
		}
		return what == "", nil
	})
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("timed out after %s waiting for %s", r.Timeout, last)
	}
	return err
}

func Refused(reasons ...string) error {
	return errors.New(Section("refused before stopping anything", reasons))
}

// Section formats a list under a title.
func Section(title string, items []string) string {
	return title + ":\n  - " + strings.Join(items, "\n  - ")
}
