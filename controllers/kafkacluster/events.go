package kafkacluster

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/cluster"
)

// event tells people about a decision. The API server refuses an Event that is too long.
func (s *scope) event(kind, reason, action, format string, args ...any) {
	s.eventWith(nil, kind, reason, action, format, args...)
}

// eventWith names a related object. Of Events that differ only in their texts, Kubernetes keeps the first one and counts the others.
func (s *scope) eventWith(related runtime.Object, kind, reason, action, format string, args ...any) {
	s.Recorder.Eventf(s.cluster, related, kind, reason, action, "%s", shorten(fmt.Sprintf(format, args...)))
}

// podOf refers to the Pod of a node, whether it exists or not.
func (s *scope) podOf(id int32) runtime.Object {
	return &corev1.ObjectReference{APIVersion: "v1", Kind: "Pod", Namespace: s.cluster.Namespace, Name: cluster.PodName(s.cluster.Name, id)}
}

// announce emits an Event for each condition that has changed, so that nothing is repeated in every pass.
func (s *scope) announce(before, after *v1beta1.KafkaClusterStatus) {
	if before.ObservedGeneration == 0 {
		return // that a new cluster does not run yet is no news
	}
	s.announceBrake(before.DiskBrake, after.DiskBrake)
	for _, condition := range after.Conditions {
		if condition.Type != v1beta1.ConditionReplicasInSync { // it changes with every restart
			s.announceChange(nil, "", meta.FindStatusCondition(before.Conditions, condition.Type), condition)
		}
	}
	for i := range after.Nodes {
		node, title := &after.Nodes[i], s.titleOf(after.Nodes[i].ID)+": "
		old := meta.FindStatusCondition(oldNode(before, node.ID).Conditions, v1beta1.ConditionNodeHealthy)
		switch now := meta.FindStatusCondition(node.Conditions, v1beta1.ConditionNodeHealthy); {
		case now != nil:
			s.announceChange(s.podOf(node.ID), title, old, *now)
		case old != nil:
			s.announceChange(s.podOf(node.ID), title, old, metav1.Condition{Type: v1beta1.ConditionNodeHealthy, Status: metav1.ConditionTrue, Reason: nodestate.ReasonRunning})
		}
	}
}

var quietReasons = []string{nodestate.ReasonStarting, nodestate.ReasonStopping, nodestate.ReasonExternalAddress, nodestate.ReasonPaused, nodestate.ReasonStopped, reasonAddingReplicas}

// announceChange reports trouble that begins, changes or ends. A node that is merely starting, or waiting for its address,
// is no trouble.
func (s *scope) announceChange(related runtime.Object, subject string, before *metav1.Condition, after metav1.Condition) {
	if before != nil && before.Status == after.Status && before.Reason == after.Reason {
		return
	}
	switch {
	case after.Status == metav1.ConditionFalse && !slices.Contains(quietReasons, after.Reason):
		s.eventWith(related, corev1.EventTypeWarning, after.Reason, after.Type, "%s%s is false: %s", subject, after.Type, after.Message)
	case after.Status == metav1.ConditionTrue && before != nil && before.Status == metav1.ConditionFalse:
		s.eventWith(related, corev1.EventTypeNormal, after.Type, after.Type, "%s%s is true again", subject, after.Type)
	}
}

func (s *scope) titleOf(id int32) string {
	if m := s.member(id); m != nil {
		return m.title()
	}
	return ""
}
