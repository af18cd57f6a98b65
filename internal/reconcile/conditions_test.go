package reconcile_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"

	"koperator.dev/koperator/internal/reconcile"
)

func TestTransitionTimeFollowsTheStatus(t *testing.T) {
	start := time.Unix(1000, 0)
	c := reconcile.Conditions{List: new([]metav1.Condition), Generation: 7, Now: start.Add(time.Millisecond)}
	c.Set("Ready", metav1.ConditionFalse, "Starting", "")
	c.Now = start.Add(time.Hour)
	got := c.Set("Ready", metav1.ConditionFalse, "Failed", strings.Repeat("x", 2000))
	if !got.LastTransitionTime.Time.Equal(start) || got.ObservedGeneration != 7 || len(got.Message) != reconcile.MaxMessage {
		t.Errorf("after a new reason: %v", got)
	}
	c.MaxMessage = 5
	if got = c.Set("Ready", metav1.ConditionTrue, "Ready", "all is well"); !got.LastTransitionTime.Time.Equal(c.Now) || got.Message != "al..." {
		t.Errorf("after a new status: %v", got)
	}
}

func TestExplainPrefersAFailureWithAReason(t *testing.T) {
	failures := []error{errors.New("timeout"), fmt.Errorf("applying: %w", reconcile.WithReason("Spec", errors.New("typo")))}
	for count, want := range []string{"/", "Failed/timeout", "Spec/typo"} {
		if p := reconcile.Explain("Failed", failures[:count]...); p.Reason+"/"+p.Message != want {
			t.Errorf("got %v, want %s", p, want)
		}
	}
}

func TestAnnounce(t *testing.T) {
	condition := func(text string) metav1.Condition {
		status, reason, _ := strings.Cut(text, " ")
		return metav1.Condition{Type: "C", Status: metav1.ConditionStatus(status), Reason: reason, Message: "why"}
	}
	for _, test := range []struct {
		before, after, want string
		policy              reconcile.EventPolicy
	}{
		{after: "True A"},
		{after: "False A", want: "Warning A node: C is false: why"},
		{before: "False A", after: "False A"},
		{before: "False A", after: "False B", want: "Warning B node: C is false: why"},
		{before: "False A", after: "False B", policy: reconcile.EventPolicy{Quiet: []string{"B"}}},
		{before: "False A", after: "Unknown B"},
		{before: "False A", after: "True B", want: "Normal C node: C is true again"},
		{before: "False A", after: "True B", policy: reconcile.EventPolicy{WarningsOnly: true}},
		{before: "Unknown A", after: "True B", want: "Normal C node: C is true"},
		{before: "True A", after: "True B"},
		{before: "False A", after: "True B", policy: reconcile.EventPolicy{Negative: true}, want: "Warning B node: C is true: why"},
		{before: "True A", after: "False B", policy: reconcile.EventPolicy{Negative: true}, want: "Normal C node: C is false again"},
	} {
		var previous []metav1.Condition
		if test.before != "" {
			previous = append(previous, condition(test.before))
		}
		recorder := events.NewFakeRecorder(1)
		reconcile.Events{Recorder: recorder, Prefix: "node: "}.Announce(previous, condition(test.after), test.policy)
		close(recorder.Events)
		if got := <-recorder.Events; got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
