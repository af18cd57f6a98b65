package cluster

import (
	"encoding/json"
	"fmt"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Restore is the value of v1beta1.AnnotationRestore.
type Restore struct {
	// Name is the KafkaRestore's, or empty if an earlier kubectl plugin ran the restore.
	Name string `json:"name,omitempty"`
	// Topic is the one that is restored into, or empty for the whole cluster.
	Topic string `json:"topic,omitempty"`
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
	stopped.Annotations[annotationAdjustments] += "-"
	return stopped
}

// WhyStopped explains spec.stopped of an adjusted cluster.
func WhyStopped(kc *v1beta1.KafkaCluster) string {
	if IsStoppedByRestore(kc) {
		return "a restore is writing the cluster's volumes"
	}
	return "spec.stopped is true"
}

// UnfinishedRestore describes a restore and the next step, or is empty.
func UnfinishedRestore(kc *v1beta1.KafkaCluster) string {
	r := RestoreOf(kc)
	if r == nil {
		return ""
	}
	denied := "clients are denied"
	if r.Topic != "" {
		denied = "topic " + r.Topic + " denies clients"
	}
	if r.Name == "" {
		return fmt.Sprintf("%s until an interrupted restore ends: repeat its command, or run kubectl koperator restore %s -n %s --abandon", denied, kc.Name, kc.Namespace)
	}
	return fmt.Sprintf("%s until a restore ends: see kubectl get kafkarestore %s -n %s", denied, r.Name, kc.Namespace)
}

// HeldRetention is UnfinishedRestore for the retention that an ended restore holds.
func HeldRetention(kc *v1beta1.KafkaCluster) string {
	if kc.Annotations[v1beta1.AnnotationRetentionHeld] == "" || RestoreOf(kc) != nil {
		return ""
	}
	return fmt.Sprintf("restored topics delete no old records, so volumes fill up until you run kubectl koperator restore %s -n %s --release-retention", kc.Name, kc.Namespace)
}

// UnfinishedRecovery is UnfinishedRestore for a quorum recovery.
func UnfinishedRecovery(kc *v1beta1.KafkaCluster) string {
	step := kc.Annotations[v1beta1.AnnotationQuorumRecovery]
	if step == "" {
		return ""
	}
	return fmt.Sprintf("a quorum recovery is unfinished (%s): if its command has ended, run kubectl koperator recover-quorum %s -n %s again, or give up by removing the annotation %s",
		step, kc.Name, kc.Namespace, v1beta1.AnnotationQuorumRecovery)
}
