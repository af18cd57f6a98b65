package harness

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

func IsMounted(pod *corev1.Pod, pvc string) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == pvc
	})
}

// FailDisk takes a disk of broker 101 for good, with the only replica of a partition or with one of three.
func (h *Harness) FailDisk(isOnlyReplica bool) {
	partition := kafka.Partition{Topic: "orders", Leader: 100, Replicas: []int32{100, 101, 102}, ISR: []int32{100, 102}, Offline: []int32{101}, MinISR: 1}
	if isOnlyReplica {
		partition.Leader, partition.Replicas, partition.ISR = -1, []int32{101}, nil
	}
	h.Kafka.Edit(func(s *kafkafake.State) { s.Partitions = []kafka.Partition{partition} })
}

// Grow makes the volume of a broker larger. No pass has seen the result yet.
func (h *Harness) Grow(id int32, size string) {
	h.Helper()
	h.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		OwnEntry(spec, id).Volumes = []v1beta1.Volume{VolumeOf(VolumeA, size)}
	})
	if h.PassUntilIdle("orders"); len(h.Stopping()) > 0 {
		h.Fatalf("%v is stopped before the volume has grown", h.Stopping())
	}
	h.Play()
}

// LocalVolume makes the volume of broker 102 one of a machine.
func (h *Harness) LocalVolume(label, machine string) {
	h.Helper()
	h.VolumeOn(corev1.NodeSelectorTerm{MatchExpressions: OneOf(label, machine)})
}

func OneOf(key string, values ...string) []corev1.NodeSelectorRequirement {
	return []corev1.NodeSelectorRequirement{{Key: key, Operator: corev1.NodeSelectorOpIn, Values: values}}
}

// VolumeOn gives broker 102 a volume that only the Nodes can use that match one of these terms.
func (h *Harness) VolumeOn(terms ...corev1.NodeSelectorTerm) {
	h.Helper()
	volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: h.Namespace + "-102"}}
	volume.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	volume.Spec.Capacity = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("10Gi")}
	volume.Spec.Local = &corev1.LocalVolumeSource{Path: "/disk"}
	volume.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: terms}}
	h.Must(h.Client.Create(h, volume))
	claim := testenv.Get(h.World, Claim102, &corev1.PersistentVolumeClaim{})
	claim.Spec.VolumeName = volume.Name
	h.Must(h.Client.Update(h, claim))
}

// LoseWorker makes the volume of broker 102 one of a machine that is gone, on which its next Pod waits in vain.
func (h *Harness) LoseWorker() {
	h.Helper()
	h.LocalVolume(corev1.LabelHostname, h.Namespace+"-gone")
	h.FindNoWorker()
}

// FindNoWorker ends broker 102, and lets its next Pod wait.
func (h *Harness) FindNoWorker() {
	h.Helper()
	h.Remove(h.Pod("orders-102"))
	h.Kafka.Stop(102)
	h.Pass("orders")
	h.Unschedulable("orders-102")
}

func Mounts(pod *corev1.Pod, volume string) bool {
	return slices.ContainsFunc(pod.Spec.Containers[0].VolumeMounts, func(m corev1.VolumeMount) bool { return m.MountPath == cluster.VolumePath(volume) })
}

// ReportSpecVolumes gives the fake brokers the log directory of the spec, because no other one receives replicas.
func (h *Harness) ReportSpecVolumes() {
	h.Kafka.Edit(func(s *kafkafake.State) {
		for _, dirs := range s.LogDirs {
			dirs[0].Path = cluster.LogDir(VolumeA)
		}
	})
}

func (h *Harness) ClaimNamed(name, id, volume string) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: h.Namespace, Labels: map[string]string{
			v1beta1.LabelCluster: "orders", v1beta1.LabelNodeID: id, v1beta1.LabelVolume: volume, v1beta1.LabelBroker: "true",
		}},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("10Gi")}},
		},
	}
}

var payments = kafka.TopicPartition{Topic: "payments"}

// PlayVolumes makes the brokers whose Pods run serve, with a log directory on each of their volumes. What is on a volume stays
// there.
func (h *Harness) PlayVolumes() {
	h.Helper()
	pods := &corev1.PodList{}
	h.Must(h.Client.List(h, pods, client.InNamespace(h.Namespace), client.MatchingLabels{v1beta1.LabelBroker: "true"}))
	for i := range pods.Items {
		pod := &pods.Items[i]
		if !nodestate.IsReady(pod) {
			continue
		}
		id := IDOf(pod.Name)
		h.Kafka.Edit(func(s *kafkafake.State) {
			var dirs []kafka.LogDir
			for _, m := range pod.Spec.Containers[0].VolumeMounts {
				if !strings.HasPrefix(m.Name, "data-") {
					continue
				}
				dir := kafka.LogDir{Path: cluster.LogDir(strings.TrimPrefix(m.Name, "data-"))}
				if at := slices.IndexFunc(s.LogDirs[id], func(d kafka.LogDir) bool { return d.Path == dir.Path }); at >= 0 {
					dir = s.LogDirs[id][at]
				}
				cordoned := s.Configs[id][CordonedLogDirs]
				dir.Cordoned = cordoned == "*" || slices.Contains(strings.Split(cordoned, ","), dir.Path)
				dirs = append(dirs, dir)
			}
			s.LogDirs[id] = dirs
		})
		h.Kafka.Start(id)
	}
}

// Place puts the one replica of payments on a volume of broker 102, as a move between its volumes would.
func (h *Harness) Place(volume string) {
	h.Kafka.Edit(func(s *kafkafake.State) {
		if !slices.ContainsFunc(s.Partitions, func(p kafka.Partition) bool { return p.Topic == payments.Topic }) {
			s.Partitions = append(s.Partitions, kafka.Partition{Topic: payments.Topic, Leader: 102, Replicas: []int32{102}, ISR: []int32{102}})
		}
		dirs := slices.Clone(s.LogDirs[102])
		for i := range dirs {
			dirs[i].Replicas, dirs[i].Partitions = 0, nil
			if dirs[i].Path == cluster.LogDir(volume) {
				dirs[i].Replicas, dirs[i].Partitions = 1, []kafka.TopicPartition{payments}
			}
		}
		s.LogDirs[102] = dirs
	})
}

func (h *Harness) ClaimOf(name string) *corev1.PersistentVolumeClaim {
	h.Helper()
	claim := &corev1.PersistentVolumeClaim{}
	if !h.Exists(cluster.ClaimName("orders", 102, name), claim) {
		return nil
	}
	return claim
}
