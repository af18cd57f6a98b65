// Package recovery rebuilds a KRaft quorum that has lost its majority, from the newest surviving copy of the metadata log.
//
//  1. It surveys Kubernetes, inspects the volumes, and shows a plan. Surveys and plans are pure, and carry their refusals.
//  2. It stops the cluster, mounts the volumes in idle Pods, and plans again.
//  3. It stages the recovered log on every controller. Up to here no file of Kafka has changed, so an interrupted run starts over.
//  4. It saves the changes in a journal, installs them by renaming, and starts the cluster. An interrupted run repeats these steps.
package recovery

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/procedure"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka/metadatalog"
)

// Recovery runs the command once.
type Recovery struct {
	procedure.Runner
	Cluster types.NamespacedName
	Client  client.Client
	// Exec runs a command in a Pod's Kafka container.
	Exec  func(ctx context.Context, pod string, in io.Reader, out io.Writer, command ...string) error
	Clock clock.PassiveClock

	journal procedure.Journal
	state   state
}

type phase string

const (
	stopping   phase = "Stopping"
	installing phase = "Installing"
	starting   phase = "Starting"
)

// state is the content of the journal.
type state struct {
	Phase  phase
	Before origin
	// The rest is set once the log is staged. Fingerprint identifies what it was staged for.
	Fingerprint string
	Epoch       int32
	Changes     []change
	Retired     []string
	Starting    []int32
}

// fingerprint changes when the cluster is started or a PVC is replaced, either of which outdates a staged log.
func (s *survey) fingerprint() string {
	parts := []string{fmt.Sprint(s.kc.UID, "/", s.kc.Generation)}
	for _, pvc := range s.ownPVCs() {
		parts = append(parts, string(pvc.UID))
	}
	return strings.Join(parts, " ")
}

// resumes reports whether the journal's decision still holds.
func (j state) resumes(s *survey) bool {
	quorum := meta.FindStatusCondition(s.kc.Status.Conditions, v1beta1.ConditionQuorumAvailable)
	isLostAgain := quorum != nil && quorum.Reason == v1beta1.ReasonQuorumLost && j.Fingerprint != s.fingerprint()
	return j.Phase == installing && j.Fingerprint == s.fingerprint() || j.Phase == starting && !isLostAgain
}

// Recover starts or resumes a recovery, and returns when the cluster serves.
func (r *Recovery) Recover(ctx context.Context) error {
	r.journal = procedure.Journal{Client: r.Client, Namespace: r.Cluster.Namespace, Name: r.Cluster.Name + "-quorum-recovery", Type: labelHelper}
	if _, err := r.journal.Load(ctx, &r.state); err != nil {
		return err
	}
	s, err := r.survey(ctx)
	if err != nil {
		return err
	}
	if r.state.resumes(s) {
		if ok, err := r.Ask("The interrupted recovery will resume with the metadata log that it has chosen."); !ok {
			return err
		}
		return r.advise(ctx, r.finish(ctx))
	}
	p, err := r.propose(ctx, s)
	if err != nil {
		return err
	}
	if ok, err := r.Ask(p.describe()); !ok {
		return err
	}
	if err := r.record(ctx, stopping); err != nil {
		return err
	}
	err = r.Run(ctx, []procedure.Step{
		{Title: "Stopping the cluster", Run: func(ctx context.Context) error { return r.stop(ctx, p) }},
		{Title: "Replacing lost volumes", Run: func(ctx context.Context) error { return r.replaceVolumes(ctx, p.clusterID) }},
		{Title: "Choosing among the stopped copies", Run: func(ctx context.Context) error { return r.stage(ctx, p) }},
	})
	if err == nil {
		err = r.finish(ctx)
	}
	return r.advise(ctx, err)
}

// advise says how to continue after a failure.
func (r *Recovery) advise(ctx context.Context, err error) error {
	switch {
	case err == nil || r.state.Phase == "":
		return err
	case r.state.Phase == stopping:
		return errors.Join(err, r.removeHelpers(ctx, true), errors.New("run the command again to resume, or remove spec.stopped to start the cluster as it is"))
	}
	return errors.Join(err, errors.New("run the command again to resume"))
}

