// Command koperator is the kubectl plugin. Each subcommand runs with the user's kubeconfig, and reaches Kafka by port forwarding.
package main

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	_ "k8s.io/client-go/plugin/pkg/client/auth" // the same ways to log in as kubectl
	"k8s.io/client-go/util/exec"

	"koperator.dev/koperator/cmd/internal/version"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	context.AfterFunc(ctx, stop) // a second Ctrl+C also ends a read of standard input
	command := newCommand()
	command.SetArgs(arguments())
	err := command.ExecuteContext(ctx)
	if exit, isOfTool := errors.AsType[exec.CodeExitError](err); isOfTool {
		os.Exit(exit.Code)
	}
	if err != nil {
		os.Exit(1)
	}
}

func newCommand() *cobra.Command {
	k := &kubernetes{ConfigFlags: genericclioptions.NewConfigFlags(true)}
	command := &cobra.Command{
		Use:          "kubectl-koperator",
		Short:        "Inspect and operate Kafka clusters managed by Koperator",
		Annotations:  map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl koperator"},
		Version:      version.Version,
		SilenceUsage: true,
		PersistentPreRunE: func(command *cobra.Command, args []string) error {
			dropKind(command, args)
			// Errors quote kubelets, webhooks and files.
			command.Root().SetErr(printableWriter{command.ErrOrStderr()})
			return refuseSeveralValues(command)
		},
	}
	k.AddFlags(command.PersistentFlags())

	export := &cobra.Command{Use: "export", Short: "Export existing Kafka resources as manifests"}
	export.AddCommand(exportTopicsCommand(k), exportSecretsCommand(k))

	command.AddCommand(statusCommand(k), pageCommand(k), export, migrateCommand(k), adoptCommand(k), releaseCommand(k))
	command.AddCommand(whyCommand(k), diffCommand(k), logsCommand(k), bundleCommand(k))
	command.AddCommand(restartCommand(k), pauseCommand(k), resumeCommand(k), approveCommand(k), rebalanceCommand(k), offsetsCommand(k))
	command.AddCommand(stopCommand(k), startCommand(k), topCommand(k))
	command.AddCommand(unsetCommand(k), recoverQuorumCommand(k), backupCommand(k), restoreCommand(k), pluginImageCommand())
	command.AddCommand(consumeCommand(k), produceCommand(k), truncateCommand(k), groupsCommand(k), seekCommand(k), partitionsCommand(k), runCommand(k))
	k.addCompletion(command)
	dropNoInput(command)
	return command
}
