package kafkacluster

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"slices"
	"sort"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	kafkaac "koperator.dev/koperator/apis/kafka/v1beta1/applyconfiguration/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/semantic"
)

// writeStatus reports this pass. It writes once, at the end of the pass, and only if something has changed.
//
// The status of a large cluster costs the API server more than any other object, and changes all the time while the cluster starts. So
// a later pass reports what comes soon after the last report.
func (s *scope) writeStatus(ctx context.Context) error {
	before := ownStatus(&s.cluster.Status)
	after := s.status()
	s.setMetrics(after)
	if semantic.Equal(before, after) {
		return nil
	}
	s.memory.pace.Changed(s.now)
	if left := s.memory.reports.Left(s.Clock.Now()); left > 0 {
		s.Again(left)
		return nil
	}
	wanted := &kafkaac.KafkaClusterStatusApplyConfiguration{}
	if err := convert(after, wanted); err != nil {
		return err
	}
	begin := s.Clock.Now()
	if err := s.shared.apply.Status(ctx, kafkaac.KafkaCluster(s.cluster.Name, s.cluster.Namespace).WithStatus(wanted)); err != nil {
		return err
	}
	s.memory.reports.After(s.Clock.Since(begin), s.Clock.Now(), whileWorking)
	s.announce(before, after)
	return nil
}

// convert turns an API type into its apply configuration, which has the same JSON.
func convert(from, to any) error {
	body, err := json.Marshal(from)
	if err != nil {
		return fmt.Errorf("marshalling: %w", err)
	}
	if err := json.Unmarshal(body, to); err != nil {
		return fmt.Errorf("unmarshalling: %w", err)
	}
	return nil
}

// status computes the whole status from what this pass saw, and assess made of it.
func (s *scope) status() *v1beta1.KafkaClusterStatus {
	old := &s.cluster.Status
	status := &v1beta1.KafkaClusterStatus{
		ObservedGeneration:  s.cluster.Generation,
		ObservedAdjustments: cluster.Adjustments(s.cluster),
		ClusterID:           s.clusterID,
		Quorum:              quorumStatus(s.quorum),
		Nodes:               make([]v1beta1.NodeStatus, 0, len(s.members)),
	}
	for _, m := range s.members {
		status.Nodes = append(status.Nodes, s.nodeStatus(m))
	}
	status.Conditions = s.conditions(ownConditions(old.Conditions))
	status.BlockedBy = s.blockedBy(old.BlockedBy)
	status.Disruption = s.disruption()
	status.DiskBrake = s.brakeStatus()
	status.Summary = s.summary(status)
	return status
}

// quorumStatus is nil while the quorum elects a leader and says nothing more: if an empty object is applied over one that has fields,
// the API server makes null of it, and refuses that.
func quorumStatus(q *kafka.Quorum) *v1beta1.QuorumStatus {
	if q == nil || q.Leader < 0 && len(q.Voters) == 0 {
		return nil
	}
	status := &v1beta1.QuorumStatus{}
	if q.Leader >= 0 {
		status.Leader = &q.Leader
	}
	for _, voter := range q.Voters {
		status.Voters = append(status.Voters, voter.ID)
	}
	sort.Slice(status.Voters, func(i, j int) bool { return status.Voters[i] < status.Voters[j] })
	return status
}

func oldNode(status *v1beta1.KafkaClusterStatus, id int32) v1beta1.NodeStatus {
	if node := cluster.StatusOf(status, id); node != nil {
		return *node
	}
	return v1beta1.NodeStatus{}
}

func (s *scope) nodeStatus(m *member) v1beta1.NodeStatus {
	status := v1beta1.NodeStatus{ID: m.id, Phase: m.phase, RestartReason: shorten(m.restartReason)}
	if m.pod != nil {
		status.NodeName = m.pod.Spec.NodeName
		status.Rack = m.notes.rack
		status.Version = m.notes.version
	}
	if claim := m.claims[m.metadataVolume()]; claim != nil {
		status.UID = shortUID(claim)
	}
	for _, name := range m.volumes() {
		status.Volumes = append(status.Volumes, volumeStatus(m, name))
	}
	if trouble := cmp.Or(m.trouble(), s.diskTrouble(m)); trouble.reason != "" {
		status.Conditions = slices.Clone(oldNode(&s.cluster.Status, m.id).Conditions)
		s.setCondition(&status.Conditions, v1beta1.ConditionNodeHealthy, metav1.ConditionFalse, trouble.reason, trouble.message)
	}
	return status
}

