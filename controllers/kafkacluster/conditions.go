package kafkacluster

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/authority"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// verdict is what is wrong, as one word and as a sentence. It is empty if nothing is.
type verdict struct{ reason, message string }

// clusterConditions are all conditions of the cluster except Ready, each with a function that finds out what is wrong.
var clusterConditions = []struct {
	kind    string
	trouble func(*scope) verdict
}{
	{v1beta1.ConditionSpecAccepted, (*scope).specTrouble},
	{v1beta1.ConditionQuorumRecommended, (*scope).quorumSizeTrouble},
	{v1beta1.ConditionKafkaReachable, (*scope).kafkaTrouble},
	{v1beta1.ConditionQuorumAvailable, (*scope).quorumTrouble},
	{v1beta1.ConditionNodesReady, (*scope).brokerTrouble},
	{v1beta1.ConditionReplicasInSync, (*scope).syncTrouble},
	{v1beta1.ConditionConfigurationApplied, (*scope).configurationTrouble},
	{v1beta1.ConditionAuthorizationEnforced, (*scope).authorizerTrouble},
	{v1beta1.ConditionListenersReady, (*scope).listenerTrouble},
	{v1beta1.ConditionStorageReady, (*scope).storageTrouble},
	{v1beta1.ConditionCertificatesRenewed, (*scope).certificateTrouble},
}

// neededForReady are the conditions that Ready depends on, in the order in which they explain it. A pending restart does
// not make a cluster less ready.
var neededForReady = []string{
	v1beta1.ConditionSpecAccepted, v1beta1.ConditionNodesReady, v1beta1.ConditionQuorumAvailable, v1beta1.ConditionKafkaReachable,
}

// conditions derives the conditions of the cluster.
func (s *scope) conditions(old []metav1.Condition) []metav1.Condition {
	conditions := slices.Clone(old)
	for _, c := range clusterConditions {
		trouble := c.trouble(s)
		if trouble.reason == "" {
			s.setCondition(&conditions, c.kind, metav1.ConditionTrue, "AsWanted", "")
		} else {
			s.setCondition(&conditions, c.kind, metav1.ConditionFalse, trouble.reason, trouble.message)
		}
	}
	s.setInternalTopics(&conditions)
	if len(s.problems) == 0 && len(s.warnings) > 0 {
		s.setCondition(&conditions, v1beta1.ConditionSpecAccepted, metav1.ConditionTrue, "AcceptedWithWarnings", strings.Join(s.warnings, "; "))
	}
	if trouble := s.whyNotReady(conditions); trouble.reason != "" {
		s.setCondition(&conditions, v1beta1.ConditionReady, metav1.ConditionFalse, trouble.reason, trouble.message)
	} else {
		s.setCondition(&conditions, v1beta1.ConditionReady, metav1.ConditionTrue, "AllNodesRunning", fmt.Sprintf("%d nodes run", s.count(isWanted)))
	}
	return conditions
}

func (s *scope) setCondition(conditions *[]metav1.Condition, kind string, value metav1.ConditionStatus, reason, message string) {
	meta.SetStatusCondition(conditions, metav1.Condition{
		Type: kind, Status: value, Reason: reason, Message: shorten(message),
		ObservedGeneration: s.cluster.Generation,
		// The API keeps whole seconds: anything finer would differ from what comes back.
		LastTransitionTime: metav1.NewTime(s.now.Truncate(time.Second)),
	})
	c := meta.FindStatusCondition(*conditions, kind)
	c.LastTransitionTime = reconcile.NotInTheFuture(c.LastTransitionTime, s.now)
}

// whyNotReady is empty if all nodes of the spec run, all controllers vote, Kafka answers, and clients reach the brokers, also from
// outside the Kubernetes cluster.
func (s *scope) whyNotReady(conditions []metav1.Condition) verdict {
	for _, kind := range neededForReady {
		if c := meta.FindStatusCondition(conditions, kind); c != nil && c.Status != metav1.ConditionTrue {
			return verdict{c.Reason, c.Message}
		}
	}
	if m := s.missingVoter(); m != nil {
		return verdict{"VoterMissing", m.title() + " runs, but does not vote in the metadata quorum: leave the other controllers and their volumes alone" + s.pauseNote()}
	}
	if external := s.externalAccess(); external != nil && external.Status != metav1.ConditionTrue {
		return verdict{external.Reason, external.Message}
	}
	return s.unopenedTrouble()
}

// pauseNote ends a message about something that would pass by itself, if the cluster were not paused.
func (s *scope) pauseNote() string {
	if !s.cluster.Spec.Paused {
		return ""
	}
	return ". This lasts while spec.paused is true"
}

func (s *scope) specTrouble() verdict {
	if len(s.problems) == 0 {
		return verdict{}
	}
	return verdict{nodestate.ReasonSpec, strings.Join(s.problems, "; ")}
}

