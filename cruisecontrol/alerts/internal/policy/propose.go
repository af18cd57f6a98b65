package policy

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// Facts are the observed state of one cluster.
type Facts struct {
	// Cluster is as the API server has it, without adjustments. For Decide, it is nil if there is none.
	Cluster     *v1beta1.KafkaCluster
	Adjustments []*v1beta1.KafkaAdjustment
	Operations  []*v1beta1.CruiseControlOperation
	// StepsAside tells, by name, whether an operation lets others go first.
	StepsAside map[string]bool
	// Kafka is nil if Kafka was not asked, or did not answer.
	Kafka *kafka.Cluster
	// LogDirs are those of the brokers that were asked and have answered.
	LogDirs map[int32][]kafka.LogDir
	// ReadySince has the Pods in which Kafka is ready, by name. It is nil if they were not read.
	ReadySince map[string]time.Time
	Now        time.Time
}

// maxOpen caps a cluster's unapproved adjustments per command, so that a flood of other alerts cannot block a volume expansion.
const maxOpen = 250

// ErrLater is in the error for an alert that may be accepted when it is sent again.
var ErrLater = errors.New("send it again later")

// proposal holds the state of one Propose call.
type proposal struct {
	Facts
	adjusted *v1beta1.KafkaCluster
	limits   v1beta1.Alerts
	alert    Alert
	pvc      *corev1.PersistentVolumeClaim
}

// Propose builds the adjustment that an alert requests, or says why the alert is invalid. pvc is the PVC that the alert names, if any.
// Decide checks whether the change is allowed, and checks again whenever the cluster changes.
func Propose(f Facts, alert Alert, pvc *corev1.PersistentVolumeClaim) (*v1beta1.KafkaAdjustment, error) {
	open := slices.DeleteFunc(slices.Clone(f.Adjustments), func(a *v1beta1.KafkaAdjustment) bool {
		return !IsOpen(a) || a.Spec.Cause == nil || a.Spec.Cause.Command != alert.Command()
	})
	if len(open) >= maxOpen {
		return nil, fmt.Errorf("%d adjustments are already awaiting approval: %w", len(open), ErrLater)
	}
	p := proposal{Facts: f, limits: ptr.Deref(f.Cluster.Spec.Alerts, v1beta1.Alerts{}), alert: alert, pvc: pvc}
	p.adjusted, _ = cluster.Adjust(f.Cluster, f.Adjustments)
	change, err := p.change()
	if err != nil {
		return nil, err
	}
	a := &v1beta1.KafkaAdjustment{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.Cluster.Namespace, Name: alert.AdjustmentName(f.Cluster.Name)},
		Spec:       v1beta1.KafkaAdjustmentSpec{ClusterRef: v1beta1.ClusterReference{Name: f.Cluster.Name}, Change: change, Cause: alert.cause()},
	}
	bind(a, f.Cluster)
	Note(a, alert, f.Now) // even if resolved: another Alertmanager may still report it as firing
	return a, nil
}

// IsOutdated reports whether a proposal asks for more than a maxSize that has changed since, and that leaves room for a shorter step.
func IsOutdated(a *v1beta1.KafkaAdjustment, alert Alert, kc *v1beta1.KafkaCluster, pvc *corev1.PersistentVolumeClaim) bool {
	limits := ptr.Deref(kc.Spec.Alerts, v1beta1.Alerts{}).ResizePvc
	if !IsOpen(a) || alert.Resolved || alert.Command() != resizePvc || a.Spec.GrowVolume == nil || limits == nil || pvc == nil {
		return false
	}
	return pvc.Status.Capacity.Storage().Cmp(limits.MaxSize) < 0 && !isWithin(&a.Spec.GrowVolume.Size, &limits.MaxSize)
}

func (p proposal) change() (c v1beta1.Change, err error) {
	switch p.alert.Command() {
	case upScale:
		c.AddNode, err = p.addNode()
	case downScale:
		c.RemoveNode, err = p.removeNode()
	case resizePvc:
		c.GrowVolume, err = p.growVolume()
	case addPvc:
		c.AddVolume, err = p.addVolume()
	case resources:
		c.Resources, err = p.raiseResources()
	case rebalance:
		c.Rebalance = &v1beta1.Enabled{}
	case stopBroker:
		return p.stopBroker()
	default:
		return p.customAction()
	}
	return c, err
}

