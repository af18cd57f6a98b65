package harness

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

// Orders is a cluster of three controllers (0, 1, 2) and three brokers (100, 101, 102).
func (h *Harness) Orders() *v1beta1.KafkaCluster {
	return &v1beta1.KafkaCluster{
		ObjectMeta: metav1.ObjectMeta{Name: "orders", Namespace: h.Namespace},
		Spec: v1beta1.KafkaClusterSpec{
			Version: "4.3.1",
			NodeGroups: []v1beta1.NodeGroup{
				{Name: "controllers", Roles: []v1beta1.Role{v1beta1.RoleController}, IDs: []int32{0, 1, 2}, Volumes: []v1beta1.Volume{VolumeOf("metadata", "1Gi")}},
				{Name: "brokers", Roles: []v1beta1.Role{v1beta1.RoleBroker}, IDs: []int32{100, 101, 102}, Volumes: []v1beta1.Volume{VolumeOf(VolumeA, "10Gi")}},
			},
			Listeners: []v1beta1.Listener{{Name: "internal", Port: 9093}},
		},
	}
}

func VolumeOf(name, size string) v1beta1.Volume {
	return v1beta1.Volume{Name: name, Size: new(resource.MustParse(size))}
}

// AddNodes adds ids to a group, which is known by its place.
func AddNodes(group int, ids ...int32) func(*v1beta1.KafkaClusterSpec) {
	return func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[group].IDs = append(spec.NodeGroups[group].IDs, ids...)
	}
}

// DropNode removes an id from its group.
func DropNode(id int32) func(*v1beta1.KafkaClusterSpec) {
	return func(spec *v1beta1.KafkaClusterSpec) {
		for i := range spec.NodeGroups {
			group := &spec.NodeGroups[i]
			group.IDs = slices.DeleteFunc(group.IDs, func(other int32) bool { return other == id })
		}
	}
}

// OwnEntry is the entry of a node in spec.nodes, made if there is none.
func OwnEntry(spec *v1beta1.KafkaClusterSpec, id int32) *v1beta1.Node {
	at := slices.IndexFunc(spec.Nodes, func(n v1beta1.Node) bool { return n.ID == id })
	if at < 0 {
		at = len(spec.Nodes)
		spec.Nodes = append(spec.Nodes, v1beta1.Node{ID: id})
	}
	return &spec.Nodes[at]
}

func SetConfig(key, value string) func(*v1beta1.KafkaClusterSpec) {
	return func(spec *v1beta1.KafkaClusterSpec) { spec.Config = v1beta1.Config{key: v1beta1.ConfigValue(value)} }
}

func ConfigOf(id int32, key, value string) func(*v1beta1.KafkaClusterSpec) {
	return func(spec *v1beta1.KafkaClusterSpec) {
		OwnEntry(spec, id).Config = v1beta1.Config{key: v1beta1.ConfigValue(value)}
	}
}

// Edit changes the spec of a cluster as a person would.
func (h *Harness) Edit(name string, change func(*v1beta1.KafkaClusterSpec)) {
	h.Helper()
	kc := h.Cluster(name)
	change(&kc.Spec)
	h.Must(h.Client.Update(h, kc))
}

// Create makes a KafkaCluster whose Kafka is the fake one.
func (h *Harness) Create(kc *v1beta1.KafkaCluster) {
	h.Helper()
	h.Must(h.Client.Create(h, kc))
	h.Kafka.Edit(func(s *kafkafake.State) {
		s.ID = desired.ClusterID(string(kc.UID))
		s.Configs[kafka.ClusterWide] = desired.ClusterDefaults(kc) // as the first controller does (KIP-966)
	})
}

// ChangeBrokers makes all brokers need a restart.
func ChangeBrokers(spec *v1beta1.KafkaClusterSpec) {
	spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
}

// RequestRestart asks for the restart of a node, as a person does.
func (h *Harness) RequestRestart(name string) {
	h.Helper()
	pod := h.Pod(name)
	pod.Annotations[v1beta1.AnnotationRestart] = "yes"
	h.Must(h.Client.Update(h, pod))
}

const Claim102 = "orders-102-a"

// Requests gives brokers CPU, of at most 100, and memory.
func Requests(cpu, memory string, ids ...int32) func(*v1beta1.KafkaClusterSpec) {
	return func(spec *v1beta1.KafkaClusterSpec) {
		for _, id := range ids {
			OwnEntry(spec, id).Resources = &corev1.ResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu), corev1.ResourceMemory: resource.MustParse(memory)},
				Limits:   corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100")},
			}
		}
	}
}

const (
	VolumeA = "a"
	VolumeB = "b"
)

// SetVolumes makes these the volumes of a broker that its group does not have.
func (h *Harness) SetVolumes(id int32, names ...string) {
	h.Helper()
	h.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		node := OwnEntry(spec, id)
		node.Volumes = nil
		for _, name := range names {
			node.Volumes = append(node.Volumes, VolumeOf(name, "1Gi"))
		}
	})
}