func (r *Recovery) record(ctx context.Context, next phase) error {
	r.state.Phase = next
	if err := r.journal.Save(ctx, r.state); err != nil {
		return err
	}
	return r.announce(ctx, &next)
}

// announce tells the cluster's status about the recovery, or that it has ended for nil.
func (r *Recovery) announce(ctx context.Context, step *phase) error {
	kc := &v1beta1.KafkaCluster{ObjectMeta: metav1.ObjectMeta{Namespace: r.Cluster.Namespace, Name: r.Cluster.Name}}
	return r.patch(ctx, kc, fields{"metadata": fields{"annotations": fields{v1beta1.AnnotationQuorumRecovery: step}}})
}

func (r *Recovery) deleteJournal(ctx context.Context) error {
	if err := r.announce(ctx, nil); err != nil {
		return err
	}
	r.state.Phase = ""
	return client.IgnoreNotFound(r.Client.Delete(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: r.journal.Namespace, Name: r.journal.Name}}))
}

// propose plans without disturbing the cluster.
func (r *Recovery) propose(ctx context.Context, s *survey) (*plan, error) {
	if len(s.refusals) > 0 {
		return nil, procedure.Refused(s.refusals...)
	}
	if r.state.Phase == "" || slices.ContainsFunc(s.nodes, (*node).isReady) {
		r.state.Before = s.origin()
	}
	r.Say("Inspecting the copies of the metadata log")
	var p *plan
	err := r.mount(ctx, s, s.reader)
	if err == nil {
		p, err = r.choose(ctx, s)
	}
	if err := errors.Join(err, r.removeHelpers(ctx, false)); err != nil {
		return nil, err
	}
	if p.isOnlyDown && r.state.Phase != "" && !r.DryRun { // an interrupted attempt must not keep the cluster from starting
		if err := errors.Join(r.removeHelpers(ctx, true), r.deleteJournal(ctx)); err != nil {
			return nil, err
		}
	}
	if len(p.refusals) == 0 {
		r.preflight(ctx, p)
	}
	if len(p.refusals) > 0 {
		return nil, procedure.Refused(p.refusals...)
	}
	return p, nil
}

// preflight finds out whether quotas and admission policies allow the recovery.
func (r *Recovery) preflight(ctx context.Context, p *plan) {
	if err := r.setStopped(ctx, new(true), client.DryRunAll); err != nil {
		p.refuse("spec.stopped cannot be set: %v", err)
	}
	for _, n := range p.nodes {
		for _, v := range n.replaced() {
			if err := r.Client.Create(ctx, p.newPVC(n, v, p.clusterID, r.state.Before), client.DryRunAll); client.IgnoreAlreadyExists(err) != nil {
				p.refuse("volume %s of node %d cannot be replaced: %v", v.Name, n.ID, err)
			}
		}
		// A quota still counts the Pod that the holder replaces.
		holder, err := p.holder(n, r.state.Before)
		if err == nil {
			err = client.IgnoreAlreadyExists(r.Client.Create(ctx, holder, client.DryRunAll))
		}
		if err != nil && !strings.Contains(err.Error(), "exceeded quota") {
			p.refuse("the Pod that mounts the volumes of node %d cannot be created: %v", n.ID, err)
		}
	}
}

// choose inspects mounted volumes, and plans.
func (r *Recovery) choose(ctx context.Context, s *survey) (*plan, error) {
	if err := eachNode(s.nodes, func(n *node) error { return n.inspect(ctx) }); err != nil {
		return nil, err
	}
	for n := newest(s.nodes); n.log == nil; n = newest(s.nodes) {
		if err := n.readLog(ctx); err != nil {
			return nil, fmt.Errorf("node %d: %w", n.ID, err)
		}
	}
	p := newPlan(s, r.state.Before, newDirectoryID)
	r.Say("%s", p.describeCopies())
	if shrunk := p.describeShrunkISRs(); shrunk != "" {
		r.Say("%s", shrunk)
	}
	return p, nil
}

