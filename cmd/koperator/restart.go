package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/internal/cluster"
)

type restart struct {
	all, pending, force bool
	// task is nil without --task.
	task *int
}

func restartCommand(k *kubernetes) *cobra.Command {
	r := &restart{}
	command := k.onTarget(&cobra.Command{
		Use:   "restart (CLUSTER (NODE... | --pending | --all) | SET CONNECTOR)",
		Short: "Restart nodes as soon as it is safe, or restart a connector",
		Long: `Restart nodes as soon as the ISR and quorum checks allow it.

The restart does not wait for a maintenance window or approval, and applies the current spec.

For a KafkaConnectorSet, restart one connector and its tasks at once, and wait for the result.
That needs permission to read the Secret SET-workers, and to forward ports to the workers.`,
		Example: "  kubectl koperator restart orders 100\n  kubectl koperator restart cdc billing\n  kubectl koperator restart cdc billing --task 0",
	}, r.run)
	command.Flags().BoolVar(&r.all, "all", false, "Restart all nodes")
	command.Flags().BoolVar(&r.pending, "pending", false, "Restart the nodes with a pending restart. This approves a rolling restart under the Manual policy")
	command.Flags().BoolVar(&r.force, "force", false, "Include nodes that might not come back. The ISR and quorum checks still apply")
	command.MarkFlagsMutuallyExclusive("all", "pending")
	task := command.Flags().Int("task", 0, "Restart only this task of the connector")
	command.PreRun = func(command *cobra.Command, _ []string) {
		if command.Flags().Changed("task") {
			r.task = task
		}
	}
	return k.orOnSetWithArgs(command, r.runOnSet)
}

func (r *restart) runOnSet(ctx context.Context, t *setTarget, args []string) error {
	if r.all || r.pending || r.force {
		return fmt.Errorf("%s is a KafkaConnectorSet: --all, --pending and --force are only for a cluster", t.set.Name)
	}
	if len(args) != 1 {
		return fmt.Errorf("%s is a KafkaConnectorSet: name one of its connectors, %s", t.set.Name, t.connectorNames())
	}
	return (&connectorRestart{setTarget: t, name: args[0], task: r.task}).run(ctx, repeatedly(ctx))
}

func (r *restart) run(ctx context.Context, t *target) error {
	ids, err := r.choose(t)
	if err != nil {
		return err
	}
	if len(ids) == 0 {
		fmt.Fprintln(t.out, "no node needs a restart")
	} else if !r.force {
		if err := t.checkComeback(ctx, ids); err != nil {
			return fmt.Errorf("%w. Nothing was changed; --force restarts anyway", err)
		}
	}
	for _, id := range ids {
		if err := t.requestRestart(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

func (r *restart) choose(t *target) ([]int32, error) {
	switch {
	case r.task != nil:
		return nil, fmt.Errorf("%s is a KafkaCluster: --task is only for a connector", t.kc.Name)
	case (len(t.ids) > 0) == (r.all || r.pending):
		return nil, errors.New("specify either nodes, --pending or --all")
	case r.all:
		return t.allIDs(), nil
	case !r.pending:
		return t.ids, nil
	case !cluster.IsObserved(t.kc):
		return nil, errors.New("broker-manager has not processed the spec yet: try again in a moment")
	}
	return slices.DeleteFunc(t.allIDs(), func(id int32) bool { return t.statusOfNode(id).RestartReason == "" }), nil
}

// checkComeback runs the checks that broker-manager skips for a manual restart. If RBAC forbids the preview, it falls
// back on the status, which covers only nodes with a pending restart.
func (t *target) checkComeback(ctx context.Context, ids []int32) error {
	risks := map[int32]string{}
	for _, b := range t.kc.Status.BlockedBy {
		if b.Node != nil && (b.Reason == "MachineCordoned" || b.Reason == "ResourcesDoNotFit") {
			risks[*b.Node] = b.Message
		}
	}
	preview, err := kafkacluster.PreviewOf(ctx, t, t.clock, t.kc)
	if apierrors.IsForbidden(err) {
		fmt.Fprintln(t.out, "could not check that the nodes would come back:", printable(err.Error()))
	} else if err != nil {
		return fmt.Errorf("checking that the nodes would come back: %w", err)
	}
	for _, node := range preview.Nodes {
		risks[node.ID] = node.NotBack
	}
	for _, id := range ids {
		if risks[id] != "" {
			return fmt.Errorf("node %d may not come back: %s", id, risks[id])
		}
	}
	return nil
}

func (t *target) requestRestart(ctx context.Context, id int32) error {
	node, err := cluster.NodeOf(t.kc, id)
	if err != nil {
		fmt.Fprintf(t.out, "node %d is being removed, and does not restart\n", id)
		return nil
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: t.namespace, Name: cluster.PodName(t.kc.Name, id)}}
	patch := fmt.Appendf(nil, `{"metadata": {"annotations": {%q: "yes"}}}`, v1beta1.AnnotationRestart)
	switch err := t.Patch(ctx, pod, client.RawPatch(types.MergePatchType, patch)); {
	case apierrors.IsNotFound(err):
		fmt.Fprintf(t.out, "node %d has no Pod to restart\n", id)
	case err != nil:
		return fmt.Errorf("requesting a restart of node %d: %w", id, err)
	case node.Paused || t.kc.Spec.Paused:
		fmt.Fprintf(t.out, "node %d is paused, and restarts after you resume it\n", id)
	default:
		fmt.Fprintf(t.out, "node %d restarts as soon as that is safe\n", id)
	}
	return nil
}
