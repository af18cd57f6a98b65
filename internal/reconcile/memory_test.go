package reconcile

import (
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// What is kept for the nodes of a cluster must not outlive a change of them.
func TestAddNodes(t *testing.T) {
	versionsAfter := func(change func(*v1beta1.KafkaCluster, *v1beta1.NodeStatus)) (v Versions) {
		kc := &v1beta1.KafkaCluster{}
		kc.Status.Nodes = []v1beta1.NodeStatus{{ID: 1, Volumes: []v1beta1.VolumeStatus{{Name: "a"}}}, {ID: 2}}
		change(kc, &kc.Status.Nodes[0])
		v.AddNodes(kc)
		return v
	}
	before := versionsAfter(func(*v1beta1.KafkaCluster, *v1beta1.NodeStatus) {})
	for name, change := range map[string]func(*v1beta1.KafkaCluster, *v1beta1.NodeStatus){
		"a new spec":     func(kc *v1beta1.KafkaCluster, _ *v1beta1.NodeStatus) { kc.Generation++ },
		"a node less":    func(kc *v1beta1.KafkaCluster, _ *v1beta1.NodeStatus) { kc.Status.Nodes = kc.Status.Nodes[:1] },
		"another id":     func(_ *v1beta1.KafkaCluster, n *v1beta1.NodeStatus) { n.ID = 3 },
		"another phase":  func(_ *v1beta1.KafkaCluster, n *v1beta1.NodeStatus) { n.Phase = v1beta1.NodeDraining },
		"a grown volume": func(_ *v1beta1.KafkaCluster, n *v1beta1.NodeStatus) { n.Volumes[0].Capacity = "2Gi" },
		"another's volume": func(kc *v1beta1.KafkaCluster, n *v1beta1.NodeStatus) {
			kc.Status.Nodes[1].Volumes, n.Volumes = n.Volumes, nil
		},
	} {
		if versionsAfter(change) == before {
			t.Errorf("%s changes nothing", name)
		}
	}
	if versionsAfter(func(_ *v1beta1.KafkaCluster, n *v1beta1.NodeStatus) { n.RestartReason = "any" }) != before {
		t.Error("a reason for a restart counts")
	}
}