// node returns the node that the alert names by PVC or by ID.
func (p proposal) node() (cluster.Node, error) {
	text := p.alert.Labels[LabelBroker]
	if p.pvc != nil {
		text = p.pvc.Labels[v1beta1.LabelNodeID]
	}
	id, err := parseBroker(text)
	if err != nil {
		return cluster.Node{}, err
	}
	return cluster.NodeOf(p.adjusted, id)
}

func (p proposal) addNode() (*v1beta1.AddNode, error) {
	name := cmp.Or(ptr.Deref(p.limits.UpScale, v1beta1.UpScaleLimits{}).Group, p.alert.Annotations["brokerConfigGroup"])
	for _, group := range p.adjusted.Spec.NodeGroups {
		if cluster.IsScalable(group) && (name == "" || name == group.Name) {
			count := p.perRack(group)
			return &v1beta1.AddNode{Node: p.freeID(group, max(count, 1)), Group: group.Name, Count: count}, nil
		}
	}
	if name == "" {
		return nil, errors.New("upScale needs a broker-only node group: add one to spec.nodeGroups, even without ids")
	}
	return nil, fmt.Errorf("spec.nodeGroups has no broker-only group %.40q", name)
}

// perRack is how many brokers upScale.perRack adds; zero if it does not apply. Only the group's own racks count, because it may be
// pinned to them. The scheduler spreads the new Pods.
func (p proposal) perRack(group v1beta1.NodeGroup) int32 {
	if p.limits.UpScale == nil || !p.limits.UpScale.PerRack {
		return 0
	}
	brokers, racks := cluster.Brokers(p.adjusted), map[string]bool{}
	for _, id := range brokers {
		if node := cluster.StatusOf(&p.Cluster.Status, id); node != nil && node.Rack != "" && (len(group.IDs) == 0 || slices.Contains(group.IDs, id)) {
			racks[node.Rack] = true
		}
	}
	if room := p.limits.UpScale.MaxBrokers - int32(len(brokers)); room > 0 {
		return min(int32(len(racks)), room)
	}
	return int32(len(racks)) // refused until maxBrokers is raised
}

// freeID returns the first of count consecutive IDs above the group's IDs that are neither in use nor recently used.
func (p proposal) freeID(group v1beta1.NodeGroup, count int32) int32 {
	used := slices.Concat(cluster.Brokers(p.Cluster), cluster.Controllers(p.Cluster), cluster.Unused(p.Cluster))
	for i := range p.Cluster.Status.Nodes {
		used = append(used, p.Cluster.Status.Nodes[i].ID)
	}
	for _, a := range p.Adjustments {
		for _, part := range cluster.Parts(a.Spec.Change) {
			if id := nodeOf(part); id != nil && a.Spec.Approved {
				used = append(used, *id)
			}
		}
	}
	id := slices.Max(used)
	if len(group.IDs) > 0 {
		id = slices.Max(group.IDs)
	}
	for slices.ContainsFunc(used, func(other int32) bool { return other >= id && other-id < count }) {
		id = max(id+1, 0)
	}
	return id
}

func (p proposal) removeNode() (*v1beta1.RemoveNode, error) {
	if !p.alert.NeedsSizes() {
		node, err := p.node()
		return &v1beta1.RemoveNode{Node: node.ID}, err
	}
	controllers := cluster.Controllers(p.adjusted)
	candidates := slices.DeleteFunc(cluster.Brokers(p.adjusted), func(id int32) bool { return slices.Contains(controllers, id) })
	if len(candidates) == 0 {
		return nil, errors.New("every broker is also a controller: edit the spec to remove one")
	}
	id, err := p.cheapest(candidates)
	return &v1beta1.RemoveNode{Node: id}, err
}

// cheapest is the broker whose removal moves the least data, of those in the racks with the most brokers.
func (p proposal) cheapest(candidates []int32) (int32, error) {
	data, inRack := map[int32]int64{}, map[string]int{}
	for _, id := range cluster.Brokers(p.adjusted) {
		if p.Kafka == nil || p.LogDirs[id] == nil {
			return 0, fmt.Errorf("broker %d does not report its disk usage: %w", id, ErrLater)
		}
		inRack[p.Kafka.Brokers[id].Rack]++
		for _, dir := range p.LogDirs[id] {
			data[id] += dir.Bytes
		}
	}
	return slices.MinFunc(candidates, func(a, b int32) int {
		return cmp.Or(cmp.Compare(inRack[p.Kafka.Brokers[b].Rack], inRack[p.Kafka.Brokers[a].Rack]), cmp.Compare(data[a], data[b]), cmp.Compare(b, a))
	}), nil
}

