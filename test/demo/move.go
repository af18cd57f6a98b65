package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/statuspage"
)

const (
	// guest is the broker that comes and goes.
	guest = int32(103)
	// movedAnnotation marks a cluster that has seen it: another run of the demo changes nothing.
	movedAnnotation = "koperator.dev/demo-moved"
	demoThrottle    = "1Mi"
)

// addRebalancing enables the built-in rebalancer, or Cruise Control if the user has named an image. Data moves slowly enough to watch.
func (d *demo) addRebalancing(kc *unstructured.Unstructured) error {
	pace := map[string]any{"replicationThrottle": demoThrottle, "concurrency": map[string]any{"perBroker": int64(3)}}
	if d.cruiseControlImage == "" {
		return unstructured.SetNestedMap(kc.Object, pace, "spec", "rebalancing")
	}
	unstructured.RemoveNestedField(kc.Object, "spec", "rebalancing")
	content, err := os.ReadFile(filepath.Join(d.root, "config", "samples", "cruise-control.yaml"))
	if err != nil {
		return fmt.Errorf("reading the sample: %w", err)
	}
	sample := map[string]any{}
	if err := yaml.Unmarshal(content, &sample); err != nil {
		return fmt.Errorf("reading the sample: %w", err)
	}
	cruiseControl, _, err := unstructured.NestedMap(sample, "spec", "cruiseControl")
	if err != nil {
		return fmt.Errorf("reading the sample: %w", err)
	}
	cruiseControl["image"], cruiseControl["automation"] = d.cruiseControlImage, pace
	for property, value := range map[string]string{"execution.progress.check.interval.ms": "1000", "min.execution.progress.check.interval.ms": "500"} {
		if err := unstructured.SetNestedField(cruiseControl, value, "config", property); err != nil {
			return fmt.Errorf("changing the sample: %w", err)
		}
	}
	return unstructured.SetNestedMap(kc.Object, cruiseControl, "spec", "cruiseControl")
}

// moveData adds a broker and removes it again, and shows how its data moves. It does so once in the life of a cluster.
func (d *demo) moveData(ctx context.Context) error {
	kc, err := d.cluster(ctx)
	if err != nil {
		return err
	}
	if kc.Annotations[movedAnnotation] != "" {
		say("an earlier run already added and removed a broker")
		return nil
	}
	if err := d.withKafka(ctx, fill); err != nil {
		return err
	}
	if kc.Spec.CruiseControl != nil {
		if err := d.await(ctx, "Cruise Control's load model", d.conditionIsTrue(v1beta1.ConditionCruiseControlReady)); err != nil {
			return err
		}
	}
	for _, step := range []struct {
		what   string
		kind   v1beta1.OperationType
		change func(*v1beta1.KafkaCluster)
	}{
		{fmt.Sprintf("added broker %d to the ids of its node group", guest), v1beta1.AddBrokers, invite},
		{fmt.Sprintf("removed broker %d from the ids", guest), v1beta1.RemoveBrokers, dismiss},
	} {
		begin := time.Now()
		if err := d.change(ctx, step.change); err != nil {
			return err
		}
		say("%s", step.what)
		loads, err := d.watchOperation(ctx, step.kind)
		if err != nil {
			return err
		}
		say("the partitions are reassigned, %s", seconds(time.Since(begin)))
		for row := range strings.Lines(loads.String()) {
			fmt.Print("    ", row)
		}
		if kc, err = d.cluster(ctx); err != nil {
			return err
		}
		if why := whyUneven(kc); why != "" {
			say("%s", why)
		}
	}
	return d.change(ctx, func(kc *v1beta1.KafkaCluster) {
		metav1.SetMetaDataAnnotation(&kc.ObjectMeta, movedAnnotation, "true")
	})
}

// whyUneven explains why the new broker relieves only one other. It is empty unless each of three zones had one broker.
func whyUneven(kc *v1beta1.KafkaCluster) string {
	added := cluster.StatusOf(&kc.Status, guest)
	if added == nil {
		return ""
	}
	zones := map[string][]int32{}
	for i := range kc.Status.Nodes {
		if node := &kc.Status.Nodes[i]; node.ID != guest && node.Rack != "" {
			zones[node.Rack] = append(zones[node.Rack], node.ID)
		}
	}
	neighbors := zones[added.Rack]
	if len(zones) != 3 || len(neighbors) != 1 {
		return ""
	}
	return fmt.Sprintf("each partition keeps one replica in each zone, so broker %d takes data only from broker %d, the other one in %s", guest, neighbors[0], added.Rack)
}

// invite adds a broker to the first group of brokers, unless an interrupted run has done so.
func invite(kc *v1beta1.KafkaCluster) {
	if slices.Contains(cluster.Brokers(kc), guest) {
		return
	}
	group := slices.IndexFunc(kc.Spec.NodeGroups, func(g v1beta1.NodeGroup) bool { return slices.Contains(g.Roles, v1beta1.RoleBroker) })
	kc.Spec.NodeGroups[group].IDs = append(kc.Spec.NodeGroups[group].IDs, guest)
}

