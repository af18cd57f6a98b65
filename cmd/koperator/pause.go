package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func pauseCommand(k *kubernetes) *cobra.Command {
	return k.onTarget(&cobra.Command{
		Use:     "pause CLUSTER [NODE...]",
		Example: "  kubectl koperator pause orders 101 -n kafka",
		Short:   "Pause changes to a cluster or to individual nodes",
		Long: `Pause changes to a cluster or to individual nodes. Kafka keeps running, failed nodes are
still recovered, and CruiseControlOperations continue.

This sets "paused" in the spec, which a GitOps tool may revert.`,
	}, func(ctx context.Context, t *target) error { return t.setPaused(ctx, true) })
}

func resumeCommand(k *kubernetes) *cobra.Command {
	return k.onTarget(&cobra.Command{Use: "resume CLUSTER [NODE...]", Example: "  kubectl koperator resume orders -n kafka", Short: "Resume changes to a paused cluster or nodes"},
		func(ctx context.Context, t *target) error { return t.setPaused(ctx, false) })
}

// patchStep is a JSON Patch operation. Unlike an update, a patch preserves the fields that this plugin version does not know.
type patchStep struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value,omitempty"`
}

// patchIfUnchanged fails if the spec has changed since obj was read. Its status may have.
func (c *connection) patchIfUnchanged(ctx context.Context, obj client.Object, steps ...patchStep) error {
	patch, err := json.Marshal(append([]patchStep{{"test", "/metadata/uid", obj.GetUID()}, {"test", "/metadata/generation", obj.GetGeneration()}}, steps...))
	if err != nil {
		return err
	}
	if err := c.Patch(ctx, obj, client.RawPatch(types.JSONPatchType, patch)); err != nil {
		return fmt.Errorf("updating %s (if it was modified concurrently, try again): %w", obj.GetName(), err)
	}
	return nil
}

func (t *target) setPaused(ctx context.Context, paused bool) error {
	kc := &v1beta1.KafkaCluster{} // without its adjustments
	if err := t.Get(ctx, t.key(t.kc.Name), kc); err != nil {
		return fmt.Errorf("reading KafkaCluster: %w", err)
	}
	steps := resumeSteps(&kc.Spec, t.ids)
	if paused {
		steps = pauseSteps(&kc.Spec, t.ids)
	}
	after := &v1beta1.KafkaCluster{ObjectMeta: kc.ObjectMeta}
	if err := t.patchIfUnchanged(ctx, after, steps...); err != nil {
		return err
	}
	fmt.Fprintf(t.out, "paused in %s: %s\n", kc.Name, whatIsPaused(&after.Spec))
	if d := kc.Status.Disruption; paused && d != nil {
		fmt.Fprintf(t.out, "already in progress, and not stopped: %s (%s)\n", printable(d.What), printable(d.Holder))
	}
	return nil
}

func pauseSteps(spec *v1beta1.KafkaClusterSpec, ids []int32) []patchStep {
	if len(ids) == 0 {
		return []patchStep{{"add", "/spec/paused", true}}
	}
	var steps []patchStep
	if len(spec.Nodes) == 0 {
		steps = append(steps, patchStep{"add", "/spec/nodes", []any{}})
	}
	for _, id := range ids {
		step := patchStep{"add", "/spec/nodes/-", map[string]any{"id": id, "paused": true}}
		if at := slices.IndexFunc(spec.Nodes, func(n v1beta1.Node) bool { return n.ID == id }); at >= 0 {
			step = patchStep{"add", fmt.Sprintf("/spec/nodes/%d/paused", at), true}
		}
		steps = append(steps, step)
	}
	return steps
}

// resumeSteps also remove the entries that say nothing else.
func resumeSteps(spec *v1beta1.KafkaClusterSpec, ids []int32) []patchStep {
	if len(ids) == 0 && spec.Paused {
		return []patchStep{{Op: "remove", Path: "/spec/paused"}}
	}
	var steps []patchStep
	for at, node := range slices.Backward(spec.Nodes) {
		if !node.Paused || !slices.Contains(ids, node.ID) {
			continue
		}
		step := patchStep{Op: "remove", Path: fmt.Sprint("/spec/nodes/", at)}
		if !equality.Semantic.DeepEqual(node, v1beta1.Node{ID: node.ID, Paused: true}) {
			step.Path += "/paused"
		}
		steps = append(steps, step)
	}
	return steps
}

func whatIsPaused(spec *v1beta1.KafkaClusterSpec) string {
	if spec.Paused {
		return "the whole cluster"
	}
	var ids []int32
	for _, node := range spec.Nodes {
		if node.Paused {
			ids = append(ids, node.ID)
		}
	}
	if len(ids) == 0 {
		return "nothing"
	}
	return formatNodes(ids)
}
