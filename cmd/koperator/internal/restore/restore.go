// Package restore orders the tasks that restore a backup, and journals their progress. internal/backup has what the tasks do.
//
// A whole cluster gets its topics, stops, has its volumes written, and starts again. One topic is created, and its records are produced.
// In both cases an ACL denies all clients from the first change to the last, so none sees or disturbs a partial result.
package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/procedure"
	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// Restore runs the command once.
type Restore struct {
	Tasks
	Cluster string
	// Request has no ID.
	Request task.Restore
	// Kafka connects as an administrator, until ctx ends.
	Kafka func(context.Context, *v1beta1.KafkaCluster) (kafka.Admin, error)

	kc      *v1beta1.KafkaCluster
	journal procedure.Journal
	state   state
}

// state is the content of the journal, which stays while a restore runs or retention is held.
type state struct {
	// Cluster tells a KafkaCluster that was created again from the one that the journal is about.
	Cluster types.UID
	// Running is nil between restores.
	Running *attempt
	// Held is that of all ended restores since the last release. HoldsAll is set if one was of the whole cluster.
	Held     map[string]string
	HoldsAll bool
}

type attempt struct {
	task.Restore
	Location string
	// Asked is the time that the user gave.
	Asked time.Time
	// Step is the number of steps that are done.
	Step int
	// Held and Suspended are those of task.Proposal.
	Held, Suspended map[string]string
}

func (a *attempt) String() string {
	what := "the cluster"
	if a.Topic != "" {
		what = fmt.Sprintf("topic %s into %s", a.Topic, a.Into)
	}
	if len(a.Exclude) > 0 {
		what += " without " + strings.Join(a.Exclude, ", ")
	}
	return fmt.Sprintf("%s from %s at %s", what, a.Location, archive.Stamp(a.Time))
}

func (r *Restore) load(ctx context.Context) (err error) {
	if r.kc, err = reconcile.ReadCluster(ctx, r.Client, r.key(r.Cluster)); err != nil {
		return fmt.Errorf("reading KafkaCluster in namespace %s: %w", r.Namespace, err)
	}
	r.journal = procedure.Journal{Client: r.Client, Namespace: r.Namespace, Name: r.Cluster + "-restore", Type: labelRestore}
	if _, err := r.journal.Load(ctx, &r.state); err != nil {
		return err
	}
	if r.state.Cluster != r.kc.UID {
		r.state = r.state.ended()
		r.state.Cluster = r.kc.UID
	}
	return nil
}

func (r *Restore) save(ctx context.Context) error {
	if r.state.Running != nil || len(r.state.Held) > 0 {
		return r.journal.Save(ctx, r.state)
	}
	secret := &corev1.Secret{}
	secret.Namespace, secret.Name = r.journal.Namespace, r.journal.Name
	return client.IgnoreNotFound(r.Client.Delete(ctx, secret))
}

// Restore starts or resumes a restore, and returns when clients can use the records.
func (r *Restore) Restore(ctx context.Context) error {
	if err := r.load(ctx); err != nil {
		return err
	}
	r.Request.Into = cmp.Or(r.Request.Into, r.Request.Topic)
	begin := r.resume
	if r.state.Running == nil {
		begin = r.propose
	}
	if ok, err := begin(ctx); !ok {
		return err
	}
	done := *r.state.Running
	if err := r.advance(ctx); err != nil {
		return r.advise(ctx, err)
	}
	r.state = r.state.ended()
	if err := r.save(ctx); err != nil {
		return err
	}
	r.Say("Restored %s.", &done)
	if len(r.state.Held) > 0 {
		r.Say("Retention is held, so the volumes fill up until you run:\n  kubectl koperator restore %s -n %s --release-retention", r.Cluster, r.Namespace)
	}
	return nil
}

func (r *Restore) resume(context.Context) (bool, error) {
	a, want := r.state.Running, r.Request
	isSameTime := want.Time.IsZero() || want.Time.Equal(a.Asked) || want.Time.Equal(format.RoundUp(a.Time))
	isSameTopics := a.Topic == want.Topic && a.Into == want.Into && slices.Equal(a.Exclude, want.Exclude)
	if a.Location != locationOf(r.Destination) || !isSameTopics || !isSameTime {
		return false, fmt.Errorf("the restore of %s is unfinished: repeat its command to resume it, or abandon it with kubectl koperator restore %s -n %s --abandon", a, r.Cluster, r.Namespace)
	}
	return r.Ask(fmt.Sprintf("The interrupted restore of %s will resume.", a))
}

