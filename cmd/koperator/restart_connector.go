package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/connect"
	"koperator.dev/koperator/internal/connect/rest"
)

const (
	// Connect does not say when a restart is over, and reports the old state while a task stops, which can take five seconds.
	// So a state counts only once it has lasted for steadyPolls.
	steadyPolls = 5
	// maxRestartPolls last two minutes.
	maxRestartPolls = 60
)

// connectorRestart restarts a connector with its tasks, or one task.
type connectorRestart struct {
	*setTarget
	name string
	// task is nil for the whole connector.
	task   *int
	worker *rest.Client
}

func (r *connectorRestart) run(ctx context.Context, again rounds) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	before, err := r.prepare(ctx)
	if err != nil {
		return err
	}
	if err := r.request(ctx); err != nil {
		return fmt.Errorf("restarting %s: %w", r.subject(), withWorkersMessage(err))
	}
	fmt.Fprintf(r.out, "restarting %s\n", r.subject())
	after, err := r.await(ctx, again)
	fmt.Fprint(printableWriter{r.out}, after)
	switch {
	case err != nil:
		return fmt.Errorf("%w: follow the restart with %s --watch", err, r.command("status"))
	case !after.has(connect.Failed):
		return nil
	case r.task != nil && slices.Equal(before, after):
		return fmt.Errorf("%s has failed again, or is still starting: see %s", r.subject(), r.command("status"))
	}
	return fmt.Errorf("%s has failed after the restart: see %s", r.subject(), r.command("logs"))
}

// prepare connects to a worker, and returns the states of what is about to restart.
func (r *connectorRestart) prepare(ctx context.Context) (instances, error) {
	connector, err := r.connector(r.name)
	if err != nil {
		return nil, err
	}
	if connector.State == v1beta1.ConnectorStopped {
		return nil, fmt.Errorf("connector %s is stopped: to start it, set its state to Running with kubectl edit kopcs %s -n %s", r.name, r.set.Name, r.namespace)
	}
	r.worker, err = r.readyWorker(ctx)
	if err != nil {
		return nil, err
	}
	status, err := r.worker.Status(ctx, r.name)
	refusal, isRefused := errors.AsType[*connect.Refusal](err)
	isUnknown := isRefused && refusal.Code == http.StatusNotFound
	if isUnknown || status.Connector.State == connect.Stopped {
		return nil, fmt.Errorf("connector %s has not started yet: see %s", r.name, r.command("why"))
	}
	if err != nil {
		return nil, fmt.Errorf("reading the state of connector %s: %w", r.name, withWorkersMessage(err))
	}
	chosen := r.choose(status)
	if len(chosen) == 0 {
		return nil, fmt.Errorf("connector %s has no task %d, only %v", r.name, *r.task, idsOf(status.Tasks))
	}
	return chosen, nil
}

func idsOf(tasks []connect.Instance) (ids []int) {
	for _, task := range tasks {
		ids = append(ids, task.ID)
	}
	return ids
}

func (r *connectorRestart) request(ctx context.Context) error {
	if r.task == nil {
		return r.worker.RestartAll(ctx, r.name)
	}
	return r.worker.RestartTask(ctx, r.name, *r.task)
}

func (r *connectorRestart) subject() string {
	if r.task == nil {
		return "connector " + r.name
	}
	return fmt.Sprintf("task %d of connector %s", *r.task, r.name)
}

// await returns the last states that it has seen, also with an error. It outlasts a rebalance, during which a worker may not answer.
func (r *connectorRestart) await(ctx context.Context, again rounds) (seen instances, _ error) {
	var polls, steady int
	var failure error
	for range again {
		var status rest.Status
		status, failure = r.worker.Status(ctx, r.name)
		switch current := r.choose(status); {
		case failure != nil:
			steady = 0
		case slices.Equal(current, seen):
			steady++
		default:
			seen, steady = current, 0
		}
		if steady >= steadyPolls && seen.haveSettled() {
			return seen, nil
		}
		polls++
		if polls == maxRestartPolls {
			break
		}
	}
	return seen, cmp.Or(ctx.Err(), failure, fmt.Errorf("%s is still restarting", r.subject()))
}

// instance is a connector or a task.
type instance struct {
	name  string
	state connect.State
	trace string
}

type instances []instance

// choose returns what the command restarts.
func (r *connectorRestart) choose(status rest.Status) (chosen instances) {
	if r.task == nil {
		chosen = append(chosen, instance{"connector", status.Connector.State, status.Connector.Trace})
	}
	for _, task := range status.Tasks {
		if r.task == nil || *r.task == task.ID {
			chosen = append(chosen, instance{fmt.Sprint("task ", task.ID), task.State, task.Trace})
		}
	}
	return chosen
}

func (all instances) has(state connect.State) bool {
	return slices.ContainsFunc(all, func(i instance) bool { return i.state == state })
}

func (all instances) haveSettled() bool {
	const restarting connect.State = "RESTARTING"
	return len(all) > 0 && !all.has(restarting) && !all.has(connect.Unassigned)
}

func (all instances) String() string {
	var text strings.Builder
	for _, i := range all {
		fmt.Fprintln(&text, strings.TrimSuffix(fmt.Sprintf("%s: %s: %s", i.name, i.state, rootCause(i.trace)), ": "))
	}
	return text.String()
}

// rootCause is the first line of the innermost exception in a stack trace.
func rootCause(trace string) string {
	causes := strings.Split(trace, "\nCaused by: ")
	line, _, _ := strings.Cut(causes[len(causes)-1], "\n")
	return line
}
