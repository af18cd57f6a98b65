package harness

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/blocked"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
)

// BlockedBy is the entry of status for a change that is blocked, in the words of status; the zero one if there is none.
func (h *Harness) BlockedBy(change string) v1beta1.BlockedBy {
	h.Helper()
	for _, b := range h.Cluster("orders").Status.BlockedBy {
		if InWords(b) == change {
			return b
		}
	}
	return v1beta1.BlockedBy{}
}

func (h *Harness) Condition(name, kind string) metav1.Condition {
	h.Helper()
	if c := meta.FindStatusCondition(h.Cluster(name).Status.Conditions, kind); c != nil {
		return *c
	}
	return metav1.Condition{}
}

func (h *Harness) NodeStatus(name string, id int32) v1beta1.NodeStatus {
	h.Helper()
	return ptr.Deref(cluster.StatusOf(&h.Cluster(name).Status, id), v1beta1.NodeStatus{})
}

func InWords(b v1beta1.BlockedBy) string {
	if b.Node == nil {
		return blocked.Action(b.Action).Of(nil)
	}
	return blocked.Action(b.Action).Of(&snapshot.Node{Node: &inventory.Node{ID: *b.Node, Broker: *b.Node >= 100}})
}

// Waits returns status.blockedBy as text.
func (h *Harness) Waits() string {
	h.Helper()
	var lines []string
	for _, b := range h.Cluster("orders").Status.BlockedBy {
		lines = append(lines, fmt.Sprintf("%s: %s: %s", InWords(b), b.Reason, b.Message))
	}
	return strings.Join(lines, "\n")
}

func (h *Harness) MustReport(text string) {
	h.Helper()
	if !strings.Contains(h.Waits(), text) {
		h.Errorf("the status does not say %q:\n%s", text, h.Waits())
	}
}

// Volume is a volume of broker 102 in status; the zero value when there is none.
func (h *Harness) Volume(name string) v1beta1.VolumeStatus {
	h.Helper()
	for _, v := range h.NodeStatus("orders", 102).Volumes {
		if v.Name == name {
			return v
		}
	}
	return v1beta1.VolumeStatus{}
}