func (s *scope) quorumSizeTrouble() verdict {
	controllers := s.count(func(m *member) bool { return m.controller && isWanted(m) })
	if controllers%2 == 1 {
		return verdict{}
	}
	return verdict{"EvenNumberOfControllers", fmt.Sprintf("%d controllers tolerate no more failures than %d: use an odd number", controllers, controllers-1)}
}

func (s *scope) kafkaTrouble() verdict {
	if s.kafkaCluster != nil {
		return verdict{}
	}
	return verdict{"KafkaUnreachable", s.kafkaMessage()}
}

func (s *scope) quorumTrouble() verdict {
	if s.quorum != nil && s.quorum.Leader >= 0 {
		return verdict{}
	}
	return verdict{"NoQuorum", s.quorumMessage()}
}

// brokerTrouble lists the nodes of the spec that do not run, with the reasons.
func (s *scope) brokerTrouble() verdict {
	var notReady []string
	for _, m := range s.members {
		if isWanted(m) && m.phase != v1beta1.NodeRunning {
			notReady = append(notReady, fmt.Sprintf("%d (%s)", m.id, m.trouble().reason))
		}
	}
	if len(notReady) == 0 {
		return verdict{}
	}
	return verdict{"NodesNotReady", "not ready: " + strings.Join(notReady, ", ")}
}

// syncTrouble names no partition that recovers by itself, or the status would change with each one that catches up.
func (s *scope) syncTrouble() verdict {
	if s.kafkaCluster == nil {
		return s.kafkaTrouble()
	}
	if at := slices.IndexFunc(s.kafkaCluster.Partitions, kafka.Partition.AwaitsFormerReplica); at >= 0 {
		p := &s.kafkaCluster.Partitions[at]
		return verdict{"NoLeader", fmt.Sprintf("%s-%d has no leader, because Kafka waits for a replica that has been moved away: %s", p.Topic, p.Partition, p.HowToLead())}
	}
	var behind []int32
	for _, m := range s.members {
		if m.broker && isWanted(m) && !m.state.Serves() || s.lags[m.id] != "" || s.failedDisks[m.id] != nil {
			behind = append(behind, m.id)
		}
	}
	if len(behind) == 0 {
		return verdict{}
	}
	return verdict{"OutOfSync", "these brokers are down, or lack some records: " + nodestate.IDs(behind)}
}

func (s *scope) configurationTrouble() verdict {
	pending := append(s.pendingRestarts(), s.problems...)
	if len(pending) > 0 {
		return verdict{"RestartsPending", strings.Join(pending, "; ")}
	}
	if len(s.unconfigured) > 0 {
		return verdict{"ChangesPending", "some properties have yet to be changed, without a restart: " + strings.Join(s.unconfigured, ", ") + s.pauseNote()}
	}
	return s.unopenedTrouble()
}

// unopenedTrouble names the listeners that running brokers have not opened yet, because they have no external addresses.
func (s *scope) unopenedTrouble() verdict {
	for _, m := range s.members {
		if len(m.unaddressed) > 0 {
			return verdict{nodestate.ReasonExternalAddress, fmt.Sprintf("%s runs without the listener %s, because it has no external address there yet; %s", m.title(), strings.Join(m.unaddressed, ", "), whatToLookAt)}
		}
	}
	return verdict{}
}

func (s *scope) storageTrouble() verdict {
	var trouble []string
	for _, m := range s.members {
		if lost := m.whyDiskIsLost(); lost != "" {
			return verdict{codeClaimTerminating, m.title() + ": " + lost}
		}
		for _, name := range m.volumes() {
			if phase := volumePhase(m, name); phase != v1beta1.VolumeInUse {
				trouble = append(trouble, fmt.Sprintf("%s of %d is %s", name, m.id, phase))
			}
		}
	}
	if len(trouble) == 0 {
		return verdict{}
	}
	return verdict{"VolumesNotReady", strings.Join(trouble, "; ")}
}

// certificateTrouble is about the CA, then about the nodes that do not use what is in their Secrets.
func (s *scope) certificateTrouble() verdict {
	if why := s.shared.whyUnusable(); why != "" {
		return verdict{"UnusableAuthority", why}
	}
	if outdated := s.whoIsOutdated(); len(outdated) > 0 {
		return verdict{"OldCertificates", "these nodes do not show their latest certificate to clients: " + strings.Join(outdated, ", ")}
	}
	if s.rotation != nil && s.rotation.Reason != "" && s.rotation.Step == authority.Wait {
		return verdict{"RotationPending", "the CA is about to be replaced: " + s.rotation.Reason}
	}
	return verdict{}
}

// pendingRestarts lists the nodes that need a restart, with the reasons.
func (s *scope) pendingRestarts() []string {
	var pending []string
	for _, m := range s.members {
		if m.restartReason != "" {
			pending = append(pending, fmt.Sprintf("%d (%s)", m.id, m.restartReason))
		}
	}
	return pending
}
