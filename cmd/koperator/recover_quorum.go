package main

import (
	"errors"
	"time"

	"github.com/spf13/cobra"
	authorizationv1 "k8s.io/api/authorization/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/recovery"
)

func recoverQuorumCommand(k *kubernetes) *cobra.Command {
	r, yes := &recovery.Recovery{}, false
	command := &cobra.Command{
		Use:   "recover-quorum CLUSTER",
		Short: "Rebuild the controllers after a majority of them have lost their volumes",
		Long: `Rebuild the controllers after a majority of them have lost their volumes.

The command inspects the copies of the metadata log on controllers and brokers, and shows which
one it will use and what may be lost. Once you confirm, it stops the cluster, rebuilds the
controllers and starts it. It deletes no data. Run it again to resume.
See docs/repair.md#the-controller-quorum-is-lost.`,
		Example: "  kubectl koperator recover-quorum orders -n kafka --dry-run",
		Args:    cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			if r.Timeout <= 0 {
				return errors.New("--timeout must be positive, such as 15m")
			}
			c, err := k.connect()
			if err != nil {
				return err
			}
			ctx := command.Context()
			if err := c.checkPermissions(ctx, recoveryPermissions(c.namespace)); err != nil {
				return err
			}
			r.Cluster, r.Client, r.Exec, r.Clock = c.key(args[0]), c.Client, c.execWithInput, c.clock
			r.Log, r.Interval = printableWriter{command.OutOrStdout()}, 500*time.Millisecond
			r.Confirm = func() bool { return yes || confirm(ctx, command.InOrStdin(), r.Log) }
			return r.Recover(ctx)
		},
	}
	f := command.Flags()
	f.BoolVar(&r.DryRun, "dry-run", false, "Only show the plan. Temporary Pods read the volumes of nodes that are down")
	f.BoolVarP(&yes, "yes", "y", false, "Skip the confirmation prompts, and accept what may be lost")
	f.DurationVar(&r.Timeout, "timeout", 15*time.Minute, "How long to wait for each step")
	return command
}

func recoveryPermissions(namespace string) (all []authorizationv1.ResourceAttributes) {
	add := func(verbs string, p authorizationv1.ResourceAttributes) { all = append(all, withVerbs(verbs, p)...) }
	type on = authorizationv1.ResourceAttributes
	add("get patch", on{Namespace: namespace, Group: v1beta1.GroupVersion.Group, Resource: "kafkaclusters"})
	add("list create delete", on{Namespace: namespace, Resource: "pods"})
	add("create", on{Namespace: namespace, Resource: "pods", Subresource: "exec"})
	add("list create patch", on{Namespace: namespace, Resource: "persistentvolumeclaims"})
	add("get create update delete", on{Namespace: namespace, Resource: "secrets"})
	add("list", on{Namespace: namespace, Resource: "configmaps"})
	add("list", on{Resource: "persistentvolumes"})
	add("list", on{Resource: "nodes"})
	return all
}
