package statuspage

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/top"
)

// headline is a cluster in one line.
type headline struct {
	*v1beta1.KafkaCluster
	Summary        v1beta1.ClusterSummary
	State, Message string
}

func headlineOf(kc *v1beta1.KafkaCluster) headline {
	h := headline{KafkaCluster: kc, Summary: ptr.Deref(kc.Status.Summary, v1beta1.ClusterSummary{}), State: "Ready"}
	switch ready := meta.FindStatusCondition(kc.Status.Conditions, v1beta1.ConditionReady); {
	case !kc.DeletionTimestamp.IsZero():
		h.State, h.Message = "Deleting", "The cluster is being deleted, and its status is no longer updated."
	case ready == nil || ready.ObservedGeneration < kc.Generation:
		h.State, h.Message = "Pending", "Koperator has not reported on the latest spec yet."
	case ready.Status != metav1.ConditionTrue:
		h.State, h.Message = "NotReady", ready.Message
	}
	return h
}

type clusterView struct {
	headline
	Kafka *survey
	// Controllers are the nodes with that role alone, and Racks have all others.
	Controllers []*node
	Racks       map[string][]*node
	// IsLarge leaves details out of the picture.
	IsLarge     bool
	Blocked     Excerpt[v1beta1.BlockedBy]
	Operations  Excerpt[*v1beta1.CruiseControlOperation]
	Adjustments Excerpt[Adjustment]
	Backups     Excerpt[string]
	Lags        Excerpt[kafka.Lag]
	Top         top.Report
}

type node struct {
	v1beta1.NodeStatus
	State, Role string
	// Load is nil unless Kafka knows the node as a broker.
	Load  *load
	Disks []volume
}

type volume struct {
	v1beta1.VolumeStatus
	usage
}

// largeCluster is the number of nodes that no longer fit on a screen.
const largeCluster = 24

func viewOf(kc *v1beta1.KafkaCluster, s *survey) *clusterView {
	wanted, current := map[int32]cluster.Node{}, map[int32]v1beta1.NodeStatus{}
	for _, n := range cluster.Nodes(kc) {
		wanted[n.ID], current[n.ID] = n, v1beta1.NodeStatus{ID: n.ID, Phase: v1beta1.NodePending}
	}
	for _, n := range kc.Status.Nodes {
		current[n.ID] = n
	}
	view := &clusterView{headline: headlineOf(kc), Kafka: s, Racks: map[string][]*node{}, IsLarge: len(current) >= largeCluster, Blocked: excerpt(kc.Status.BlockedBy)}
	for _, id := range slices.Sorted(maps.Keys(current)) {
		spec := wanted[id]
		n := nodeOf(current[id], spec, s.brokers[id])
		n.Role = roleOf(id, spec, ptr.Deref(kc.Status.Quorum, v1beta1.QuorumStatus{}))
		if n.Role != "" && !spec.IsBroker() && n.Load == nil {
			n.Disks = nil // controllers do not say how full theirs is
			view.Controllers = append(view.Controllers, n)
		} else {
			view.Racks[n.Rack] = append(view.Racks[n.Rack], n)
		}
	}
	return view
}

// nodeOf joins what the status, the spec and Kafka say. The spec of a node that leaves is empty.
func nodeOf(status v1beta1.NodeStatus, spec cluster.Node, l *load) *node {
	n, told := &node{NodeStatus: status, State: string(status.Phase), Load: l}, ptr.Deref(l, load{})
	isRunning := status.Phase == v1beta1.NodeRunning
	switch {
	case isRunning && told.isFenced:
		n.State = "Fenced"
	case isRunning && meta.IsStatusConditionFalse(status.Conditions, v1beta1.ConditionNodeHealthy):
		n.State = "Unhealthy"
	}
	for _, v := range status.Volumes {
		if wanted := spec.Volume(v.Name); wanted != nil {
			v.Capacity = cmp.Or(v.Capacity, wanted.Size.String())
		}
		n.Disks = append(n.Disks, volume{v, told.volumes[v.Name]})
	}
	return n
}

// roleOf is the part that a node has in the quorum; empty for none.
func roleOf(id int32, spec cluster.Node, quorum v1beta1.QuorumStatus) string {
	switch {
	case ptr.Equal(quorum.Leader, &id):
		return "active controller"
	case slices.Contains(quorum.Voters, id):
		return "voter"
	case spec.IsController():
		return "controller"
	}
	return ""
}

// Excerpt is the beginning of a list.
type Excerpt[T any] struct {
	Items []T
	Total int
	// Err is why the list is unknown.
	Err error
}

// Others is the number of items that are left out.
func (e Excerpt[T]) Others() int { return e.Total - len(e.Items) }

func excerpt[T any](all []T) Excerpt[T] {
	const most = 10
	return Excerpt[T]{Items: slices.Clone(all[:min(len(all), most)]), Total: len(all)}
}

// unfinishedFirst sorts unfinished items first, then the newest.
func unfinishedFirst[T any](all []T, describe func(T) (object metav1.ObjectMeta, isOpen bool)) Excerpt[T] {
	rank := map[bool]int{true: 0, false: 1}
	slices.SortFunc(all, func(x, y T) int {
		a, aIsOpen := describe(x)
		b, bIsOpen := describe(y)
		return cmp.Or(rank[aIsOpen]-rank[bIsOpen], b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	return excerpt(all)
}

func operations(all []*v1beta1.CruiseControlOperation) Excerpt[*v1beta1.CruiseControlOperation] {
	return unfinishedFirst(all, func(op *v1beta1.CruiseControlOperation) (metav1.ObjectMeta, bool) {
		return op.ObjectMeta, !op.Status.Phase.IsFinished()
	})
}

// Adjustment is a KafkaAdjustment prepared for display.
type Adjustment struct {
	*v1beta1.KafkaAdjustment
	Phase v1beta1.AdjustmentPhase
	// Message says why the change is not complete.
	Message string
}

// Adjustments are those that matter most to a reader.
func Adjustments(all []*v1beta1.KafkaAdjustment) Excerpt[Adjustment] {
	shown := make([]Adjustment, len(all))
	for i, a := range all {
		shown[i] = Adjustment{KafkaAdjustment: a, Phase: cmp.Or(a.Status.Phase, "Pending")}
		if ready := meta.FindStatusCondition(a.Status.Conditions, v1beta1.ConditionReady); ready != nil && ready.Status != metav1.ConditionTrue {
			shown[i].Message = ready.Message
		}
	}
	return unfinishedFirst(shown, func(a Adjustment) (metav1.ObjectMeta, bool) {
		return a.ObjectMeta, !cluster.HasEnded(a.KafkaAdjustment) && !meta.IsStatusConditionTrue(a.Status.Conditions, v1beta1.ConditionReady)
	})
}
