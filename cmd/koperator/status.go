package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/statuspage"
)

func statusCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:     "status [CLUSTER | SET]",
		Example: "  kubectl koperator status orders --watch -n kafka",
		Short:   "Show a cluster's health, progress and blocked changes",
		Long: `Show a cluster's health, progress and blocked changes.

Healthy parts are collapsed to one line. For a KafkaConnectorSet, the command shows its
workers, connectors and tasks. Without a name, it shows all clusters and sets in the namespace.`,
		Args: cobra.MaximumNArgs(1),
	}
	watch := command.Flags().BoolP("watch", "w", false, "Watch for changes, with progress bars in a terminal and one line per change otherwise")
	command.RunE = func(command *cobra.Command, args []string) error {
		c, err := k.connect()
		if err != nil {
			return err
		}
		if !*watch {
			if err := c.showStatus(command.Context(), args, command.OutOrStdout()); err != nil {
				return err
			}
			return c.showLag(command.Context(), args, command.OutOrStdout())
		}
		return c.watchStatus(command.Context(), args, displayFor(command.OutOrStdout()), repeatedly(command.Context()))
	}
	return command
}

func (c *connection) showStatus(ctx context.Context, names []string, out io.Writer) error {
	views, err := c.readStatus(ctx, names)
	if err != nil {
		return err
	}
	for _, v := range views {
		if _, err := fmt.Fprint(out, v(c.clock.Now())); err != nil {
			return err
		}
	}
	return nil
}

// view draws what was read of a cluster or a set, with the ages of a given moment.
type view func(now time.Time) tree

func (c *connection) readStatus(ctx context.Context, names []string) ([]view, error) {
	if len(names) == 0 {
		return c.readNamespace(ctx)
	}
	if !c.namesSet(ctx, names[0]) {
		return c.readClusters(ctx, names)
	}
	t, err := c.findSet(ctx, names[0], io.Discard)
	if err != nil {
		return nil, err
	}
	return []view{c.viewOfSet(ctx, t.set)}, nil
}

var errNothingToShow = errors.New("no such KafkaCluster or KafkaConnectorSet")

func (c *connection) readNamespace(ctx context.Context) ([]view, error) {
	sets, err := c.readSets(ctx)
	if err != nil {
		return nil, err
	}
	clusters, err := c.readClusters(ctx, nil)
	seesNoCluster := errors.Is(err, errNothingToShow) || apierrors.IsForbidden(err)
	if seesNoCluster && len(sets) > 0 { // a tenant's namespace
		return sets, nil
	}
	if seesNoCluster {
		return nil, fmt.Errorf("%w\nA team can use kubectl koperator groups, and kubectl koperator why ku/NAME", err)
	}
	return append(clusters, sets...), err
}

func (c *connection) readClusters(ctx context.Context, names []string) ([]view, error) {
	clusters := &v1beta1.KafkaClusterList{}
	if err := c.List(ctx, clusters, client.InNamespace(c.namespace)); err != nil {
		return nil, fmt.Errorf("reading KafkaClusters: %w", err)
	}
	var forbidden []string
	operations := &v1beta1.CruiseControlOperationList{}
	if err := c.List(ctx, operations, client.InNamespace(c.namespace)); apierrors.IsForbidden(err) {
		forbidden = append(forbidden, err.Error())
	} else if err != nil {
		return nil, fmt.Errorf("reading CruiseControlOperations: %w", err)
	}
	topics := &v1beta1.KafkaTopicList{}
	err := c.List(ctx, topics)
	if apierrors.IsForbidden(err) { // the user may lack access to other namespaces
		err = c.List(ctx, topics, client.InNamespace(c.namespace))
	}
	if apierrors.IsForbidden(err) {
		forbidden = append(forbidden, err.Error())
	} else if err != nil {
		return nil, fmt.Errorf("reading KafkaTopics: %w", err)
	}
	backups := &v1beta1.KafkaBackupList{}
	if err := c.List(ctx, backups, client.InNamespace(c.namespace)); apierrors.IsForbidden(err) {
		forbidden = append(forbidden, err.Error())
	} else if err != nil {
		return nil, fmt.Errorf("reading KafkaBackups: %w", err)
	}
	var views []view
	for i := range clusters.Items {
		if kc := &clusters.Items[i]; len(names) == 0 || kc.Name == names[0] {
			adjustments, err := reconcile.AdjustmentsOf(ctx, c, client.ObjectKeyFromObject(kc))
			views = append(views, func(now time.Time) tree {
				status := statusOf(kc, adjustments, operations.Items, topics.Items, now)
				status.addEach("", statuspage.Backups(kc, backups.Items, now))
				if err != nil {
					status.add("adjustments are not shown: %v", err)
				}
				status.addEach("not shown: ", forbidden)
				return status
			})
		}
	}
	if len(views) == 0 {
		return nil, fmt.Errorf("%w in namespace %s", errNothingToShow, c.namespace)
	}
	return views, nil
}
