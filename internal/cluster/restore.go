package cluster

import (
	"encoding/json"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Restore is the value of v1beta1.AnnotationRestore.
type Restore struct {
	// Name is the KafkaRestore's, or empty if the restore has none.
	Name string `json:"name,omitempty"`
	// Topic and More are restored into. Topic is empty for the whole cluster.
	Topic string   `json:"topic,omitempty"`
	More  []string `json:"more,omitempty"`
	// Stops has the effect of spec.stopped, which a GitOps tool would revert.
	Stops bool `json:"stops,omitempty"`
}

// RestoreOf returns a cluster's unfinished restore, or nil.
func RestoreOf(kc *v1beta1.KafkaCluster) *Restore {
	text, r := kc.Annotations[v1beta1.AnnotationRestore], &Restore{}
	if text == "" || json.Unmarshal([]byte(text), r) != nil {
		return nil
	}
	return r
}

func (r Restore) String() string {
	text, _ := json.Marshal(r) // it has no type that can fail
	return string(text)
}

// IsRestoring reports whether the whole cluster is being restored.
func IsRestoring(kc *v1beta1.KafkaCluster) bool {
	r := RestoreOf(kc)
	return r != nil && r.Topic == ""
}

// IsStoppedByRestore reports whether Adjust sets spec.stopped.
func IsStoppedByRestore(kc *v1beta1.KafkaCluster) bool {
	r := RestoreOf(kc)
	return r != nil && r.Stops
}

// stopForRestore counts as an adjustment, so that IsObserved knows whether the status reflects it.
func stopForRestore(kc *v1beta1.KafkaCluster) *v1beta1.KafkaCluster {
	if kc.Spec.Stopped || !IsStoppedByRestore(kc) {
		return kc
	}
	stopped := kc.DeepCopy()
	stopped.Spec.Stopped = true
	stopped.Adjusted.Digest += "-"
	return stopped
}
