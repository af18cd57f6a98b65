// Command broker-manager runs Kafka: brokers, the KRaft quorum, rolling restarts, storage and certificates.
package main

import (
	"context"
	"flag"
	"os"

	ctrl "sigs.k8s.io/controller-runtime"

	"koperator.dev/koperator/cmd/internal/setup"
	"koperator.dev/koperator/controllers"
)

func main() {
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
	if err := controllers.Add(ctx, mgr, mgr.Endpoints, options.PodNamespace, own); err != nil {
		return err
	}
	return mgr.Start(ctx)
}
