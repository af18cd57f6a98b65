package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/reconcile"
)

// target is the cluster that a command is about, with its adjustments, and those of its nodes that were named.
type target struct {
	*connection
	kc  *v1beta1.KafkaCluster
	ids []int32
	out io.Writer
	// lastLine is what say has printed.
	lastLine string
}

// say prints a line of progress unless it repeats the last one.
func (t *target) say(line string) {
	if line != t.lastLine {
		fmt.Fprintln(t.out, t.clock.Now().Format(time.TimeOnly), printable(line))
	}
	t.lastLine = line
}

// onTarget makes a command take the arguments CLUSTER [NODE...].
func (k *kubernetes) onTarget(command *cobra.Command, run func(context.Context, *target) error) *cobra.Command {
	command.Args = cobra.MinimumNArgs(1)
	command.RunE = func(command *cobra.Command, args []string) error {
		c, err := k.connect()
		if err != nil {
			return err
		}
		t, err := c.find(command.Context(), args, command.OutOrStdout())
		if err != nil {
			return err
		}
		return run(command.Context(), t)
	}
	return command
}

var podOfNode = regexp.MustCompile(`^(.+)-\d+$`)

// clusterOfPods is empty unless all names can be Pods of one cluster. In "orders-2 100", the first can only be a cluster.
func clusterOfPods(names []string) string {
	pod := podOfNode.FindStringSubmatch(names[0])
	if pod == nil || slices.ContainsFunc(names, func(name string) bool { return !strings.HasPrefix(name, pod[1]+"-") }) {
		return ""
	}
	return pod[1]
}

// find understands "orders 100", and also "orders-100", which is what alerts and kubectl show.
func (c *connection) find(ctx context.Context, args []string, out io.Writer) (*target, error) {
	nodes := args[1:]
	kc, err := reconcile.ReadCluster(ctx, c, c.key(args[0]))
	if owner := clusterOfPods(args); apierrors.IsNotFound(err) && owner != "" {
		if found, failure := reconcile.ReadCluster(ctx, c, c.key(owner)); !apierrors.IsNotFound(failure) {
			nodes, kc, err = args, found, failure
		}
	}
	if err != nil {
		return nil, fmt.Errorf("reading KafkaCluster in namespace %s: %w", c.namespace, err)
	}
	t := &target{connection: c, kc: kc, out: out}
	all, named := t.allIDs(), sets.New[int32]()
	for _, node := range nodes {
		id, err := strconv.ParseInt(strings.TrimPrefix(node, kc.Name+"-"), 10, 32)
		if err != nil || !slices.Contains(all, int32(id)) {
			return nil, fmt.Errorf("%s has no node %s, only %s", kc.Name, node, formatNodes(all))
		}
		named.Insert(int32(id))
	}
	t.ids = sets.List(named)
	return t, nil
}

func (c *connection) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: c.namespace, Name: name}
}

// allIDs are the nodes of the spec, and those that are leaving.
func (t *target) allIDs() []int32 {
	ids := sets.New(cluster.Brokers(t.kc)...).Insert(cluster.Controllers(t.kc)...)
	for _, node := range t.kc.Status.Nodes {
		ids.Insert(node.ID)
	}
	return sets.List(ids)
}

func (t *target) statusOfNode(id int32) *v1beta1.NodeStatus {
	return cmp.Or(cluster.StatusOf(&t.kc.Status, id), &v1beta1.NodeStatus{ID: id, Phase: v1beta1.NodePending})
}

func formatNodes(ids []int32) string {
	if len(ids) == 1 {
		return fmt.Sprint("node ", ids[0])
	}
	return "nodes " + strings.ReplaceAll(strings.Trim(fmt.Sprint(ids), "[]"), " ", ", ")
}
