package report

import (
	"cmp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
	"koperator.dev/koperator/internal/kafka"
)

func TestSpread(t *testing.T) {
	// A worker's name is its zone and a number. The zone x stands for a worker without one, and - for an unscheduled Pod.
	for _, test := range []struct {
		workers  string
		replicas []int32
		want     string
	}{
		{"a1 b1 c1", []int32{0, 1, 2}, "fine"},
		{"a1 a1 c1", nil, "the controllers 0,1 are on worker node a1"},
		{"a1 b1 b2", nil, "the controllers 1,2 are in zone b"},
		{"a1 a2 b1 c1", nil, "the controllers 0,1 are in zone a"},
		{"a1 a2 b1 b2 c1", []int32{0, 2}, "fine"},
		{"a1 a2 b1 b2 c1", []int32{2, 3}, "a partition of orders are in zone b"},
		{"a1 a1", []int32{0, 1}, "a partition of orders are on worker node a1"},
		{"a1", []int32{0}, "fine"},
		{"x1 x2 x3", []int32{0, 1, 2}, "fine"},
		{"a1 - c1", nil, "unknown"},
		{"a1 - a2", nil, "the controllers 0,2 are in zone a"},
	} {
		c := &snapshot.Cluster{Inputs: snapshot.Inputs{Cluster: &inventory.Cluster{Resource: &v1beta1.KafkaCluster{}}}}
		c.Kafka = &kafka.Cluster{Partitions: []kafka.Partition{{Topic: "orders", Replicas: test.replicas}}}
		for id, name := range strings.Fields(test.workers) {
			n := &snapshot.Node{Node: &inventory.Node{ID: int32(id), Controller: true, Broker: true}}
			if name != "-" {
				n.Worker = &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelTopologyZone: strings.Trim(name[:1], "x")}}}
			}
			c.Nodes = append(c.Nodes, n)
		}
		trouble, isKnown := (&report{Survey: &rollout.Survey{Cluster: c}}).checkSpread()
		if got := cmp.Or(trouble.Message, map[bool]string{true: "fine", false: "unknown"}[isKnown]); !strings.Contains(got, test.want) {
			t.Errorf("%s with the replicas %v: got %q, want %q", test.workers, test.replicas, got, test.want)
		}
	}
}
