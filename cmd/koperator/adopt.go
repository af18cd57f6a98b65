package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/client-go/discovery"

	"koperator.dev/koperator/cmd/koperator/internal/adopt"
	"koperator.dev/koperator/cmd/koperator/internal/migrate"
	"koperator.dev/koperator/config/crd"
)

type adoption struct {
	adopt.Adopter
	patchFile             string
	yes, revert, finalize bool
}

func adoptCommand(k *kubernetes) *cobra.Command {
	a := &adoption{}
	command := &cobra.Command{
		Use:   "adopt NAME",
		Short: "Take over a Strimzi, Bitnami or Banzai Cloud Koperator cluster, with its volumes",
		Long: `Take over a Strimzi, Bitnami or Banzai Cloud Koperator cluster, with its volumes.

NAME is the Kafka resource, the Helm release or the old KafkaCluster. The command checks the
running cluster, shows a plan, stops Kafka once and starts it under Koperator. Run it again
to resume. You can go back with --revert until you run --finalize.

Manifests go to standard output, and the plan and progress to standard error.
See docs/adoption.md.`,
		Example: "  kubectl koperator adopt orders -n kafka --dry-run",
		Args:    cobra.ExactArgs(1),
		RunE:    func(command *cobra.Command, args []string) error { return a.run(command, k, args[0]) },
	}
	f := command.Flags()
	f.StringVar(&a.From, "from", "", "What runs the cluster: strimzi, bitnami or banzaicloud. Detected by default")
	f.StringVar(&a.NewName, "name", "", "Name of the new KafkaCluster. Defaults to NAME")
	f.StringVar(&a.Version, "kafka-version", "", "Kafka version to run. Defaults to the running version, if that is 4.2 or later")
	f.StringVar(&a.Image, "image", "", "Kafka image, with the layout of apache/kafka")
	f.StringVar(&a.patchFile, "patch", "", "File with a JSON merge patch, in YAML, for the new KafkaCluster")
	f.DurationVar(&a.Timeout, "timeout", 15*time.Minute, "How long to wait for each step")
	f.BoolVar(&a.DryRun, "dry-run", false, "Run the checks and show the plan, but change nothing")
	f.BoolVarP(&a.yes, "yes", "y", false, "Skip the confirmation prompt, and accept the plan's risks")
	f.BoolVar(&a.AllowSASLLockout, "allow-sasl-lockout", false, "Keep only SCRAM on a listener that also has PLAIN or another mechanism, whose clients are locked out")
	f.BoolVar(&a.revert, "revert", false, "Return the cluster to its previous operator or chart")
	f.BoolVar(&a.finalize, "finalize", false, "Give up the option to revert, and upgrade Kafka's metadata")
	command.MarkFlagsMutuallyExclusive("revert", "finalize")
	return command
}

func (a *adoption) run(command *cobra.Command, k *kubernetes, name string) (err error) {
	ctx, in, log := command.Context(), command.InOrStdin(), command.ErrOrStderr()
	if a.Timeout <= 0 {
		return errors.New("--timeout must be positive, such as 15m")
	}
	if a.patchFile != "" {
		if a.Patch, err = readPatch(a.patchFile, in); err != nil {
			return fmt.Errorf("reading %s: %w", a.patchFile, err)
		}
	}
	c, err := k.connect()
	if err != nil {
		return err
	}
	apis, err := discovery.NewDiscoveryClientForConfig(c.config)
	if err != nil {
		return err
	}
	a.Name, a.Namespace, a.Discover = name, c.namespace, apis.ServerPreferredResources
	a.Migrate = migrate.Options{Validate: crd.NewCheck(ctx), TopicObjectName: generatedName}
	a.Client, a.Exec, a.Clock, a.Out = c.Client, c.exec, c.clock, command.OutOrStdout()
	a.Log, a.Interval, a.Confirm = log, 250*time.Millisecond, func() bool { return a.yes || confirm(ctx, in, log) }
	switch {
	case a.revert:
		return a.Revert(ctx)
	case a.finalize:
		return a.Finalize(ctx)
	}
	return a.Adopt(ctx)
}

func readPatch(name string, in io.Reader) ([]byte, error) {
	content, err := readInput(name, in)
	if err != nil {
		return nil, err
	}
	documents, err := migrate.ReadYAML(content)
	if err != nil {
		return nil, err
	}
	if len(documents) == 1 {
		if object, isObject := documents[0].(map[string]any); isObject {
			return json.Marshal(object)
		}
	}
	return nil, errors.New("a merge patch is one object, such as spec: {metrics: {}}")
}
