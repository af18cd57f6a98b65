package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/test/simulation/world"
)

type adjustment = v1beta1.KafkaAdjustment

func hasEnded(a *adjustment) bool { return a.Labels[v1beta1.LabelEnded] != "" }
func isOpen(a *adjustment) bool   { return !a.Spec.Approved && !hasEnded(a) }
func applies(a *adjustment) bool  { return a.Spec.Approved && !hasEnded(a) }

func (r *run) adjustments(matches func(*adjustment) bool) []*adjustment {
	var found []*adjustment
	for _, obj := range r.API.KindOf(&adjustment{}).All() {
		if a := obj.(*adjustment); matches(a) {
			found = append(found, a)
		}
	}
	return found
}

// describe returns a change's name in scenarios, and its target. Each target has its own cooldown.
func describe(c v1beta1.Change) (name, thing string) {
	switch {
	case c.AddNode != nil:
		return fmt.Sprint("upScale ", c.AddNode.Node), "brokers"
	case c.RemoveNode != nil:
		return fmt.Sprint("downScale ", c.RemoveNode.Node), "brokers"
	case c.GrowVolume != nil:
		return fmt.Sprint("resizePvc ", c.GrowVolume.Node), claimName(c.GrowVolume.Node, c.GrowVolume.Name)
	case c.AddVolume != nil:
		name = fmt.Sprint("addPvc ", c.AddVolume.Node)
	case c.Resources != nil:
		name = fmt.Sprint("resources ", c.Resources.Node)
	case c.Stop != nil:
		name = "stop"
	case c.Run != "":
		name = c.Run
	default:
		name = "rebalance"
	}
	return name, name
}

func nameOf(a *adjustment) string {
	name, _ := describe(a.Spec.Change)
	return name
}

// named are the adjustments that an event is about. Their own names depend on when an alert began.
func (r *run) named(e Event, matches func(*adjustment) bool) []*adjustment {
	return r.adjustments(func(a *adjustment) bool { return nameOf(a) == e.Name && matches(a) })
}

func claimName(id int32, volume string) string {
	return cluster.PodName(clusterName, id) + "-" + volume
}

func (r *run) podOf(id int32) *corev1.Pod {
	pod, _ := r.API.KindOf(&corev1.Pod{}).Get(world.Key(cluster.PodName(clusterName, id))).(*corev1.Pod)
	return pod
}

// wanted is the KafkaCluster with its adjustments; nil if there is none.
func (r *run) wanted() *v1beta1.KafkaCluster { return with(r.cluster(), r.adjustments(applies)...) }

// with applies adjustments to a spec, independently of the Koperator code under test.
func with(kc *v1beta1.KafkaCluster, all ...*adjustment) *v1beta1.KafkaCluster {
	if kc == nil || len(all) == 0 {
		return kc
	}
	kc = &v1beta1.KafkaCluster{ObjectMeta: kc.ObjectMeta, Spec: *kc.Spec.DeepCopy(), Status: kc.Status}
	for _, write := range []func(*v1beta1.KafkaCluster, v1beta1.Change){writeBroker, writeRemoval, writeVolume, writeSize, writeResources} {
		for _, a := range all {
			write(kc, a.Spec.Change)
		}
	}
	return kc
}

func writeBroker(kc *v1beta1.KafkaCluster, c v1beta1.Change) {
	for i := range kc.Spec.NodeGroups {
		if g := &kc.Spec.NodeGroups[i]; c.AddNode != nil && g.Name == c.AddNode.Group && nodeIn(kc, c.AddNode.Node) == nil {
			g.IDs = append(g.IDs, c.AddNode.Node)
		}
	}
}

func writeRemoval(kc *v1beta1.KafkaCluster, c v1beta1.Change) {
	if c.RemoveNode == nil || slices.Contains(cluster.Controllers(kc), c.RemoveNode.Node) {
		return
	}
	for i := range kc.Spec.NodeGroups {
		g := &kc.Spec.NodeGroups[i]
		g.IDs = slices.DeleteFunc(g.IDs, func(id int32) bool { return id == c.RemoveNode.Node })
	}
}

func writeVolume(kc *v1beta1.KafkaCluster, c v1beta1.Change) {
	if v := c.AddVolume; v != nil {
		if n := nodeIn(kc, v.Node); n != nil && n.IsBroker() && n.Volume(v.Name) == nil {
			entry := entryIn(kc, v.Node)
			entry.Volumes = append(entry.Volumes, v1beta1.Volume{Name: v.Name, Size: &v.Size, StorageClassName: v.StorageClassName})
		}
	}
}

func writeSize(kc *v1beta1.KafkaCluster, c v1beta1.Change) {
	if v := c.GrowVolume; v != nil {
		if n := nodeIn(kc, v.Node); n != nil && n.Volume(v.Name) != nil && n.Volume(v.Name).Size.Cmp(v.Size) < 0 {
			entry := entryIn(kc, v.Node)
			entry.Volumes = slices.DeleteFunc(entry.Volumes, func(other v1beta1.Volume) bool { return other.Name == v.Name })
			entry.Volumes = append(entry.Volumes, v1beta1.Volume{Name: v.Name, Size: &v.Size, StorageClassName: n.Volume(v.Name).StorageClassName})
		}
	}
}