func (r *Restore) propose(ctx context.Context) (bool, error) {
	lacksBrokers := r.Request.Topic == "" && notReady(r.kc) != ""
	if r.kc.Spec.Stopped || lacksBrokers {
		return false, fmt.Errorf("the KafkaCluster %s is not ready: see kubectl koperator why %[1]s -n %s", r.Cluster, r.Namespace)
	}
	a := &attempt{Restore: r.Request, Location: locationOf(r.Destination), Asked: r.Request.Time}
	a.ID = newID()
	pod, err := r.clusterPod(ctx, r.Cluster+"-restore-plan-"+a.ID, task.Task{Kind: task.Plan, Restore: a.Restore})
	if err != nil {
		return false, err
	}
	r.Say("Reading %s", a.Location)
	if err := r.applyNetworkPolicy(ctx); err != nil {
		return false, err
	}
	report, err := r.runOnce(ctx, pod)
	if err := errors.Join(err, r.removeNetworkPolicy(ctx)); err != nil {
		return false, err
	}
	p := report.Proposal
	if p == nil {
		return false, fmt.Errorf("the log of Pod %s has no plan: use the kubectl plugin of the same release as broker-manager", pod.Name)
	}
	if len(p.Refusals) > 0 {
		r.Say("%s", p.Text)
		return false, errors.New(procedure.Section("refused before changing anything", p.Refusals))
	}
	if ok, err := r.Ask(p.Text); !ok {
		return false, err
	}
	a.Time, a.Held, a.Suspended, r.state.Running = p.Checkpoint, p.Held, p.Suspended, a
	return true, r.save(ctx)
}

// notReady says what a cluster lacks before all its brokers serve.
func notReady(kc *v1beta1.KafkaCluster) string {
	if kc.Status.ObservedGeneration != kc.Generation {
		return "broker-manager"
	}
	for _, id := range cluster.Brokers(kc) {
		if status := cluster.StatusOf(&kc.Status, id); status == nil || status.Phase != v1beta1.NodeRunning {
			return fmt.Sprintf("broker %d to start", id)
		}
	}
	if !meta.IsStatusConditionTrue(kc.Status.Conditions, v1beta1.ConditionKafkaReachable) {
		return "Kafka to answer"
	}
	return ""
}

func (r *Restore) steps() []procedure.Step {
	prepare := procedure.Step{Title: "Denying clients, and creating the topics", Run: r.prepare}
	admit := procedure.Step{Title: "Admitting clients", Run: r.admit}
	if r.state.Running.Topic != "" {
		return []procedure.Step{prepare, {Title: "Producing the records", Run: r.task(task.Produce)}, admit}
	}
	return []procedure.Step{
		prepare,
		{Title: "Stopping the cluster, and writing its volumes", Run: r.write},
		{Title: "Starting the cluster", Run: r.start},
		{Title: "Restoring group offsets, ACLs and quotas", Run: r.task(task.Finish)},
		admit,
	}
}

func (r *Restore) advance(ctx context.Context) error {
	if err := r.applyNetworkPolicy(ctx); err != nil {
		return err
	}
	for a, steps := r.state.Running, r.steps(); a.Step < len(steps); {
		if err := r.Run(ctx, steps[a.Step:a.Step+1]); err != nil {
			return err
		}
		if a.Step++; a.Step == len(steps) {
			break // not recorded, so that a resumed restore removes its NetworkPolicy again
		}
		if err := r.save(ctx); err != nil {
			return err
		}
	}
	return nil
}

// advise says how to continue. Clients must not stay denied because a topic has received records since the plan.
func (r *Restore) advise(ctx context.Context, err error) error {
	if !errors.As(err, &refusal{}) {
		return errors.Join(err, fmt.Errorf("clients are denied until the restore ends: run the command again to resume, or abandon it with kubectl koperator restore %s -n %s --abandon", r.Cluster, r.Namespace))
	}
	// Those records are not ours, so they must not get the backup's retention or other settings.
	r.state.Running.Held, r.state.Running.Suspended = nil, nil
	if failure := r.annotateHeld(ctx); failure != nil {
		return errors.Join(err, failure)
	}
	return errors.Join(err, r.abandon(ctx))
}

// Abandon ends an unfinished restore. It deletes no records, so what is restored so far stays.
func (r *Restore) Abandon(ctx context.Context) error {
	if err := r.load(ctx); err != nil {
		return err
	}
	a := r.state.Running
	if a == nil {
		r.Say("No restore of %s is unfinished.", r.Cluster)
		return nil
	}
	question := fmt.Sprintf("The restore of %s will be abandoned, and clients admitted again.\nIts topics stay, and may be empty or incomplete: delete them before you restore again.", a)
	if ok, err := r.Ask(question); !ok {
		return err
	}
	return r.abandon(ctx)
}

func (r *Restore) abandon(ctx context.Context) error {
	if r.state.Running.Topic == "" && r.state.Running.Step > 0 {
		if err := r.start(ctx); err != nil {
			return err
		}
	}
	if err := r.admit(ctx); err != nil {
		return err
	}
	r.state = r.state.ended()
	if len(r.state.Held) > 0 {
		r.Say("Retention stays held until you run:\n  kubectl koperator restore %s -n %s --release-retention", r.Cluster, r.Namespace)
	}
	return r.save(ctx)
}
