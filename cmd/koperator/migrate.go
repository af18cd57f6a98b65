package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"koperator.dev/koperator/cmd/koperator/internal/migrate"
	"koperator.dev/koperator/config/crd"
)

const maxInputBytes = 64 << 20

type migration struct {
	migrate.Options
	acceptRisks, fullReport bool
}

func migrateCommand(k *kubernetes) *cobra.Command {
	m := &migration{Options: migrate.Options{TopicObjectName: generatedName}}
	command := &cobra.Command{
		Use:   "migrate FILE...",
		Short: "Convert Strimzi or Banzai Cloud Koperator manifests, or Bitnami chart values",
		Long: `Convert Strimzi or Banzai Cloud Koperator manifests, or Bitnami chart values.

Values can be in several files, a parent chart, a Flux HelmRelease or an Argo CD Application.
KafkaClusters in Koperator's first format, with spec.brokerGroups, are converted too.

The KafkaClusters, KafkaTopics and KafkaUsers go to standard output, and a list of changed
or omitted settings goes to standard error. Use - to read from standard input, and
--namespace to set the new cluster's namespace.

The command does not connect to Kubernetes or move any data. See docs/adoption.md#convert-the-manifests.`,
		Example: `  kubectl koperator migrate kafka.yaml topics/*.yaml -n kafka-new > new.yaml
  helm get values orders -o yaml | kubectl koperator migrate - --bitnami-release orders --chart-version 32.4.3 > new.yaml`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(command *cobra.Command, names []string) error {
			m.Namespace, m.Validate = *k.Namespace, crd.NewCheck(command.Context())
			return m.run(command, names)
		},
	}
	command.Flags().StringVar(&m.BitnamiRelease, "bitnami-release", "", "Read the input as Bitnami chart values, and use this as the cluster name")
	command.Flags().StringVar(&m.ChartVersion, "chart-version", "", "Version of the Bitnami chart, as helm list shows it. It decides which values are in effect")
	command.Flags().BoolVar(&m.acceptRisks, "accept-risks", false, "Write the manifests even if the new cluster may be less secure or lose data")
	command.Flags().StringVar(&m.ValuesKey, "values-key", "", "Path of the Kafka chart's values in a parent chart, such as infra.kafka, or . for the top level. Detected by default")
	command.Flags().BoolVar(&m.KeepUsernames, "keep-usernames", false, "Let SCRAM users keep their names in Kafka, instead of NAMESPACE.NAME")
	command.Flags().BoolVar(&m.Connect, "connect", false, "Convert each KafkaConnect and its KafkaConnectors into a KafkaConnectorSet")
	command.Flags().BoolVar(&m.fullReport, "full-report", false, "List repeated report entries for each object, and settings that have no effect")
	return command
}

func (m *migration) translate(names []string, in io.Reader) (migrate.Result, error) {
	var files []migrate.File
	for _, name := range names {
		content, err := readInput(name, in)
		if err != nil {
			return migrate.Result{}, fmt.Errorf("reading %s: %w", name, err)
		}
		files = append(files, migrate.File{Name: name, Content: content})
	}
	return migrate.Translate(files, m.Options)
}

func (m *migration) run(command *cobra.Command, names []string) error {
	result, err := interruptibly(command.Context(), func() (migrate.Result, error) { return m.translate(names, command.InOrStdin()) })
	if err != nil {
		return err
	}
	if m.fullReport {
		command.PrintErr(result.FullReport())
	} else {
		command.PrintErr(result.Report())
	}
	switch {
	case result.Manifests == "":
		return errors.New("the input has no cluster, topic or user to translate: check apiVersion and kind of the objects listed above")
	case result.HasRisks() && !m.acceptRisks:
		return errors.New(`nothing was written: read the list "May weaken security or lose data", then add --accept-risks`)
	}
	_, err = io.WriteString(command.OutOrStdout(), result.Manifests)
	return err
}

// interruptibly returns at the first Ctrl+C. Reading and parsing cannot be canceled, so work continues until the process exits.
func interruptibly[T any](ctx context.Context, work func() (T, error)) (T, error) {
	var result, none T
	done := make(chan error, 1)
	go func() {
		var err error
		result, err = work()
		done <- err
	}()
	select {
	case err := <-done:
		return result, err
	case <-ctx.Done():
		return none, context.Cause(ctx)
	}
}

func readInput(name string, input io.Reader) ([]byte, error) {
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		input = file
	}
	content, err := io.ReadAll(io.LimitReader(input, maxInputBytes+1))
	if len(content) > maxInputBytes {
		return nil, fmt.Errorf("it is larger than %d MiB: split it", maxInputBytes>>20)
	}
	return content, err
}
