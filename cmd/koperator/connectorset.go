package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/connect"
)

// setTarget is the KafkaConnectorSet that a command is about.
type setTarget struct {
	*connection
	set *v1beta1.KafkaConnectorSet
	out io.Writer
}

// orOnSet lets a command of onTarget take a KafkaConnectorSet instead of a cluster.
func (k *kubernetes) orOnSet(command *cobra.Command, run func(context.Context, *setTarget) error) *cobra.Command {
	return k.orOnSetWithArgs(command, func(ctx context.Context, t *setTarget, args []string) error {
		if len(args) > 0 {
			return fmt.Errorf("%s is a KafkaConnectorSet, which has no nodes: remove %s", t.set.Name, strings.Join(args, " "))
		}
		return run(ctx, t)
	})
}

// orOnSetWithArgs passes on the arguments that follow the set.
func (k *kubernetes) orOnSetWithArgs(command *cobra.Command, run func(context.Context, *setTarget, []string) error) *cobra.Command {
	onCluster := command.RunE
	command.RunE = func(command *cobra.Command, args []string) error {
		c, err := k.connect()
		if err != nil {
			return err
		}
		if !c.namesSet(command.Context(), args[0]) {
			return onCluster(command, args)
		}
		t, err := c.findSet(command.Context(), args[0], command.OutOrStdout())
		if err != nil {
			return err
		}
		return run(command.Context(), t, args[1:])
	}
	return command
}

// namesSet prefers a cluster of the same name.
func (c *connection) namesSet(ctx context.Context, arg string) bool {
	name, hasKind := setKind.cut(arg)
	if hasKind {
		return true
	}
	err := c.Get(ctx, c.key(name), &v1beta1.KafkaCluster{})
	isNoCluster := apierrors.IsNotFound(err) || apierrors.IsForbidden(err)
	return isNoCluster && c.Get(ctx, c.key(name), &v1beta1.KafkaConnectorSet{}) == nil
}

func (c *connection) findSet(ctx context.Context, arg string, out io.Writer) (*setTarget, error) {
	name, _ := setKind.cut(arg)
	t := &setTarget{connection: c, set: &v1beta1.KafkaConnectorSet{}, out: out}
	if err := c.Get(ctx, c.key(name), t.set); err != nil {
		return nil, fmt.Errorf("reading KafkaConnectorSet in namespace %s: %w", c.namespace, err)
	}
	return t, nil
}

// objectsOf selects a set's workers and the objects that they need.
func objectsOf(set *v1beta1.KafkaConnectorSet) []client.ListOption {
	return []client.ListOption{client.InNamespace(set.Namespace), client.MatchingLabels(connect.Selector(set))}
}

// command is one of the plugin's about the set, for a user to paste.
func (t *setTarget) command(verb string) string {
	return fmt.Sprintf("kubectl koperator %s kopcs/%s -n %s", verb, t.set.Name, t.set.Namespace)
}

func (t *setTarget) connector(name string) (v1beta1.Connector, error) {
	names := t.connectorNames()
	i := slices.Index(names, name)
	if i < 0 {
		return v1beta1.Connector{}, fmt.Errorf("%s has no connector %s, only %s", t.set.Name, name, names)
	}
	return t.set.Spec.Connectors[i], nil
}

func (t *setTarget) connectorNames() (names []string) {
	for _, c := range t.set.Spec.Connectors {
		names = append(names, c.Name)
	}
	return names
}

// withWorkersMessage adds what a worker has refused with. The user can read the Secrets that it may quote.
func withWorkersMessage(err error) error {
	if refusal, isRefused := errors.AsType[*connect.Refusal](err); isRefused {
		return fmt.Errorf("%w: %s", err, refusal.Message)
	}
	return err
}

func (t *setTarget) why(ctx context.Context) error {
	pods := &corev1.PodList{}
	unlisted := t.List(ctx, pods, objectsOf(t.set)...)
	_, err := fmt.Fprint(t.out, t.explain(ctx, pods.Items, unlisted))
	return err
}

// explain takes the set's Pods, or the error of listing them.
func (t *setTarget) explain(ctx context.Context, pods []corev1.Pod, unlisted error) tree {
	q := &inquiry{target: &target{connection: t.connection}, status: statusTree{now: t.clock.Now()}}
	root := describeSet(t.set)
	if unlisted != nil {
		root.add("not shown: %v", unlisted)
	}
	for _, pod := range pods {
		if podProblem(&pod) != "" { // a tenant may not read worker nodes
			q.explainPod(ctx, &root, &pod)
		}
	}
	if len(root.below) == 0 {
		root.add("nothing is wrong")
	}
	return root
}

// describeSet has every problem and warning in the status, of which kubectl get shows only the first.
func describeSet(set *v1beta1.KafkaConnectorSet) tree {
	root := tree{text: set.Name}
	if set.Status.ObservedGeneration != set.Generation {
		root.add("broker-manager has not processed the spec yet. If this persists: kubectl koperator logs %s --of operator -n %s", set.Name, set.Namespace)
	}
	if ready := readyOfSet(set); ready.Message != "" {
		root.add("%s", ready.Message)
	}
	for _, c := range set.Status.Connectors {
		if c.Message != "" {
			root.add("connector %s (%s): %s", c.Name, c.Reason, c.Message)
		}
	}
	return root
}
