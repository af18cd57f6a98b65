package recovery

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka/metadatalog"
	"koperator.dev/koperator/internal/pods"
	"koperator.dev/koperator/internal/properties"
)

const (
	ifPermanentlyLost = "Only if a volume is permanently lost, delete its PVC and its Pod"
	restoreBackup     = "restore the cluster from a backup (docs/restore.md)"
)

// objects are what Kubernetes has, by name.
type objects struct {
	kc      *v1beta1.KafkaCluster
	pods    map[string]*corev1.Pod
	configs map[string]*corev1.ConfigMap
	pvcs    map[string]*corev1.PersistentVolumeClaim
	pvs     map[string]*corev1.PersistentVolume
	workers map[string]*corev1.Node
}

// survey has a cluster's nodes, including those that have left the spec, and what in Kubernetes rules out a recovery.
type survey struct {
	objects
	nodes    []*node
	refusals []string
}

type node struct {
	cluster.Node
	isLeaving bool
	volumes   []*volume
	// pod runs Kafka, and stored is the Pod that the node's ConfigMap describes. Either may be nil.
	pod, stored *corev1.Pod

	// The rest comes from the volumes.
	shell            shell
	end, apparentEnd metadatalog.End
	damage           string
	// log is nil until it has been read in full.
	log *metadatalog.Copy
}

type volume struct {
	cluster.Volume
	pvc *corev1.PersistentVolumeClaim
	// gone says why the volume can never be mounted again.
	gone string
	// isUnbound means that the PVC is new, and has no disk yet.
	isUnbound bool
	disk
}

// isVoter reports whether the node votes in the recovered quorum.
func (n *node) isVoter() bool { return n.IsController() && !n.isLeaving }

func (n *node) isReady() (isReady bool) {
	if n.pod != nil {
		_, isReady = pods.ContainerReadySince(n.pod, cluster.KafkaContainer)
	}
	return isReady
}

func (n *node) volume(name string) *volume {
	if i := slices.IndexFunc(n.volumes, func(v *volume) bool { return v.Name == name }); i >= 0 {
		return n.volumes[i]
	}
	return nil
}

func (n *node) metadata() *volume { return cmp.Or(n.volume(n.MetadataVolume), &volume{}) }

func (n *node) mountable() []*volume {
	return slices.DeleteFunc(slices.Clone(n.volumes), func(v *volume) bool { return v.gone != "" || v.isUnbound })
}

// replaced returns the volumes that need a new PVC.
func (n *node) replaced() []*volume {
	return slices.DeleteFunc(slices.Clone(n.volumes), func(v *volume) bool { return v.gone == "" || !n.isVoter() })
}

func newSurvey(o objects) *survey {
	s, claimed, ids := &survey{objects: o}, map[int32][]*corev1.PersistentVolumeClaim{}, sets.New(cluster.Controllers(o.kc)...).Insert(cluster.Brokers(o.kc)...)
	for _, pvc := range s.ownPVCs() {
		id := int32(number(pvc.Labels[v1beta1.LabelNodeID]))
		claimed[id] = append(claimed[id], pvc)
		ids.Insert(id)
	}
	for _, id := range sets.List(ids) {
		n := s.newNode(id, claimed[id])
		s.addVolumes(n, claimed[id])
		for _, v := range n.volumes {
			s.classify(n, v)
		}
		s.nodes = append(s.nodes, n)
	}
	switch {
	case meta.IsStatusConditionTrue(o.kc.Status.Conditions, v1beta1.ConditionQuorumAvailable):
		s.refusals = []string{"the quorum has a leader, so Koperator replaces lost controllers by itself. If the status is out of date, check that broker-manager runs"}
	case !o.kc.DeletionTimestamp.IsZero():
		s.refuse("the KafkaCluster is being deleted: create it again over its PVCs first")
	case cluster.IsRevertible(o.kc):
		s.refuse("the cluster's adoption is not finalized, so its voters cannot change: bring back a majority of the controllers, or %s", restoreBackup)
	}
	return s
}

func (s *survey) refuse(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(s.refusals, text) {
		s.refusals = append(s.refusals, text)
	}
}

// ownPVCs excludes those that were set aside.
func (o objects) ownPVCs() (own []*corev1.PersistentVolumeClaim) {
	for _, name := range slices.Sorted(maps.Keys(o.pvcs)) {
		if l := o.pvcs[name].Labels; l[v1beta1.LabelCluster] == o.kc.Name && l[v1beta1.LabelNodeID] != "" && l[v1beta1.LabelVolume] != "" {
			own = append(own, o.pvcs[name])
		}
	}
	return own
}

// annotated returns the words that an annotation has on any PVC.
func (o objects) annotated(key string) sets.Set[string] {
	words := sets.New[string]()
	for _, pvc := range o.ownPVCs() {
		words.Insert(strings.Fields(pvc.Annotations[key])...)
	}
	return words
}

