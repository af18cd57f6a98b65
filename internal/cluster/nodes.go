// Package cluster resolves a KafkaCluster into its nodes, and names its objects. Adjust overlays the KafkaAdjustments on the
// spec. Nodes then merges the cluster, group and node levels, and the most specific wins. No other package merges them.
package cluster

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/properties"
)

// Node is one node with everything that the cluster, its group and its own entry in spec.nodes say. Nodes of a group share
// what they have in common: nothing in it may be written to.
type Node struct {
	ID    int32
	Group string
	Roles []v1beta1.Role // sorted

	// Config is sorted by key. Each property is from the nearest level that has it, which its Origin names.
	Config []properties.Property
	// Volumes are sorted by name.
	Volumes []Volume
	// MetadataVolume is the name of the volume that holds the metadata log.
	MetadataVolume string

	// Resources of the Kafka container.
	Resources corev1.ResourceRequirements
	// Heap of the Java virtual machine.
	Heap resource.Quantity
	// JVMOptions replace those of Kafka's own scripts; empty to keep them.
	JVMOptions []string
	// PodTemplates are merged into the Pod one after the other.
	PodTemplates []PodTemplate
	// Paused: nothing is changed on the node.
	Paused bool
	// Alias is spec.nodes[].alias.
	Alias string
}

// Volume is one volume of a node.
type Volume struct {
	Name string
	Size resource.Quantity
	// StorageClassName is nil for the default class.
	StorageClassName    *string
	AttributesClassName *string
	// Metadata has the settings of the group, and then of the node.
	Metadata []*v1beta1.Metadata
	// Existing is the PVC to adopt, if any.
	Existing *v1beta1.ExistingVolume
}

// PodTemplate is a template of the user, and the field that it is from.
type PodTemplate struct {
	Origin string
	Raw    []byte
}

// ClusterConfig is the Origin of a property that is set for the whole cluster.
const ClusterConfig = "spec.config"

// IsController tells whether the node takes part in the metadata quorum.
func (n *Node) IsController() bool { return slices.Contains(n.Roles, v1beta1.RoleController) }

// IsBroker tells whether the node stores partitions.
func (n *Node) IsBroker() bool { return slices.Contains(n.Roles, v1beta1.RoleBroker) }

// Volume is the node's volume with this name, nil if it has none.
func (n *Node) Volume(name string) *Volume {
	i := slices.IndexFunc(n.Volumes, func(v Volume) bool { return v.Name == name })
	if i < 0 {
		return nil
	}
	return &n.Volumes[i]
}

// Nodes are the nodes of the spec, sorted by id.
func Nodes(kc *v1beta1.KafkaCluster) []Node {
	own := map[int32]*v1beta1.Node{}
	for i := range kc.Spec.Nodes {
		own[kc.Spec.Nodes[i].ID] = &kc.Spec.Nodes[i]
	}
	type place struct {
		id   int32
		like *Node
	}
	var places []place // nodes are too large to be sorted quickly
	for i := range kc.Spec.NodeGroups {
		group := &kc.Spec.NodeGroups[i]
		common := resolve(kc, group, nil)
		for _, id := range group.IDs {
			like := &common
			if own[id] != nil {
				like = new(resolve(kc, group, own[id]))
			}
			places = append(places, place{id, like})
		}
	}
	slices.SortFunc(places, func(a, b place) int { return cmp.Compare(a.id, b.id) })
	nodes := make([]Node, len(places))
	for i, p := range places {
		nodes[i] = *p.like
		nodes[i].ID = p.id
	}
	return nodes
}

// NodeOf is the node of the spec with this id. It fails if there is none.
func NodeOf(kc *v1beta1.KafkaCluster, id int32) (Node, error) {
	group := groupOf(kc, id)
	if group == nil {
		return Node{}, noNode(id)
	}
	node := resolve(kc, group, entryOf(kc, id))
	node.ID = id
	return node, nil
}

func noNode(id int32) error { return fmt.Errorf("the cluster has no node %d", id) }

