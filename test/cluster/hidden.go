package main

import (
	"encoding/json"
	"errors"
	"os"

	"github.com/spf13/cobra"

	"koperator.dev/koperator/test/cluster/internal/kafkaimage"
	"koperator.dev/koperator/test/cluster/internal/layout"
	"koperator.dev/koperator/test/cluster/internal/machine"
	"koperator.dev/koperator/test/cluster/internal/progress"
	"koperator.dev/koperator/test/cluster/internal/supervisor"
)

const startCommand = "start"

// newStartCommand is the part of up that needs root.
func newStartCommand(named clusterFunc) *cobra.Command {
	return &cobra.Command{
		Use:    startCommand + " PARTS",
		Hidden: true,
		Args:   cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var p parts
			cluster, err := named()
			if err := errors.Join(err, json.Unmarshal([]byte(args[0]), &p)); err != nil {
				return err
			}
			return start(cmd.Context(), cluster, &p, progress.New(os.Stderr))
		},
	}
}

// newArchiveCommand is the part of building a Kafka image that needs root.
func newArchiveCommand() *cobra.Command {
	return &cobra.Command{
		Use:    kafkaimage.ArchiveCommand + " VERSION OUTPUT LAYER...",
		Hidden: true,
		Args:   cobra.MinimumNArgs(3),
		RunE: func(cmd *cobra.Command, args []string) error {
			return kafkaimage.WriteArchive(cmd.Context(), args[0], args[1], args[2:], progress.New(os.Stderr))
		},
	}
}

// newSuperviseCommand is how this program is started in the background.
func newSuperviseCommand() *cobra.Command {
	return &cobra.Command{
		Use:    supervisor.Command + " CLUSTER",
		Short:  "Run a cluster, until this process ends",
		Hidden: true,
		Args:   cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			cluster, err := layout.New(args[0])
			if err != nil {
				return err
			}
			return supervisor.Run(cmd.Context(), cluster)
		},
	}
}

// newMachineInitCommand is how this program is started as the first process of a machine.
func newMachineInitCommand() *cobra.Command {
	return &cobra.Command{
		Use:    machine.InitCommand + " SPEC",
		Short:  "Be the first process of a machine",
		Hidden: true,
		Args:   cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			return machine.RunInit(args[0])
		},
	}
}
