// Command broker-manager runs Kafka: brokers, the KRaft quorum, rolling restarts, storage and certificates. The same binary runs in the
// Pods that back up and restore, and in the kubectl plugin's relay.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"

	ctrl "sigs.k8s.io/controller-runtime"

	"koperator.dev/koperator/cmd/internal/setup"
	"koperator.dev/koperator/controllers"
	"koperator.dev/koperator/internal/backup/runner"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/relay"
)

func main() {
	if len(os.Args) > 1 && os.Args[1] == task.Command {
		if runner.Main(ctrl.SetupSignalHandler(), os.Args[2:], os.Stdout) != nil {
			os.Exit(1)
		}
		return
	}
	if len(os.Args) > 1 && os.Args[1] == relay.Command {
		if err := relay.Main(ctrl.SetupSignalHandler()); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	var own controllers.Options
	own.BindFlags(flag.CommandLine)
	options := setup.ParseFlags()
	if err := run(ctrl.SetupSignalHandler(), options, own); err != nil {
		ctrl.Log.Error(err, "broker-manager stops")
		os.Exit(1)
	}
}

func run(ctx context.Context, options setup.Options, own controllers.Options) error {
	mgr, err := setup.NewManager("broker-manager", options, controllers.CachedObjects())
	if err != nil {
		return err
	}
	own.Namespaces = options.NamespaceList()
	if err := controllers.Add(ctx, mgr, mgr.Endpoints, options.PodNamespace, own); err != nil {
		return err
	}
	return mgr.Start(ctx)
}