func dismiss(kc *v1beta1.KafkaCluster) {
	for i := range kc.Spec.NodeGroups {
		group := &kc.Spec.NodeGroups[i]
		group.IDs = slices.DeleteFunc(group.IDs, func(id int32) bool { return id == guest })
	}
}

func (d *demo) cluster(ctx context.Context) (*v1beta1.KafkaCluster, error) {
	kc := &v1beta1.KafkaCluster{}
	if err := d.kube.Get(ctx, clusterKey, kc); err != nil {
		return nil, fmt.Errorf("reading the KafkaCluster: %w", err)
	}
	return kc, nil
}

// change changes the KafkaCluster as `kubectl edit` would.
func (d *demo) change(ctx context.Context, change func(*v1beta1.KafkaCluster)) error {
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		kc, err := d.cluster(ctx)
		if err != nil {
			return err
		}
		change(kc)
		return d.kube.Update(ctx, kc)
	})
	if err != nil {
		return fmt.Errorf("changing the KafkaCluster: %w", err)
	}
	return nil
}

// await waits for something about the cluster.
func (d *demo) await(ctx context.Context, what string, is func(*v1beta1.KafkaCluster) (string, bool)) error {
	return await(ctx, limit, what, func(ctx context.Context) (string, bool) {
		kc, err := d.cluster(ctx)
		if err != nil {
			return err.Error(), false
		}
		return is(kc)
	})
}

func (d *demo) conditionIsTrue(kind string) func(*v1beta1.KafkaCluster) (string, bool) {
	return func(kc *v1beta1.KafkaCluster) (string, bool) { return hasCondition(kc, kind) }
}

func hasCondition(kc *v1beta1.KafkaCluster, kind string) (string, bool) {
	condition := meta.FindStatusCondition(kc.Status.Conditions, kind)
	if condition == nil {
		return "there is no condition " + kind + " yet", false
	}
	return condition.Reason + ": " + condition.Message,
		condition.Status == metav1.ConditionTrue && condition.ObservedGeneration == kc.Generation
}

// operations are those of the demo's cluster, the oldest first.
func (d *demo) operations(ctx context.Context) ([]v1beta1.CruiseControlOperation, error) {
	list := &v1beta1.CruiseControlOperationList{}
	err := d.kube.List(ctx, list, client.InNamespace(namespace))
	if meta.IsNoMatchError(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("listing operations: %w", err)
	}
	ours := slices.DeleteFunc(list.Items, func(op v1beta1.CruiseControlOperation) bool { return op.Spec.ClusterRef.Name != clusterName })
	slices.SortFunc(ours, func(a, b v1beta1.CruiseControlOperation) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	})
	return ours, nil
}

// watchOperation shows the newest operation of a type until the cluster has settled, as `kubectl get cco -w` would.
func (d *demo) watchOperation(ctx context.Context, kind v1beta1.OperationType) (loads statuspage.LoadTable, err error) {
	view := newView(os.Stdout, time.Now(), usualMove)
	defer view.end()
	err = d.await(ctx, "data to move", func(kc *v1beta1.KafkaCluster) (string, bool) {
		operations, err := d.operations(ctx)
		if err != nil {
			return err.Error(), false
		}
		lines := []line{describeGuest(kc)}
		seen, finished := "there is no operation yet", false
		for i := range operations {
			if op := &operations[i]; op.Spec.Type == kind {
				lines = []line{describeOperation(op), describeGuest(kc)}
				seen, finished, loads = lines[0].text, op.Status.Phase.IsFinished(), statuspage.LoadsOf(op)
			}
		}
		view.print(lines, time.Now())
		why, placed := hasCondition(kc, v1beta1.ConditionDataPlaced)
		settled := len(kc.Status.Nodes) == len(cluster.Nodes(kc)) && isReady(kc) && placed
		return seen + "; " + why, finished && settled
	})
	return loads, err
}

// describeGuest says where the broker is that comes or goes.
func describeGuest(kc *v1beta1.KafkaCluster) line {
	if node := cluster.StatusOf(&kc.Status, guest); node != nil {
		return describeNode(kc, node)
	}
	text := fmt.Sprintf("%s-%d does not exist", kc.Name, guest)
	return line{of: "guest", state: text, text: text}
}

func describeOperation(op *v1beta1.CruiseControlOperation) line {
	text := fmt.Sprintf("%s  %s %v  %s", op.Name, op.Spec.Type, op.Spec.Brokers, op.Status.Phase)
	if s := op.Status.Summary; s != nil {
		if s.Moved != "" {
			text += "  " + s.Moved
		}
		if s.ETA != "" {
			text += "  ETA " + s.ETA
		}
		if s.Message != "" && !op.Status.Phase.IsFinished() {
			text += "  (" + strings.TrimSpace(s.Message) + ")"
		}
	}
	return line{of: op.Name, state: string(op.Status.Phase), text: text}
}
