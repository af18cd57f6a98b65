// Package adopt takes over a running Kafka cluster in place. It reads facts from the old resources, Pods and metadata log, and
// turns them into a plan with pure functions. It then stores a journal of everything that it will create, scale or delete, and runs
// idempotent steps from that journal: forward to adopt or resume, and backward to revert.
package adopt

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"io"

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
	// AllowSASLLockout lets a SCRAM listener lose its other mechanisms.
	AllowSASLLockout bool
}

func (o Options) newName() string { return cmp.Or(o.NewName, o.Name) }

func (o Options) command() string { return "kubectl koperator adopt " + o.Name + " -n " + o.Namespace }

// Adopter runs the command.
type Adopter struct {
	Options
	procedure.Runner
	Client client.Client
	// Exec runs a command in a Pod's Kafka container.
	Exec  func(ctx context.Context, pod string, out io.Writer, command ...string) error
	Clock clock.PassiveClock
	// Out receives the manifests.
	Out io.Writer
}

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
		if err := a.discard(ctx, j); err != nil {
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
		a.preflight(ctx, p)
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
	if err := a.requirePaused(ctx, j); err != nil {
		return err
	}
	if err := a.get(ctx, j.Cluster.Name, &v1beta1.KafkaCluster{}); err != nil {
		return fmt.Errorf("%w. To go back, run %s --revert", err, a.command())
	}
	return a.takeOver(ctx, j)
}

func (a *Adopter) sayAdopted(j *journal) {
	a.Say("Adopted as KafkaCluster %s. Keep the old resources until you have decided:\n  go back:  %[2]s --revert\n  stay:     %[2]s --finalize", j.Cluster.Name, a.command())
}
