// Package adopt takes over a running Kafka cluster in place. It reads facts from the old resources, Pods and metadata log, and
// turns them into a plan with pure functions. It then stores a journal of everything that it will create, scale or delete, and runs
// idempotent steps from that journal: forward to adopt or resume, and backward to revert.
package adopt

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/migrate"
	"koperator.dev/koperator/cmd/koperator/internal/procedure"
)

// Options are the user's choices.
type Options struct {
	Namespace, Name, NewName string
	From, Version, Image     string
	// Patch is a JSON merge patch for the KafkaCluster.
	Patch   []byte
	Migrate migrate.Options
	// AllowSASLLockout drops a SCRAM listener's other mechanisms.
	AllowSASLLockout bool
}

func (o Options) newName() string { return cmp.Or(o.NewName, o.Name) }

func (o Options) command() string { return "kubectl koperator adopt " + o.Name + " -n " + o.Namespace }

// Adopter runs the command.
type Adopter struct {
	Options
	procedure.Runner
	Client client.Client
	Exec   podReader
	// Discover lists the API resources.
	Discover func() ([]*metav1.APIResourceList, error)
	Clock    clock.PassiveClock
	// Out receives the manifests.
	Out io.Writer
}

func (a *Adopter) ns() namespace  { return namespace{a.Runner, a.Client, a.Namespace} }
func (a *Adopter) finder() finder { return finder{a.ns(), a.Name} }

// Adopt starts or resumes an adoption, and returns when all nodes serve.
func (a *Adopter) Adopt(ctx context.Context) error {
	j, err := a.loadJournal(ctx)
	switch {
	case err != nil:
		return err
	case j == nil:
		return a.begin(ctx)
	case j.Phase == reverting:
		return fmt.Errorf("a revert is in progress: finish it with %s --revert", a.command())
	case j.Phase == adopted:
		a.sayAdopted(j)
		return j.printManifests(a.Out)
	case j.Phase == preparing: // the old cluster has kept running, and may have changed
		if ok, err := a.Ask("An earlier attempt ended before Kafka stopped. Its KafkaCluster will be deleted, and the checks repeated."); !ok {
			return err
		}
		if err := (rollback{j, a.ns()}).discard(ctx); err != nil {
			return err
		}
		return a.begin(ctx)
	}
	return a.resume(ctx, j)
}

func (a *Adopter) begin(ctx context.Context) error {
	f, err := a.read(ctx)
	if err != nil {
		return err
	}
	p := newPlan(f, a.Options, a.Clock.Now(), rand.Reader)
	if len(p.refusals) == 0 {
		preflight(ctx, a.ns(), p)
	}
	if p.Cluster != nil && (a.DryRun || len(p.refusals) == 0) { // a refused manifest is the starting point for --patch
		if err := p.printManifests(a.Out); err != nil {
			return err
		}
	}
	if len(p.refusals) > 0 {
		return procedure.Refused(p.refusals...)
	}
	if ok, err := a.Ask(p.String()); !ok {
		return err
	}
	if err := a.prepare(ctx, p); err != nil {
		return err
	}
	return a.takeOver(ctx, &p.journal)
}

func (a *Adopter) resume(ctx context.Context, j *journal) error {
	if err := j.printManifests(a.Out); err != nil {
		return err
	}
	if ok, err := a.Ask("The interrupted adoption will resume with its original options. To change them, edit KafkaCluster " + j.Cluster.Name + "."); !ok {
		return err
	}
	if old, err := a.finder().find(ctx, j.From); err != nil {
		return err
	} else if len(old.obstacles) > 0 {
		return errors.New(strings.Join(old.obstacles, "\n"))
	}
	if err := a.ns().get(ctx, j.Cluster.Name, &v1beta1.KafkaCluster{}); err != nil {
		return fmt.Errorf("%w. To go back, run %s --revert", err, a.command())
	}
	return a.takeOver(ctx, j)
}

func (a *Adopter) sayAdopted(j *journal) {
	a.Say("Adopted as KafkaCluster %s. Keep the old resources until you have decided:\n  go back:  %[2]s --revert\n  stay:     %[2]s --finalize", j.Cluster.Name, a.command())
}

// prepare does as much as possible while the old cluster still runs, to keep the downtime short.
func (a *Adopter) prepare(ctx context.Context, p *plan) error {
	j := &p.journal
	j.store = a.store()
	if err := j.record(ctx, preparing); err != nil {
		return err
	}
	err := a.Run(ctx, []procedure.Step{
		{Title: "Creating KafkaCluster " + j.Cluster.Name, Run: takeover{j, a.ns()}.createCluster},
		{Title: "Checking that the old cluster is unchanged", Run: func(ctx context.Context) error { return a.requireUnchanged(ctx, j) }},
		{Title: "Checking that its users and properties are unchanged", Run: func(ctx context.Context) error { return a.requireSameMetadata(ctx, p.old) }},
	})
	if err == nil {
		return nil
	}
	if failure := (rollback{j, a.ns()}).discard(ctx); failure != nil {
		return fmt.Errorf("%w. Kafka was not stopped. Run the command again, or clean up with %s --revert", err, a.command())
	}
	return procedure.Refused(err.Error())
}

// requireUnchanged repeats the vital checks, because the prompt may have been open for hours.
func (a *Adopter) requireUnchanged(ctx context.Context, j *journal) error {
	s, err := a.finder().find(ctx, j.From)
	if err != nil {
		return err
	}
	running := sets.New(mapped(s.nodes, func(n *node) types.UID { return n.pod.UID })...)
	if len(s.obstacles) > 0 || !running.Equal(sets.New(mapped(j.Nodes, func(n savedNode) types.UID { return n.Pod.UID })...)) {
		return errors.New("the old cluster has changed since the checks: run the command again")
	}
	for _, saved := range j.Claims {
		claim := &corev1.PersistentVolumeClaim{}
		if err := a.ns().get(ctx, saved.Name, claim); err != nil || claim.DeletionTimestamp != nil || len(claim.OwnerReferences) > 0 {
			return cmp.Or(err, fmt.Errorf("PVC %s has changed since the checks: run the command again", saved.Name))
		}
	}
	return nil
}

// requireSameMetadata keeps the manifests from undoing a later change. Strimzi's User Operator works even while the Kafka is paused.
func (a *Adopter) requireSameMetadata(ctx context.Context, before *facts) error {
	now := *before
	if err := a.Exec.readQuorum(ctx, &now); err != nil {
		return err
	}
	hasChanged := func(n *node) bool { return !maps.Equal(before.effective(n), now.effective(n)) }
	if !isSameAccess(before.users, before.metadata.Access, now.metadata.Access) || slices.ContainsFunc(before.nodes, hasChanged) {
		return errors.New("credentials, ACLs, quotas or properties have changed since the checks: run the command again")
	}
	return nil
}

func (a *Adopter) takeOver(ctx context.Context, j *journal) error {
	if err := j.record(ctx, switching); err != nil {
		return err
	}
	t := takeover{j, a.ns()}
	err := a.Run(ctx, []procedure.Step{
		{Title: "Stopping the old cluster", Run: t.stopOld},
		{Title: "Replacing its Services", Run: t.switchServices},
		{Title: "Starting Kafka", Run: t.awaitServing},
		{Title: "Creating KafkaTopics and KafkaUsers", Run: t.createApplications},
	})
	if err != nil {
		return fmt.Errorf("%w\nKafka may be down. Run the same command to resume, or go back: %s --revert", err, a.command())
	}
	a.sayAdopted(j)
	return nil
}
