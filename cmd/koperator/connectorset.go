package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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
	onCluster := command.RunE
	command.RunE = func(command *cobra.Command, args []string) error {
		c, err := k.connect()
		if err != nil {
			return err
		}
		if !c.namesSet(command.Context(), args[0]) {
			return onCluster(command, args)
		}
		if len(args) > 1 {
			return fmt.Errorf("%s is a KafkaConnectorSet, which has no nodes: remove %s", args[0], strings.Join(args[1:], " "))
		}
		t, err := c.findSet(command.Context(), args[0], command.OutOrStdout())
		if err != nil {
			return err
		}
		return run(command.Context(), t)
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

func (t *setTarget) why(ctx context.Context) error {
	q := &inquiry{target: &target{connection: t.connection}, status: statusTree{now: t.clock.Now()}}
	root := describeSet(t.set)
	pods := &corev1.PodList{}
	q.list(ctx, &root, pods, objectsOf(t.set)...)
	for _, pod := range pods.Items {
		if podProblem(&pod) != "" { // a tenant may not read worker nodes
			q.addPod(ctx, &root, pod.Name)
		}
	}
	if len(root.below) == 0 {
		root.add("nothing is wrong")
	}
	_, err := fmt.Fprint(t.out, root)
	return err
}

// describeSet has every problem and warning in the status, of which kubectl get shows only the first.
func describeSet(set *v1beta1.KafkaConnectorSet) tree {
	root := tree{text: set.Name}
	if set.Status.ObservedGeneration != set.Generation {
		root.add("broker-manager has not processed the spec yet. If this persists: kubectl koperator logs %s --of operator", set.Name)
	}
	ready := cmp.Or(meta.FindStatusCondition(set.Status.Conditions, v1beta1.ConditionReady), &metav1.Condition{})
	isAboutConnector := slices.ContainsFunc(set.Status.Connectors, func(c v1beta1.ConnectorStatus) bool { return strings.HasPrefix(ready.Message, c.Name+": ") })
	if ready.Message != "" && !isAboutConnector {
		root.add("%s", ready.Message)
	}
	for _, c := range set.Status.Connectors {
		if c.Message != "" {
			root.add("connector %s (%s): %s", c.Name, c.Reason, c.Message)
		}
	}
	return root
}