func volumeStatus(m *member, name string) v1beta1.VolumeStatus {
	status := v1beta1.VolumeStatus{Name: name, Phase: volumePhase(m, name)}
	if claim := m.claims[name]; claim != nil {
		status.UID = shortUID(claim)
		capacity, bound := claim.Status.Capacity[corev1.ResourceStorage]
		if bound && (m.node.Volume(name) == nil || capacity.Cmp(m.node.Volume(name).Size) != 0) {
			status.Capacity = capacity.String()
		}
	}
	return status
}

func volumePhase(m *member, name string) v1beta1.VolumePhase {
	claim := m.claims[name]
	switch {
	case m.inSpec(name) && m.lastPod() != nil && !slices.Contains(m.lastVolumes(), name) && !m.isReleased(name):
		return v1beta1.VolumeUnmounted
	case claim == nil:
		return v1beta1.VolumePending
	case m.isLeftOut(name) && slices.Contains(m.removedVolumes(), name), m.leaving() && !m.wantsPod():
		return v1beta1.VolumeRemoving
	case !m.inSpec(name) && name != m.metadataVolume(): // which stays, so that moving data off it would be in vain
		return v1beta1.VolumeDraining
	case claim.Status.Phase != corev1.ClaimBound:
		return v1beta1.VolumePending
	case isGrowing(claim):
		return v1beta1.VolumeResizing
	}
	return v1beta1.VolumeInUse
}

// shortUID distinguishes a volume from the next one with the same name, and a node from the next one with the same id: a
// node lives as long as its metadata volume.
func shortUID(claim *corev1.PersistentVolumeClaim) string {
	h := fnv.New32a()
	_, _ = h.Write([]byte(claim.UID))
	return hex.EncodeToString(h.Sum(nil))
}

func isGrowing(claim *corev1.PersistentVolumeClaim) bool {
	want, have := claim.Spec.Resources.Requests[corev1.ResourceStorage], claim.Status.Capacity[corev1.ResourceStorage]
	return want.Cmp(have) > 0
}

// headline is the first thing to know of a cluster: what is blocked, why it is not ready, or why it is slow.
func (s *scope) headline(status *v1beta1.KafkaClusterStatus) string {
	ready := meta.FindStatusCondition(status.Conditions, v1beta1.ConditionReady)
	isReady := ready == nil || ready.Status == metav1.ConditionTrue
	if len(status.BlockedBy) > 0 && (isReady || !isIntended(status.BlockedBy[0])) {
		return s.summaryOf(status.BlockedBy[0])
	}
	if !isReady {
		return ready.Message
	}
	if status.DiskBrake != nil {
		return status.DiskBrake.Message
	}
	return ""
}

func (s *scope) summary(status *v1beta1.KafkaClusterStatus) *v1beta1.ClusterSummary {
	return &v1beta1.ClusterSummary{
		Brokers:     s.countReady(isBroker),
		Controllers: s.countReady(isController),
		Rollout:     shorten(strings.Join(s.pendingRestarts(), ", ")),
		Message:     s.withCruiseControl(s.headline(status)),
	}
}

func (s *scope) countReady(counts func(*member) bool) string {
	ready, wanted := 0, 0
	for _, m := range s.members {
		if !counts(m) || m.leaving() {
			continue
		}
		wanted++
		if m.phase == v1beta1.NodeRunning {
			ready++
		}
	}
	return fmt.Sprintf("%d/%d", ready, wanted)
}

func shorten(text string) string { return reconcile.Shorten(text, reconcile.MaxMessage) }
