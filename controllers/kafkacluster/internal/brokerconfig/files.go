package brokerconfig

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/blueprint"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/properties"
)

// fileInputs has everything that the file of a running node depends on.
type fileInputs struct {
	target               *blueprint.Target
	unfinished, departed string
}

// updateFiles writes what Kafka has accepted into the files of running nodes, for a container that restarts in its Pod. A file that differs
// in more than dynamic properties waits for the node's restart.
func (d *dynamic) updateFiles(ctx context.Context, isDone map[int32]bool) error {
	if !isDone[kafka.ClusterWide] {
		return nil
	}
	var failures []error
	unfinished := fmt.Sprint(d.unfinished)
	for _, n := range d.Nodes {
		runsAsWanted := hasKnownFile(n) && n.Wanted != nil && n.Running.Intent == n.Wanted.Intent.Hash()
		in := fileInputs{n.Target, unfinished, strings.Join(d.departed[n.ID], " ")}
		if !isDone[n.ID] || !runsAsWanted || d.Memory.files.Has(n.ID, in) {
			continue
		}
		if config := d.runningConfig(n); maps.Equal(config.Data, n.Config.Data) {
			d.Memory.files.Set(n.ID, in, struct{}{})
		} else {
			_, err := d.API.Applier.Replace(ctx, config, n.Config)
			failures = append(failures, err)
		}
	}
	return errors.Join(failures...)
}

// runningConfig returns the ConfigMap that describes a running node.
func (d *dynamic) runningConfig(n *snapshot.Node) *corev1ac.ConfigMapApplyConfiguration {
	file := slices.DeleteFunc(slices.Clone(n.Wanted.Properties), func(p properties.Property) bool { return slices.Contains(d.departed[n.ID], p.Key) })
	for _, key := range d.departed[n.ID] {
		file = append(file, properties.Property{Key: key, Value: valueAtStart(n, key), Origin: "an earlier spec, until the next restart"})
	}
	for i := range file {
		if step, isUnfinished := d.unfinished[n.ID][file[i].Key]; isUnfinished {
			file[i].Value = step
		}
	}
	config := desired.ConfigMap(d.Resource, n.Spec, n.WithoutRefused(file), n.Wanted.Intent)
	// Restarts and new voters are planned with the controllers that the Pod names, so its next process must know them too.
	controllers := sets.List(sets.New(n.Spec.Controllers...).Insert(n.Running.Controllers...))
	config.Data[desired.PropertiesKey] = desired.NameControllers(d.Resource, config.Data[desired.PropertiesKey], controllers)
	if stored := n.Config.Data[desired.PodKey]; !isResized(n) && stored != "" && n.Config.Annotations[v1beta1.AnnotationIntent] == n.Running.Intent {
		config.Data[desired.PodKey] = stored // repair needs resources that the node has run with
	}
	return config
}

// isResized reports whether the kubelet has given Kafka the wanted resources.
func isResized(n *snapshot.Node) bool {
	return slices.ContainsFunc(n.Pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.Name == desired.KafkaContainer && n.Sizing.FitsIn(*cmp.Or(c.Resources, &desired.KafkaOf(n.Pod).Resources))
	})
}

// storeRefused keeps what Kafka has refused for the time when a Pod is gone, also for nodes that were not asked. A node whose annotation
// changes is not done: its file follows in the next pass.
func (d *dynamic) storeRefused(ctx context.Context, isDone map[int32]bool) error {
	var failures []error
	for _, n := range d.Nodes {
		stored, next := n.ConfigAnnotation(blueprint.AnnotationRefused), ""
		if n.Wanted == nil || len(d.refused) == 0 && stored == "" {
			continue
		}
		for _, c := range n.DynamicChanges() {
			wasAsked := isDone[kafka.ClusterWide] && (isDone[n.ID] || !slices.Contains(d.ownKeys(n), c.Key))
			if entry := blueprint.RefusedEntry(c.Key, c.Want); slices.Contains(d.refused, entry) || !wasAsked && strings.Contains(stored, entry) {
				next += entry
			}
		}
		if next != stored {
			failures = append(failures, d.API.Annotate(ctx, n.Config, blueprint.AnnotationRefused, next))
			delete(isDone, n.ID)
		}
	}
	return errors.Join(failures...)
}