func (s *survey) newNode(id int32, pvcs []*corev1.PersistentVolumeClaim) *node {
	spec, err := cluster.NodeOf(s.kc, id)
	n := &node{Node: spec}
	if len(pvcs) > 0 {
		roles := slices.DeleteFunc([]v1beta1.Role{v1beta1.RoleBroker, v1beta1.RoleController}, func(r v1beta1.Role) bool { return pvcs[0].Labels[roleLabels[r]] == "" })
		if n.isLeaving = err != nil || len(roles) > 0 && !slices.Equal(roles, spec.Roles); n.isLeaving {
			n.Node, _ = cluster.Former(s.kc, id, pvcs[0].Annotations[v1beta1.AnnotationGroup], roles)
			n.Volumes = nil
		}
	}
	name := cluster.PodName(s.kc.Name, id)
	if pod := s.pods[name]; pod != nil && !isHelper(pod) {
		if owner, isNodes := cluster.NodeOfPod(pod); !isNodes || owner != id {
			s.refuse("Pod %s does not have this cluster's labels: restore them, or delete it", name)
		}
		if n.pod = pod; s.workers[pod.Spec.NodeName] != nil {
			s.requireReachable(s.workers[pod.Spec.NodeName])
		}
	}
	if config := s.configs[name]; config != nil {
		if json.Unmarshal([]byte(config.Data[cluster.PodKey]), &n.stored) != nil {
			n.stored = nil
		}
		running, _ := properties.Parse(config.Data["server.properties"])
		n.MetadataVolume = cmp.Or(cluster.VolumeOfLogDir(running["metadata.log.dir"]), n.MetadataVolume)
	}
	return n
}

func (s *survey) addVolumes(n *node, pvcs []*corev1.PersistentVolumeClaim) {
	for _, spec := range n.Volumes {
		n.volumes = append(n.volumes, &volume{Volume: spec})
	}
	for _, pvc := range pvcs {
		name := pvc.Labels[v1beta1.LabelVolume]
		switch v := n.volume(name); {
		case v == nil:
			n.volumes = append(n.volumes, &volume{Volume: cluster.Volume{Name: name, Size: *pvc.Spec.Resources.Requests.Storage(), StorageClassName: pvc.Spec.StorageClassName}, pvc: pvc})
		case v.pvc == nil:
			v.pvc = pvc
		default:
			s.refuse("PVCs %s and %s are labeled as the same volume: remove the label %s from the copy", v.pvc.Name, pvc.Name, v1beta1.LabelVolume)
		}
		if pvc.Annotations[v1beta1.AnnotationMetadataLog] != "" {
			n.MetadataVolume = name
		}
	}
	if n.isVoter() && n.volume(n.MetadataVolume) == nil {
		s.refuse("node %d kept its metadata log on volume %s: add that volume to the spec again", n.ID, n.MetadataVolume)
	}
}

// classify takes a volume for gone only on proof. It refuses one that may return, or that stopping the cluster would destroy.
func (s *survey) classify(n *node, v *volume) {
	switch pvc := v.pvc; {
	case pvc == nil:
		v.gone = "its PVC is gone"
		name := cmp.Or(claimOf(cmp.Or(n.pod, n.stored), v.Name), cluster.ClaimName(s.kc.Name, n.ID, v.Name))
		if unlabeled := s.pvcs[name]; unlabeled != nil && unlabeled.Annotations[v1beta1.AnnotationReplaced] == "" {
			s.refuse("PVC %s exists, but is not labeled as a volume of node %d: restore its labels", name, n.ID)
		} else if n.isReady() && claimOf(n.pod, v.Name) != "" {
			s.refuse("node %d still runs on the deleted PVC %s: save its volume (docs/repair.md), or delete the Pod to abandon it", n.ID, name)
		}
	case !pvc.DeletionTimestamp.IsZero():
		s.refuse("PVC %s is being deleted, so stopping node %d would destroy its data: save its volume (docs/repair.md), or delete the Pod to abandon it", pvc.Name, n.ID)
	case pvc.Status.Phase == corev1.ClaimLost:
		v.gone = "its PersistentVolume is gone"
	case pvc.Spec.VolumeName == "":
		v.isUnbound = pvc.Spec.DataSource == nil && pvc.Spec.DataSourceRef == nil
	default:
		hosts := pods.WorkerHostsOf(s.pvs[pvc.Spec.VolumeName])
		if len(hosts) > 0 {
			v.gone = "its worker node is gone"
		}
		for name, worker := range s.workers {
			// A worker that registers again has its name at once, and a driver's label only later.
			isHost := func(h pods.WorkerHost) bool { return h.Value == name || worker.Labels[h.Key] == h.Value }
			if slices.ContainsFunc(hosts, isHost) && !pods.IsWorkerOutOfService(worker) {
				v.gone = ""
				s.requireReachable(worker)
			}
		}
	}
}

func (s *survey) requireReachable(worker *corev1.Node) {
	isReady := func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
	}
	if !pods.IsWorkerOutOfService(worker) && !slices.ContainsFunc(worker.Status.Conditions, isReady) {
		s.refuse("worker node %s is unreachable, and may still run Kafka or have newer metadata: bring it back, or power it off and delete its Node", worker.Name)
	}
}

// claimOf returns the PVC that a Pod has for a volume, if any.
func claimOf(pod *corev1.Pod, volume string) string {
	if pod == nil {
		return ""
	}
	for _, v := range pod.Spec.Volumes {
		if v.Name == cluster.DataVolumePrefix+volume && v.PersistentVolumeClaim != nil {
			return v.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}
