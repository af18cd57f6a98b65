package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/connect"
	"koperator.dev/koperator/internal/connect/rest"
)

// offsets are those of one connector.
type offsets struct {
	*setTarget
	connector v1beta1.Connector
	worker    *rest.Client
}

func offsetsCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:   "offsets",
		Short: "Read or change a connector's offsets",
		Long: `Read or change the offsets of a connector in a KafkaConnectorSet.

To change them, first set the connector's state to Stopped. The commands need permission
to read the Secret SET-workers, and to forward ports to the workers.`,
		Example: `  kubectl koperator offsets get cdc invoices > offsets.json
  kubectl koperator offsets set cdc invoices offsets.json`,
	}
	get := &cobra.Command{Use: "get SET CONNECTOR", Example: "  kubectl koperator offsets get cdc billing > offsets.json",
		Short: "Print a connector's committed offsets as JSON", Args: cobra.ExactArgs(2)}
	k.onOffsets(get, func(ctx context.Context, o *offsets, _ []string) error { return o.print(ctx, "") })

	set := &cobra.Command{Use: "set SET CONNECTOR FILE", Example: "  kubectl koperator offsets set cdc billing offsets.json",
		Short: "Set the offsets that a file lists, in the format of get", Args: cobra.ExactArgs(3)}
	k.onOffsets(set, func(ctx context.Context, o *offsets, args []string) error {
		text, err := readInput(args[2], set.InOrStdin())
		if err != nil {
			return err
		}
		return o.replace(ctx, text)
	})

	reset := &cobra.Command{Use: "reset SET CONNECTOR", Example: "  kubectl koperator offsets reset cdc billing",
		Short: "Delete a connector's offsets, so that it starts over", Args: cobra.ExactArgs(2)}
	yes := reset.Flags().BoolP("yes", "y", false, "Skip the confirmation prompt")
	k.onOffsets(reset, func(ctx context.Context, o *offsets, _ []string) error {
		return o.reset(ctx, func() bool { return *yes || confirm(ctx, reset.InOrStdin(), o.out) })
	})
	command.AddCommand(get, set, reset)
	return command
}

func (k *kubernetes) onOffsets(command *cobra.Command, run func(context.Context, *offsets, []string) error) {
	command.RunE = func(command *cobra.Command, args []string) error {
		ctx, cancel := context.WithCancel(command.Context())
		defer cancel()
		c, err := k.connect()
		if err != nil {
			return err
		}
		t, err := c.findSet(ctx, args[0], printableWriter{command.OutOrStdout()})
		if err != nil {
			return err
		}
		o, err := t.offsetsOf(ctx, args[1])
		if err != nil {
			return err
		}
		return withWorkersMessage(run(ctx, o, args))
	}
}

func (t *setTarget) offsetsOf(ctx context.Context, name string) (*offsets, error) {
	connector, err := t.connector(name)
	if err != nil {
		return nil, err
	}
	worker, err := t.readyWorker(ctx)
	return &offsets{t, connector, worker}, err
}

// readyWorker is reachable until lifetime ends.
func (t *setTarget) readyWorker(lifetime context.Context) (*rest.Client, error) {
	pods := &corev1.PodList{}
	if err := t.List(lifetime, pods, objectsOf(t.set)...); err != nil {
		return nil, fmt.Errorf("listing the workers: %w", err)
	}
	i := slices.IndexFunc(pods.Items, func(pod corev1.Pod) bool { return podProblem(&pod) == "" })
	if i < 0 {
		return nil, fmt.Errorf("no worker is ready: see %s", t.command("why"))
	}
	secret := &corev1.Secret{}
	if err := t.Get(lifetime, t.key(connect.Name(t.set)), secret); err != nil {
		return nil, fmt.Errorf("reading the workers' certificate: %w", err)
	}
	return rest.New(connect.ServerName(t.set), secret.Data, func(ctx context.Context, port int) (net.Conn, error) {
		return t.forward(lifetime, ctx, client.ObjectKeyFromObject(&pods.Items[i]), strconv.Itoa(port))
	})
}

func (o *offsets) print(ctx context.Context, heading string) error {
	current, err := o.worker.Offsets(ctx, o.connector.Name)
	if err != nil {
		return err
	}
	text, err := json.MarshalIndent(current, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(o.out, "%s%s\n", heading, text)
	return err
}

// beginChange prints the offsets, so that a mistake can be undone.
func (o *offsets) beginChange(ctx context.Context) error {
	if o.connector.State != v1beta1.ConnectorStopped {
		return fmt.Errorf("connector %s is not stopped: set its state to Stopped in KafkaConnectorSet %s", o.connector.Name, o.set.Name)
	}
	return o.print(ctx, "The offsets before the change:\n")
}

func (o *offsets) replace(ctx context.Context, text []byte) error {
	wanted, err := parseOffsets(text)
	if err != nil {
		return fmt.Errorf("the file must have the JSON that offsets get prints: %w", err)
	}
	if err := o.beginChange(ctx); err != nil {
		return err
	}
	if err := o.worker.SetOffsets(ctx, o.connector.Name, wanted); err != nil {
		return err
	}
	_, err = fmt.Fprintf(o.out, "changed the offsets of %s: set its state to Running to continue from there\n", o.connector.Name)
	return err
}

func parseOffsets(text []byte) (parsed connect.Offsets, _ error) {
	decoder := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(text, []byte("\uFEFF"))))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&parsed); err != nil {
		return parsed, err
	}
	if decoder.More() {
		return parsed, errors.New("it has more than one document")
	}
	if len(parsed.Offsets) == 0 {
		return parsed, errors.New("it lists no offsets. To delete all, use offsets reset")
	}
	for _, entry := range parsed.Offsets {
		if entry.Partition == nil || entry.Offset == nil { // Connect would delete the partition's offset
			return parsed, errors.New("an entry lacks its partition or its offset")
		}
	}
	return parsed, nil
}

func (o *offsets) reset(ctx context.Context, isConfirmed func() bool) error {
	if err := o.beginChange(ctx); err != nil {
		return err
	}
	fmt.Fprintf(o.out, "Without them, %s copies everything again.\n", o.connector.Name)
	if !isConfirmed() {
		return errors.New("not approved")
	}
	if err := o.worker.ResetOffsets(ctx, o.connector.Name); err != nil {
		return err
	}
	_, err := fmt.Fprintf(o.out, "deleted the offsets of %s: set its state to Running to start over\n", o.connector.Name)
	return err
}
