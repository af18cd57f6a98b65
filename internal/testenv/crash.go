package testenv

import (
	"errors"
	"fmt"
	"testing"
)

// ErrCrash is what every write returns after a crash.
var ErrCrash = errors.New("the program died here")

// Crash ends a component at one write, before the write or after it.
type Crash struct {
	// At is the number of that write, from 1.
	At int
	// After lets the write happen, and loses its answer.
	After bool
	// Seen counts the writes.
	Seen int
	// Happened is set by the crash. A new process begins with false.
	Happened bool
}

func (c *Crash) write(do func() error) error {
	c.Seen++
	if c.Happened {
		return ErrCrash
	}
	if c.Seen != c.At {
		return do()
	}
	c.Happened = true
	if c.After {
		_ = do()
	}
	return ErrCrash
}

// AtEveryCrash runs a story without a crash, and then with one before and after each of its writes. The story gives the Crash to a new World.
// What it returns must be the same every time.
func AtEveryCrash(t *testing.T, story func(*testing.T, *Crash) (outcome string)) {
	t.Helper()
	never := &Crash{}
	want := story(t, never)
	if never.Seen == 0 || t.Failed() {
		t.Fatalf("without a crash, the story fails or has no write: %d writes", never.Seen)
	}
	step := stride(t)
	for at := 1; at <= never.Seen; at += step {
		for _, after := range []bool{false, true} {
			t.Run(fmt.Sprintf("write %d, effect %v", at, after), func(t *testing.T) {
				t.Parallel()
				crash := &Crash{At: at, After: after}
				if got := story(t, crash); got != want {
					t.Errorf("after the crash:\n%s\nwant:\n%s", got, want)
				}
				if crash.Seen < at {
					t.Errorf("the story ended after %d writes, before the crash", crash.Seen)
				}
			})
		}
	}
}

// stride is the number of writes from one crash to the next. Each crash costs a whole story.
func stride(t testing.TB) int {
	if HasAPIServer(t) || testing.Short() {
		t.Log("only every 25th write is crashed")
		return 25
	}
	return 1
}
