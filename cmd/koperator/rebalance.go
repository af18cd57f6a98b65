package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

func rebalanceCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:     "rebalance CLUSTER",
		Example: "  kubectl koperator rebalance orders -n kafka",
		Short:   "Preview a rebalance, approve it, and follow its progress",
		Long: `Show each broker's data, leaders and traffic before and after a rebalance, ask for approval, and follow the progress.

The rebalance uses the cluster's throttle and concurrency. Once approved, it continues if you interrupt this command.`,
	}
	yes := command.Flags().BoolP("yes", "y", false, "Skip the confirmation prompt")
	dryRun := command.Flags().Bool("dry-run", false, "Show the proposal, but move nothing")
	k.onTarget(command, func(ctx context.Context, t *target) error {
		r := &rebalance{target: t, dryRun: *dryRun, isConfirmed: func() bool { return *yes || confirm(ctx, command.InOrStdin(), t.out) }}
		return r.run(ctx, repeatedly(ctx))
	})
	command.Args = cobra.ExactArgs(1)
	return command
}

// rebalance is one run of the command.
type rebalance struct {
	*target
	dryRun      bool
	isConfirmed func() bool

	isApproved bool
}

// run deletes an operation that was never approved, so that nothing is left waiting.
func (r *rebalance) run(ctx context.Context, again rounds) error {
	op := &v1beta1.CruiseControlOperation{
		ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, GenerateName: r.kc.Name + "-rebalance-"},
		Spec: v1beta1.CruiseControlOperationSpec{
			ClusterRef: v1beta1.ClusterReference{Name: r.kc.Name}, Type: v1beta1.Rebalance, DryRun: r.dryRun,
			Approval: v1beta1.ApprovalManual, OperationPace: cluster.Automation(r.kc).OperationPace,
		},
	}
	if err := r.Create(ctx, op); err != nil {
		return fmt.Errorf("creating the operation: %w", err)
	}
	err := r.follow(ctx, op.Name, again)
	if r.isApproved {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), pollTimeout)
	defer cancel()
	return errors.Join(err, client.IgnoreNotFound(r.Delete(ctx, op)))
}

// follow survives an API server outage. It asks again if the approved proposal is replaced.
func (r *rebalance) follow(ctx context.Context, name string, again rounds) error {
	for range again {
		op := &v1beta1.CruiseControlOperation{}
		switch err := r.Get(ctx, r.key(name), op); {
		case apierrors.IsNotFound(err), apierrors.IsForbidden(err):
			return fmt.Errorf("reading the operation: %w", err)
		case err != nil:
			r.say("out of date: " + err.Error())
		case op.Status.Phase.IsFinished():
			return r.conclude(op)
		case op.Status.Phase == v1beta1.OperationAwaitingApproval && op.Status.Proposal != nil && op.Status.Proposal.Hash != op.Spec.ApprovedProposal:
			err := r.approve(ctx, "operation", name, r.out, r.isConfirmed)
			if r.isApproved = err == nil; err != nil {
				return err
			}
		default:
			r.say(progressOf(op))
		}
	}
	if r.isApproved {
		return fmt.Errorf("interrupted, but the rebalance continues: to cancel it, run \"kubectl delete cco %s -n %s\"", name, r.namespace)
	}
	return errors.New("interrupted")
}

func (r *rebalance) conclude(op *v1beta1.CruiseControlOperation) error {
	switch phase := op.Status.Phase; {
	case phase == v1beta1.OperationFailed, phase == v1beta1.OperationCancelled:
		return fmt.Errorf("operation %s: %s", op.Name, progressOf(op))
	case !r.isApproved && op.Status.Proposal != nil: // a dry run, or nothing to move
		fmt.Fprint(r.out, describeProposal(op))
	default:
		r.say(progressOf(op))
	}
	return nil
}

func progressOf(op *v1beta1.CruiseControlOperation) string {
	line := describeProgress(op)
	if summary := op.Status.Summary; summary != nil && summary.Message != "" {
		line += ": " + summary.Message
	}
	return line
}

// describeProgress is the phase of an operation, and how far it has come.
func describeProgress(op *v1beta1.CruiseControlOperation) string {
	text, summary := string(cmp.Or(op.Status.Phase, v1beta1.OperationPending)), ptr.Deref(op.Status.Summary, v1beta1.OperationSummary{})
	if summary.Progress != "" {
		text += " " + summary.Progress
	}
	if summary.Moved != "" {
		text += ", moved " + summary.Moved
	}
	if summary.ETA != "" {
		text += ", " + summary.ETA + " left"
	}
	return text
}