// growVolume starts from the PVC's actual capacity, so that unfinished expansions do not accumulate.
func (p proposal) growVolume() (*v1beta1.NodeVolume, error) {
	if p.pvc == nil {
		return nil, fmt.Errorf("resizePvc needs the label %s", LabelClaim)
	}
	node, err := p.node()
	if err != nil {
		return nil, err
	}
	current, isBound := p.pvc.Status.Capacity[corev1.ResourceStorage]
	name := p.pvc.Labels[v1beta1.LabelVolume]
	if !isBound || node.Volume(name) == nil || p.pvc.Annotations[v1beta1.AnnotationReplaced] != "" {
		return nil, fmt.Errorf("PVC %s is not in use, or is being removed", p.pvc.Name)
	}
	var limit *resource.Quantity
	if p.limits.ResizePvc != nil {
		limit = &p.limits.ResizePvc.MaxSize
	}
	size, err := bytes.increment(current, p.alert, "incrementBy", limit)
	return &v1beta1.NodeVolume{Node: node.ID, Name: name, Size: size}, err
}

// addVolume makes the new volume like the one with the metadata log, unless the alert says otherwise.
func (p proposal) addVolume() (*v1beta1.AddVolume, error) {
	node, err := p.node()
	if err != nil {
		return nil, err
	}
	like := node.Volume(node.MetadataVolume)
	add := &v1beta1.AddVolume{NodeVolume: v1beta1.NodeVolume{Node: node.ID, Name: p.freeName(node), Size: like.Size}, StorageClassName: like.StorageClassName}
	if class := p.alert.Annotations["storageClass"]; class != "" {
		if !p.usesClass(class) {
			return nil, fmt.Errorf("no volume of the cluster has the storageClassName %.40q: remove the annotation storageClass", class)
		}
		add.StorageClassName = &class
	}
	if p.alert.Annotations["diskSize"] != "" {
		add.Size, err = bytes.parse(p.alert, "diskSize")
	}
	return add, err
}

// usesClass reports whether a StorageClass is known to work. With any other, the broker could restart for a volume that never comes.
func (p proposal) usesClass(class string) bool {
	return p.pvc != nil && ptr.Equal(p.pvc.Spec.StorageClassName, &class) || slices.ContainsFunc(p.Cluster.Spec.NodeGroups, func(g v1beta1.NodeGroup) bool {
		return slices.ContainsFunc(g.Volumes, func(v v1beta1.Volume) bool { return ptr.Equal(v.StorageClassName, &class) })
	})
}

// freeName returns an unused volume name that users are unlikely to choose.
func (p proposal) freeName(node cluster.Node) string {
	for i := 1; ; i++ {
		if name := fmt.Sprint("extra", i); node.Volume(name) == nil && volumeStatus(cluster.StatusOf(&p.Cluster.Status, node.ID), name) == nil {
			return name
		}
	}
}

func (p proposal) raiseResources() (*v1beta1.NodeResources, error) {
	node, err := p.node()
	if err != nil {
		return nil, err
	}
	limits := ptr.Deref(p.limits.Resources, v1beta1.ResourceLimits{})
	cpu, cpuErr := p.raise(node, corev1.ResourceCPU, cores, limits.MaxCPU)
	memory, memoryErr := p.raise(node, corev1.ResourceMemory, bytes, limits.MaxMemory)
	if err = cmp.Or(cpuErr, memoryErr); err == nil && cpu == nil && memory == nil {
		err = errors.New("resources needs the annotation cpuIncrementBy, memoryIncrementBy, or both")
	}
	switch { // a resource that is at its limit does not hold back the other one
	case memory != nil && isWithin(memory, limits.MaxMemory) && !isWithin(cpu, limits.MaxCPU):
		cpu = nil
	case cpu != nil && isWithin(cpu, limits.MaxCPU) && !isWithin(memory, limits.MaxMemory):
		memory = nil
	}
	return &v1beta1.NodeResources{Node: node.ID, CPU: cpu, Memory: memory}, err
}

// raise is the new request for one resource; nil if the alert asks for none.
func (p proposal) raise(node cluster.Node, name corev1.ResourceName, u unit, limit *resource.Quantity) (*resource.Quantity, error) {
	annotation, current := string(name)+"IncrementBy", cluster.Request(node.Resources, name)
	if p.alert.Annotations[annotation] == "" {
		return nil, nil
	}
	if current.IsZero() {
		return nil, fmt.Errorf("node %d requests no %s that could be raised: set resources.requests.%[2]s", node.ID, name)
	}
	raised, err := u.increment(current, p.alert, annotation, limit)
	return &raised, err
}