// groupOf is the group of a node; nil if the spec has no such node.
func groupOf(kc *v1beta1.KafkaCluster, id int32) *v1beta1.NodeGroup {
	for i := range kc.Spec.NodeGroups {
		if slices.Contains(kc.Spec.NodeGroups[i].IDs, id) {
			return &kc.Spec.NodeGroups[i]
		}
	}
	return nil
}

// entryOf is the entry of a node in spec.nodes; nil if it has none.
func entryOf(kc *v1beta1.KafkaCluster, id int32) *v1beta1.Node {
	for i := range kc.Spec.Nodes {
		if kc.Spec.Nodes[i].ID == id {
			return &kc.Spec.Nodes[i]
		}
	}
	return nil
}

// Former is a node that has left the spec, made like the others of its group. isKnown is false if the group is gone or has other
// roles by now; then the node is made like those of any group with its roles. It has the volumes of that group, not its own.
func Former(kc *v1beta1.KafkaCluster, id int32, group string, roles []v1beta1.Role) (node Node, isKnown bool) {
	like := v1beta1.NodeGroup{Name: group, Roles: roles}
	for i := range kc.Spec.NodeGroups {
		g := &kc.Spec.NodeGroups[i]
		if !slices.Equal(slices.Sorted(slices.Values(g.Roles)), roles) {
			continue
		}
		if isKnown = g.Name == group; isKnown || len(like.Volumes) == 0 {
			like = *g
		}
		if isKnown {
			break
		}
	}
	node = resolve(kc, &like, entryOf(kc, id))
	node.ID = id
	return node, isKnown
}

// Brokers are the ids of the nodes with the role broker, sorted.
func Brokers(kc *v1beta1.KafkaCluster) []int32 { return withRole(kc, v1beta1.RoleBroker) }

// BrokerGroups are the names of the groups of the nodes with the role broker, by id.
func BrokerGroups(kc *v1beta1.KafkaCluster) map[int32]string {
	nodes := 0
	for i := range kc.Spec.NodeGroups {
		nodes += len(kc.Spec.NodeGroups[i].IDs)
	}
	groups := make(map[int32]string, nodes)
	for i := range kc.Spec.NodeGroups {
		if group := &kc.Spec.NodeGroups[i]; slices.Contains(group.Roles, v1beta1.RoleBroker) {
			for _, id := range group.IDs {
				groups[id] = group.Name
			}
		}
	}
	return groups
}

// Controllers are the ids of the nodes with the role controller, sorted.
func Controllers(kc *v1beta1.KafkaCluster) []int32 { return withRole(kc, v1beta1.RoleController) }

func withRole(kc *v1beta1.KafkaCluster, role v1beta1.Role) []int32 {
	var ids []int32
	for i := range kc.Spec.NodeGroups {
		if slices.Contains(kc.Spec.NodeGroups[i].Roles, role) {
			ids = append(ids, kc.Spec.NodeGroups[i].IDs...)
		}
	}
	slices.Sort(ids)
	return ids
}

// Unused are the ids of the entries in spec.nodes that belong to no group, sorted. Only a Former node uses one.
func Unused(kc *v1beta1.KafkaCluster) []int32 {
	var unused []int32
	for i := range kc.Spec.Nodes {
		if id := kc.Spec.Nodes[i].ID; groupOf(kc, id) == nil {
			unused = append(unused, id)
		}
	}
	slices.Sort(unused)
	return unused
}

// level is one place in the spec that can say something of a node.
type level struct {
	field    string
	template *v1beta1.NodeTemplate
}

