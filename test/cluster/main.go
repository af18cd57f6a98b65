// Command cluster runs a real Kubernetes of three nodes on this machine, without any container engine, and makes nodes
// suffer what nodes suffer.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"

	"github.com/spf13/cobra"
	"golang.org/x/sys/unix"

	"koperator.dev/koperator/test/cluster/internal/layout"
	"koperator.dev/koperator/test/cluster/internal/sudo"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, unix.SIGTERM)
	defer stop()
	if err := newRootCommand().ExecuteContext(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}

func newRootCommand() *cobra.Command {
	name := new(string)
	root := &cobra.Command{
		Use:           "cluster",
		Short:         "A Kubernetes of three nodes on this machine, without a container engine",
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	root.PersistentFlags().StringVar(name, "name", "koperator", "name of the cluster: several can run side by side")
	named := func() (layout.Cluster, error) { return layout.New(*name) }
	root.AddCommand(
		newUpCommand(named),
		asRoot(newDownCommand(named)),
		asRoot(newStatusCommand(named)),
		asRoot(newLoadCommand(named)),
		newKubeconfigCommand(named),
		newExecCommand(named),
		asRoot(newNodeRunCommand(named)),
		newAssetsCommand(),
		newEnvoyCommand(),
		newImageCommand(),
		newStartCommand(named),
		newArchiveCommand(),
		newSuperviseCommand(),
		newMachineInitCommand(),
	)
	root.AddCommand(newFaultCommands(named)...)
	return root
}

// asRoot makes a command run itself again through sudo.
func asRoot(cmd *cobra.Command) *cobra.Command {
	if sudo.Needed() {
		cmd.RunE = func(*cobra.Command, []string) error { return sudo.Exec(os.Args[1:]...) }
	}
	return cmd
}

// clusterFunc returns the cluster that the user means.
type clusterFunc func() (layout.Cluster, error)
