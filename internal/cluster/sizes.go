package cluster

import (
	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// VolumeSizes returns the sizes of the volumes in the spec, by broker and log directory. The actual capacity in the status takes precedence.
func VolumeSizes(kc *v1beta1.KafkaCluster) map[int32]map[string]int64 {
	volumes := map[int32]map[string]int64{}
	for _, node := range Nodes(kc) {
		if !node.IsBroker() {
			continue
		}
		volumes[node.ID] = map[string]int64{}
		for _, volume := range node.Volumes {
			volumes[node.ID][LogDir(volume.Name)] = volume.Size.Value()
		}
	}
	for i := range kc.Status.Nodes {
		node := &kc.Status.Nodes[i]
		for _, volume := range node.Volumes {
			dir := LogDir(volume.Name)
			_, stays := volumes[node.ID][dir]
			if size, err := resource.ParseQuantity(volume.Capacity); err == nil && stays {
				volumes[node.ID][dir] = size.Value()
			}
		}
	}
	return volumes
}