func writeResources(kc *v1beta1.KafkaCluster, c v1beta1.Change) {
	if c.Resources == nil || nodeIn(kc, c.Resources.Node) == nil {
		return
	}
	requests := corev1.ResourceList{}
	for name, least := range map[corev1.ResourceName]*resource.Quantity{"cpu": c.Resources.CPU, "memory": c.Resources.Memory} {
		if requests[name] = cluster.Request(nodeIn(kc, c.Resources.Node).Resources, name); exceeds(least, new(requests[name])) {
			requests[name] = *least
		}
	}
	entryIn(kc, c.Resources.Node).Resources = &corev1.ResourceRequirements{Requests: requests}
}

func exceeds(amount, limit *resource.Quantity) bool {
	return amount != nil && (limit == nil || amount.Cmp(*limit) > 0)
}

func nodeIn(kc *v1beta1.KafkaCluster, id int32) *cluster.Node {
	if n, err := cluster.NodeOf(kc, id); err == nil {
		return &n
	}
	return nil
}

func entryIn(kc *v1beta1.KafkaCluster, id int32) *v1beta1.Node {
	i := slices.IndexFunc(kc.Spec.Nodes, func(n v1beta1.Node) bool { return n.ID == id })
	if i < 0 {
		i, kc.Spec.Nodes = len(kc.Spec.Nodes), append(kc.Spec.Nodes, v1beta1.Node{ID: id})
	}
	return &kc.Spec.Nodes[i]
}

// aChange picks a manual adjustment, which may exceed the limits.
func aChange(r *run, random *rand.Rand) (Event, bool) {
	id := firstBroker + random.IntN(r.scenario.Brokers+1)
	change, ok := pick(random, []Change{
		changeTo("spec.addNode", map[string]any{"node": id + 3, "group": "brokers"}),
		changeTo("spec.removeNode", map[string]any{"node": id}),
		changeTo("spec.addVolume", map[string]any{"node": id, "name": "c", "size": "10Gi"}),
		changeTo("spec.growVolume", map[string]any{"node": id, "name": "a", "size": fmt.Sprint(5+random.IntN(20), "Gi")}),
		changeTo("spec.resources", map[string]any{"node": id, "cpu": 4}),
		changeTo("spec.rebalance", map[string]any{}),
	})
	return Event{Kind: "KafkaAdjustment", Name: fmt.Sprint("mine-", len(r.scenario.Events)), Set: []Change{change, changeTo("spec.approved", random.IntN(4) > 0)}}, ok
}

func (r *run) writeAdjustment(e Event) {
	a, err := Edit(&adjustment{}, e.Set)
	must(err)
	a.Namespace, a.Name, a.Spec.ClusterRef.Name = key.Namespace, e.Name, key.Name
	must(r.As("a person").Create(background, a))
}

// anAdjustment chooses one. Half of the time, broker-manager is slow to see what is done with it.
func anAdjustment(matches func(*adjustment) bool) func(*run, *rand.Rand) (Event, bool) {
	return func(r *run, random *rand.Rand) (Event, bool) {
		a, ok := pick(random, r.adjustments(matches))
		if !ok {
			return Event{}, false
		}
		e := Event{Kind: "KafkaAdjustment", Name: nameOf(a)}
		if random.IntN(2) == 0 {
			e.How, e.For = "a cache lags", aLag(random)
		}
		return e, true
	}
}

func aLag(random *rand.Rand) *metav1.Duration {
	return &metav1.Duration{Duration: time.Duration(5+random.IntN(30)) * time.Second}
}

func (r *run) approveAdjustment(e Event) {
	if e.For != nil {
		r.Programs[0].LagBehind(&adjustment{}, e.For.Duration)
	}
	for _, a := range r.named(e, isOpen) {
		a = a.DeepCopy()
		a.Spec.Approved = true
		must(r.As("a person").Update(background, a))
	}
}

func (r *run) undo(e Event) {
	for _, a := range r.named(e, applies) {
		must(r.As("a person").Delete(background, a))
	}
}

// takeOver writes what an adjustment has changed into the KafkaCluster.
func (r *run) takeOver(e Event) {
	if e.For != nil {
		for _, p := range r.Programs {
			if p.Name != world.CruiseControlManager { // which ends the adjustment before the others know why
				p.LagBehind(&v1beta1.KafkaCluster{}, e.For.Duration)
			}
		}
	}
	if kc := with(r.cluster(), r.named(e, applies)...); kc != nil && len(kc.Spec.NodeGroups[1].IDs) >= 3 {
		r.restore(&kc.Spec)
	}
}

// keepBrokers undoes removals if users have left too few brokers for three replicas.
func (r *run) keepBrokers() {
	for _, a := range r.adjustments(applies) {
		if a.Spec.RemoveNode != nil && r.wanted() != nil && len(cluster.Brokers(r.wanted())) < 3 {
			must(r.As("a person").Delete(background, a))
		}
	}
}