func newDirectoryID() (id metadatalog.UUID) {
	_, _ = rand.Read(id[:]) // it never fails
	id[0] &= 0x7f           // Kafka's tools take a leading '-' for an option
	return id
}

// stop deletes the Pods before broker-manager can, because the kubelet may not shorten a grace period that has begun.
func (r *Recovery) stop(ctx context.Context, p *plan) error {
	var options []client.DeleteOption
	if !p.stopsCleanly() {
		options = append(options, client.GracePeriodSeconds(3))
	}
	s, err := r.survey(ctx) // the prompt may have been open for long
	if err != nil {
		return err
	} else if len(s.refusals) > 0 {
		return errors.Join(procedure.Refused(s.refusals...), r.removeHelpers(ctx, true), r.deleteJournal(ctx))
	}
	running := slices.DeleteFunc(s.nodes, func(n *node) bool { return n.pod == nil })
	if err := errors.Join(eachNode(running, func(n *node) error { return r.deletePod(ctx, n.pod, options...) }), r.setStopped(ctx, new(true))); err != nil {
		return err
	}
	return r.Await(ctx, func() (string, error) {
		left, err := r.kafkaPods(ctx)
		return podsTo("stop", left), err
	})
}

func podsTo(verb string, left map[string]*corev1.Pod) string {
	if len(left) == 0 {
		return ""
	}
	return fmt.Sprintf("Pod %s to %s (%d left)", slices.Min(slices.Collect(maps.Keys(left))), verb, len(left))
}

// surveyStopped fails unless the volumes may be changed.
func (r *Recovery) surveyStopped(ctx context.Context) (*survey, error) {
	s, err := r.survey(ctx)
	if err != nil {
		return nil, err
	}
	if !s.kc.Spec.Stopped || slices.ContainsFunc(s.nodes, func(n *node) bool { return n.pod != nil }) {
		s.refuse("the cluster was started again: suspend any GitOps tool that reverts spec.stopped")
	}
	return s, s.obstacles()
}

func (s *survey) obstacles() error {
	if len(s.refusals) == 0 {
		return nil
	}
	return errors.New(procedure.Section("cannot continue", s.refusals))
}

func (r *Recovery) replaceVolumes(ctx context.Context, clusterID string) error {
	s, err := r.surveyStopped(ctx)
	if err != nil {
		return err
	}
	for _, n := range s.nodes {
		for _, v := range n.replaced() {
			if v.pvc != nil {
				r.Say("  keeping PVC %s, which node %d no longer uses", v.pvc.Name, n.ID)
				if err := r.setAside(ctx, v.pvc); err != nil {
					return err
				}
			}
			if err := r.Client.Create(ctx, s.newPVC(n, v, clusterID, r.state.Before)); client.IgnoreAlreadyExists(err) != nil {
				return err
			}
		}
	}
	return nil
}

// hold mounts the volumes of a stopped cluster, which provisions the voters' new ones.
func (r *Recovery) hold(ctx context.Context) (*survey, error) {
	s, err := r.surveyStopped(ctx)
	if err != nil {
		return nil, err
	}
	for _, n := range s.nodes {
		if len(n.replaced()) > 0 {
			return nil, fmt.Errorf("node %d has lost another volume", n.ID)
		}
		for _, v := range n.volumes {
			v.isUnbound = v.isUnbound && !n.isVoter()
		}
	}
	return s, r.mount(ctx, s, s.holder)
}

