package main

import (
	"os"

	"github.com/spf13/cobra"

	"koperator.dev/koperator/test/cluster/internal/outside"
	"koperator.dev/koperator/test/cluster/internal/sudo"
)

func newExecCommand(named clusterFunc) *cobra.Command {
	var callerFile string
	var root bool
	cmd := &cobra.Command{
		Use:   "exec -- COMMAND [ARGUMENT...]",
		Short: "Run a command on the cluster's network",
		Long: `Run a command on the cluster's network, as a client that is outside of the cluster: Pods, Services and load balancers
can be reached, their names are known, and nothing else is there. The user, files, folder and environment are the
caller's; KUBECONFIG is set if it was not, and proxies are not.`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			cluster, err := named()
			if err != nil {
				return err
			}
			if sudo.Needed() {
				return execThroughSudo()
			}
			var caller *sudo.Caller
			if callerFile != "" {
				if caller, err = sudo.RestoreCaller(callerFile); err != nil {
					return err
				}
			}
			if root {
				caller = nil
			}
			return outside.Exec(cluster, args, caller)
		},
	}
	cmd.Flags().BoolVar(&root, "root", false, "run the command as root")
	cmd.Flags().StringVar(&callerFile, "caller", "", "")
	cmd.Flag("caller").Hidden = true
	return cmd
}

func execThroughSudo() error {
	file, err := sudo.SaveCaller()
	if err != nil {
		return err
	}
	defer os.Remove(file)
	return sudo.Exec(append([]string{"--caller=" + file}, os.Args[1:]...)...)
}