// resolve combines the levels of a node. Without an own entry the result is that of every such node of the group.
func resolve(kc *v1beta1.KafkaCluster, group *v1beta1.NodeGroup, own *v1beta1.Node) Node {
	levels := []level{{"spec", &kc.Spec.NodeTemplate}, {fmt.Sprintf("spec.nodeGroups[%s]", group.Name), &group.NodeTemplate}}
	volumes, paused, alias := group.Volumes, false, ""
	if own != nil {
		levels = append(levels, level{fmt.Sprintf("spec.nodes[%d]", own.ID), &own.NodeTemplate})
		volumes = slices.Concat(volumes, own.Volumes)
		paused, alias = own.Paused, own.Alias
	}
	n := Node{Group: group.Name, Roles: slices.Sorted(slices.Values(group.Roles)), Config: mergeConfig(levels), Volumes: mergeVolumes(volumes), Paused: paused, Alias: alias}
	n.MetadataVolume = group.MetadataVolume
	if n.MetadataVolume == "" && len(group.Volumes) > 0 {
		n.MetadataVolume = group.Volumes[0].Name
	}
	for _, l := range levels {
		if l.template.Resources != nil {
			n.Resources = *l.template.Resources
		}
		if l.template.PodTemplate != nil && len(l.template.PodTemplate.Raw) > 0 {
			n.PodTemplates = append(n.PodTemplates, PodTemplate{Origin: l.field + ".podTemplate", Raw: l.template.PodTemplate.Raw})
		}
	}
	n.Heap = DefaultHeap(n.Resources)
	for _, l := range levels {
		n.setJVM(l.template.JVM)
	}
	return n
}

func (n *Node) setJVM(jvm *v1beta1.JVM) {
	if jvm == nil {
		return
	}
	if jvm.Heap != nil {
		n.Heap = *jvm.Heap
	}
	if jvm.Options != nil {
		n.JVMOptions = jvm.Options
	}
}

func mergeConfig(levels []level) []properties.Property {
	merged := map[string]properties.Property{}
	for _, l := range levels {
		for key, value := range l.template.Config {
			merged[key] = properties.Property{Key: key, Value: string(value), Origin: l.field + ".config"}
		}
	}
	return properties.Sorted(merged)
}

// mergeVolumes merges volumes of the same name field by field. The last one wins.
func mergeVolumes(all []v1beta1.Volume) []Volume {
	merged := map[string]Volume{}
	for _, v := range all {
		volume := merged[v.Name]
		volume.Name, volume.Existing = v.Name, v.Existing
		if v.Size != nil {
			volume.Size = *v.Size
		}
		volume.StorageClassName = cmp.Or(v.StorageClassName, volume.StorageClassName)
		volume.AttributesClassName = cmp.Or(v.VolumeAttributesClassName, volume.AttributesClassName)
		if v.Metadata != nil {
			volume.Metadata = append(volume.Metadata, v.Metadata)
		}
		merged[v.Name] = volume
	}
	return slices.SortedFunc(maps.Values(merged), func(a, b Volume) int { return cmp.Compare(a.Name, b.Name) })
}

const (
	mebibyte       = 1 << 20
	largestHeap    = 6 << 30 // more heap takes memory from the page cache, which Kafka lives on
	heapWithoutAny = 1 << 30 // Kafka's own default
)

// Request is how much of a resource is requested; zero if nothing is. Kubernetes takes the limit for the request where there is none.
func Request(resources corev1.ResourceRequirements, name corev1.ResourceName) resource.Quantity {
	if request, ok := resources.Requests[name]; ok {
		return request.DeepCopy()
	}
	return resources.Limits[name].DeepCopy()
}

// DefaultHeap is half of the requested memory, in whole MiB.
func DefaultHeap(resources corev1.ResourceRequirements) resource.Quantity {
	heap := int64(heapWithoutAny)
	if memory := Request(resources, corev1.ResourceMemory); !memory.IsZero() {
		heap = min(memory.Value()/2, largestHeap)
	}
	return *resource.NewQuantity(heap/mebibyte*mebibyte, resource.BinarySI)
}

// StatusOf is the entry of a node in status.nodes; nil if there is none.
func StatusOf(status *v1beta1.KafkaClusterStatus, id int32) *v1beta1.NodeStatus {
	for i := range status.Nodes {
		if status.Nodes[i].ID == id {
			return &status.Nodes[i]
		}
	}
	return nil
}