func (r *Recovery) stage(ctx context.Context, approved *plan) error {
	s, err := r.hold(ctx)
	if err != nil {
		return err
	}
	p, err := r.choose(ctx, s)
	if err := errors.Join(err, s.obstacles()); err != nil {
		return err
	}
	if more := sets.New(p.losses...).Delete(approved.losses...); len(more) > 0 {
		if r.Say("%s", describeLosses("The stopped copies differ. What else may be lost", more.UnsortedList())); !r.Confirm() {
			return errors.New("not approved")
		}
	}
	r.Say("Copying the log of node %d to the controllers", p.source.ID)
	files := p.files(func(id int32) (string, uint16) { return cluster.NodeHost(s.kc, id), controllerPort })
	voters := slices.DeleteFunc(slices.Clone(s.nodes), func(n *node) bool { return !n.isVoter() })
	if err := eachNode(voters, func(n *node) error { return n.shell.stage(ctx, n.MetadataVolume, files) }); err != nil {
		return err
	}
	r.state = state{Before: r.state.Before, Fingerprint: s.fingerprint(), Epoch: p.epoch, Changes: p.changes, Retired: sets.List(p.retired), Starting: p.starting()}
	return r.record(ctx, installing)
}

func (r *Recovery) finish(ctx context.Context) error {
	steps := []procedure.Step{{Title: "Rebuilding the controllers", Run: r.install}, {Title: "Starting the cluster", Run: r.start}}
	if r.state.Phase == starting {
		steps = steps[1:]
	}
	return r.Run(ctx, steps)
}

func (r *Recovery) install(ctx context.Context) error {
	s, err := r.hold(ctx)
	if err != nil {
		return err
	}
	// Brokers' PVCs have the list too, in case the controllers get their old PVCs back.
	retired := fields{"metadata": fields{"annotations": fields{v1beta1.AnnotationRetiredVoters: strings.Join(r.state.Retired, " ")}}}
	for _, pvc := range s.ownPVCs() {
		if err := r.patch(ctx, pvc, retired); err != nil {
			return err
		}
	}
	err = eachNode(s.nodes, func(n *node) (err error) {
		for _, c := range r.state.Changes {
			if c.Node == n.ID && err == nil {
				err = n.shell.install(ctx, c, r.state.Epoch)
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	return r.record(ctx, starting)
}

func (r *Recovery) start(ctx context.Context) error {
	err := r.Await(ctx, func() (string, error) {
		left, err := r.helpers(ctx)
		return podsTo("release its volumes", left), errors.Join(err, r.removeHelpers(ctx, true))
	})
	if err == nil {
		err = r.setStopped(ctx, nil)
	}
	if err != nil {
		return err
	}
	kc := &v1beta1.KafkaCluster{}
	err = r.Await(ctx, func() (string, error) {
		*kc = v1beta1.KafkaCluster{}
		err := r.Client.Get(ctx, r.Cluster, kc)
		return awaited(kc, r.state.Starting), err
	})
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil: // there is nothing left to resume
		err = fmt.Errorf("the controllers are rebuilt, but the start %w: see kubectl koperator why %s -n %s", err, r.Cluster.Name, r.Cluster.Namespace)
	default:
		r.Say("The quorum is recovered. Whatever was replaced is in %s on its volume.", backupName(r.state.Epoch))
		if intact := meta.FindStatusCondition(kc.Status.Conditions, v1beta1.ConditionMetadataIntact); intact != nil && intact.Status == metav1.ConditionFalse {
			r.Say("%s", intact.Message)
		}
	}
	return errors.Join(err, r.deleteJournal(ctx))
}

// awaited says what a starting cluster still lacks. It does not wait for replicas to catch up.
func awaited(kc *v1beta1.KafkaCluster, ids []int32) string {
	switch {
	case kc.Status.ObservedGeneration != kc.Generation:
		return "broker-manager"
	case !meta.IsStatusConditionTrue(kc.Status.Conditions, v1beta1.ConditionQuorumAvailable):
		return "the controllers to elect a leader"
	}
	for _, id := range ids {
		if cluster.IsOutOfService(kc, id) {
			continue
		}
		if status := cluster.StatusOf(&kc.Status, id); status == nil || status.Phase != v1beta1.NodeRunning {
			return fmt.Sprintf("node %d to start", id)
		}
	}
	return ""
}
