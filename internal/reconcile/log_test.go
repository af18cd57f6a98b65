package reconcile

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv/logtest"
)

// freshLog returns the metadata of an object whose lines no other test sees, and the clock of the limits.
func freshLog(t *testing.T) (metav1.ObjectMeta, *clocktesting.FakeClock) {
	clock, before := clocktesting.NewFakeClock(time.Now()), recent
	recent = &lineCounter{clock: clock}
	t.Cleanup(func() { recent = before })
	return metav1.ObjectMeta{Namespace: fmt.Sprint(t.Name(), clock.Now().UnixNano()), Name: "orders"}, clock
}

func requireLines(t *testing.T, want int, patterns ...string) {
	t.Helper()
	if got := logtest.Lines(patterns...); len(got) != want {
		t.Errorf("got %d lines with %q, want %d: %.2000s", len(got), patterns, want, strings.Join(got, "\n"))
	}
}

func TestEventsAreLogged(t *testing.T) {
	object, clock := freshLog(t)
	e := Events{Recorder: &events.FakeRecorder{}, Regarding: &v1beta1.KafkaCluster{ObjectMeta: object}}
	for range 90 {
		e.Emit(corev1.EventTypeNormal, "Restarting", "Rollout", "restarting broker %d: new image", 100)
		e.Emit(corev1.EventTypeWarning, "DeletionWaits", "Delete", "broker 101 is lost")
		clock.Step(time.Second)
	}
	requireLines(t, 90, object.Namespace, `"msg":"restarting broker 100: new image","kind":"KafkaCluster","reason":"Restarting",.*"name":"orders"`)
	requireLines(t, 2, object.Namespace, "DeletionWaits")
}

func TestEachChangeOfAConditionIsOneLine(t *testing.T) {
	object, _ := freshLog(t)
	e := Events{Recorder: &events.FakeRecorder{}, Regarding: &v1beta1.KafkaCluster{ObjectMeta: object}}
	var previous []metav1.Condition
	total := 0
	for i, step := range []struct {
		status metav1.ConditionStatus
		reason string
		lines  int
	}{{"True", "Fine", 0}, {"False", "Quiet", 1}, {"False", "Quiet", 0}, {"False", "Loud", 1}, {"Unknown", "Loud", 1}, {"True", "Fine", 1}} {
		c := metav1.Condition{Type: "Ready", Status: step.status, Reason: step.reason, Message: fmt.Sprint(i)}
		e.Announce(previous, c, EventPolicy{Quiet: []string{"Quiet"}})
		previous, total = []metav1.Condition{c}, total+step.lines
		requireLines(t, total, object.Namespace)
	}
	e.LogConditions(previous, nil)
	requireLines(t, 1, object.Namespace, "Ready no longer applies")
}

func TestTenThousandTopicsDoNotFloodTheLog(t *testing.T) {
	object, clock := freshLog(t)
	set := func(status metav1.ConditionStatus, reason string) {
		Events{Regarding: &v1beta1.KafkaTopic{ObjectMeta: object}}.LogConditions(nil, []metav1.Condition{{Type: "Ready", Status: status, Reason: reason}})
	}
	var names []string
	for i := range 10_000 {
		set("True", "Ready")
		set("False", t.Name()+"Outage")
		names = append(names, fmt.Sprint("topic-", i))
	}
	requireLines(t, 20, object.Namespace)
	requireLines(t, 1, t.Name()+"Outage", "debug level")
	set("False", "Typo")
	clock.Step(time.Minute)
	set("False", t.Name()+"Outage")
	requireLines(t, 22, object.Namespace)

	Events{Regarding: &v1beta1.KafkaCluster{ObjectMeta: object}}.LogItems("TopicsDeleted", "deleted topics", names)
	if lines := logtest.Lines(object.Namespace, "TopicsDeleted"); len(lines) != 200 || strings.Count(strings.Join(lines, ""), `"topic-`) != len(names) {
		t.Errorf("%d lines do not name every topic", len(lines))
	}
}

type deleter struct {
	client.Client
	err error
}

func (d deleter) Delete(context.Context, client.Object, ...client.DeleteOption) error { return d.err }

func TestDeletionsAreLoggedWithoutContent(t *testing.T) {
	object, _ := freshLog(t)
	secret := &corev1.Secret{ObjectMeta: object, StringData: map[string]string{"password": "hunter2"}}
	if LoggingDeletions(deleter{err: errors.New("forbidden")}).Delete(t.Context(), secret) == nil {
		t.Error("the error is lost")
	}
	c := LoggingDeletions(deleter{})
	terminating := secret.DeepCopy()
	terminating.DeletionTimestamp = new(metav1.Now())
	if err := errors.Join(c.Delete(t.Context(), secret, client.DryRunAll), c.Delete(t.Context(), secret), c.Delete(t.Context(), terminating)); err != nil {
		t.Fatal(err)
	}
	requireLines(t, 1, object.Namespace, "deleted Secret orders")
	requireLines(t, 0, "hunter2")
}

func TestLastingErrorIsLoggedWhenItBeginsAndEnds(t *testing.T) {
	clock := clocktesting.NewFakeClock(time.Now())
	var lines []string
	loggerFor := passLogger(funcr.New(func(_, line string) { lines = append(lines, line) }, funcr.Options{}), Controller{Name: "test"})
	var returned, swallowed error
	reconciler := loggingErrors(reconcile.Func(func(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
		LogOutcome(ctx, "sampling", swallowed)
		return reconcile.Result{}, returned
	}), clock)
	refused, timeout := errors.New("refused"), errors.New("timeout")
	for i, step := range []struct {
		after               time.Duration
		object              string
		returned, swallowed error
		want                string
	}{
		{object: "a"},
		{object: "a", returned: refused, want: `"reconciling fails" "error"="refused"`},
		{after: 5 * time.Minute, object: "a", returned: refused},
		{object: "b"},
		{object: "b", swallowed: refused, want: `"sampling fails" "error"="refused" "controller"="test" "kind"="KafkaCluster"`},
		{object: "a", returned: timeout, want: `"timeout"`},
		{after: time.Second, object: "a", returned: refused},
		{after: 2 * time.Minute, object: "a", returned: refused},
		{object: "a", want: `"lasted"="7m1s" "attempts"=5`},
		{object: "a"},
		{object: "a", returned: refused, want: `"reconciling fails"`},
		{object: "b", want: `"sampling works again"`},
	} {
		clock.Step(step.after)
		lines, returned, swallowed = nil, step.returned, step.swallowed
		request := reconcile.Request{NamespacedName: client.ObjectKey{Name: step.object}}
		logger := loggerFor(&request).WithValues("reconcileID", i)
		_, err := reconciler.Reconcile(log.IntoContext(t.Context(), logger), request)
		if !errors.Is(err, step.returned) {
			t.Errorf("step %d: got the error %v", i, err)
		}
		if err != nil {
			logger.Error(err, "Reconciler error") // as controller-runtime does
		}
		if len(lines) != min(len(step.want), 1) || !strings.Contains(strings.Join(lines, ""), step.want) {
			t.Errorf("step %d: got %q, want %s", i, lines, step.want)
		}
	}
	lines = nil
	if loggerFor(nil).Error(refused, "Observed a panic"); len(lines) != 1 {
		t.Errorf("another error is dropped: %q", lines)
	}
}
