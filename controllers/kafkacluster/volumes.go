package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/storage"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// removeVolumes takes the next step for each volume that the spec no longer has. To leave out a log directory that holds
// replicas loses those that have no other copy, without a word from Kafka: a volume stays in Kafka's configuration, and
// mounted, until Kafka is found to have nothing on it.
//
// What a Pod is made with is decided by the claims alone: the claim of a volume that was proven empty is marked when the
// Pod that had it is stopped, and not before, so that a Pod that is lost in between comes back with all that it may need.
func (s *scope) removeVolumes(ctx context.Context) error {
	dirs := s.logDirsOf(ctx, actionRemoveVolume, func(m *member) bool { return !m.leaving() && len(m.removedVolumes()) > 0 })
	var failures []error
	for _, m := range s.members {
		if err := s.cancelReleases(ctx, m); err != nil {
			failures = append(failures, err)
		}
		if m.leaving() || m.foreign != "" {
			continue
		}
		failures = append(failures, s.dropOldMarks(ctx, m))
		if paused := s.whyPaused(m); paused != "" {
			for _, name := range m.removedVolumes() {
				s.wait(m, actionRemoveVolume, codePaused, "volume %s stays while %s", name, paused)
			}
			continue
		}
		for _, name := range m.removedVolumes() {
			if err := s.removeVolume(ctx, m, name, dirs[m.id]); err != nil {
				failures = append(failures, fmt.Errorf("volume %s of %s: %w", name, m.title(), err))
			}
		}
		if len(m.emptied) > 0 && m.wanted != nil {
			failures = append(failures, s.findBlueprint(m))
			s.findReason(m)
		}
	}
	return errors.Join(failures...)
}

// dropOldMarks removes the marks of volumes that were released and that another Pod has had since. Without that Pod, they would be
// believed again.
func (s *scope) dropOldMarks(ctx context.Context, m *member) error {
	for _, name := range m.claimed() {
		if claim := m.claims[name]; claim.Annotations[v1beta1.AnnotationReleased] != "" && !m.isReleased(name) {
			if err := s.markReleased(ctx, claim, ""); err != nil {
				return err
			}
		}
	}
	return nil
}

// takeBackVolumes removes the marks of released volumes before a node comes back with them: it may write to them at once. If that Pod
// is refused the marks stay, for one without these volumes may be admitted.
func (s *scope) takeBackVolumes(ctx context.Context, m *member, pod *corev1ac.PodApplyConfiguration) error {
	released := slices.DeleteFunc(slices.Clone(m.lastVolumes()), func(name string) bool { return !m.isReleased(name) })
	if len(released) == 0 {
		return nil
	}
	if err := client.IgnoreAlreadyExists(s.tryPod(ctx, m, pod)); err != nil {
		return s.podNotCreated(m, err)
	}
	for _, name := range released {
		if err := s.markReleased(ctx, m.claims[name], ""); err != nil {
			return err
		}
	}
	return nil
}

func (s *scope) removeVolume(ctx context.Context, m *member, name string, dirs []kafka.LogDir) error {
	claim := m.claims[name]
	facts := s.volumeFacts(m, name, dirs)
	step := storage.Next(facts)
	if step.Message != "" {
		s.wait(m, actionRemoveVolume, step.Code, "%s%s", step.Message, s.engineHint(step.Code == storage.CodeReplicas && facts.Replicas > 0))
	}
	switch step.Action {
	case storage.LeaveOut:
		m.emptied = append(m.emptied, name)
	case storage.DeleteClaim:
		m.emptied = append(m.emptied, name)
		if claim.DeletionTimestamp.IsZero() {
			return s.deleteClaim(ctx, m, name)
		}
	case storage.Keep, storage.Wait:
	}
	return nil
}

// volumeFacts are the facts about a volume. dirs is nil if the broker has not answered.
func (s *scope) volumeFacts(m *member, name string, dirs []kafka.LogDir) storage.Facts {
	facts := storage.Facts{
		Broker:       m.id,
		Volume:       name,
		Metadata:     name == m.metadataVolume(),
		NeverMade:    m.wasNeverMade(name),
		Mounted:      isMounted(m.pod, m.claims[name].Name),
		Released:     m.isReleased(name),
		KafkaKnown:   s.kafkaCluster != nil,
		LogDirsKnown: dirs != nil,
		CanCordon:    m.canCordon(),
	}
	// Between two Pods, a claim that the last one had would be missed as one with data.
	facts.Mounted = facts.Mounted || facts.NeverMade && m.lastClaim(name) != ""
	if !facts.KafkaKnown || !facts.LogDirsKnown {
		return facts
	}
	for _, dir := range dirs {
		if dir.Path != cluster.LogDir(name) {
			continue
		}
		facts.LogDir, facts.Replicas, facts.Cordoned = true, dir.Replicas, dir.Cordoned
		if dir.Err != nil {
			facts.Failed = dir.Err.Error()
		}
	}
	facts.Missing = s.missingReplicas(m.id, cluster.LogDir(name), dirs)
	return facts
}

// missingReplicas counts the replicas of a broker that are in none of its log directories, except one.
func (s *scope) missingReplicas(id int32, except string, dirs []kafka.LogDir) int {
	found := map[kafka.TopicPartition]bool{}
	for _, dir := range dirs {
		if dir.Path == except || dir.Err != nil {
			continue
		}
		for _, partition := range dir.Partitions {
			found[partition] = true
		}
	}
	missing := 0
	for i := range s.kafkaCluster.Partitions {
		p := &s.kafkaCluster.Partitions[i]
		if slices.Contains(p.Replicas, id) && !found[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}] {
			missing++
		}
	}
	return missing
}

// stillEmpty asks once more, just before a broker is stopped, whether the volumes that it will lose are empty.
func (s *scope) stillEmpty(ctx context.Context, m *member) (bool, error) {
	if len(m.emptied) == 0 {
		return true, nil
	}
	dirs, err := s.admin.LogDirs(ctx, []int32{m.id})
	if err != nil {
		return false, fmt.Errorf("looking at the volumes of %s once more: %w", m.title(), err)
	}
	m.logDirs = dirs[m.id]
	return s.isEmpty(m), nil
}

// isEmpty compares that answer with the partitions of the last look. One that Kafka has made since is in none of the log directories.
func (s *scope) isEmpty(m *member) bool {
	for _, name := range m.emptied {
		if step := storage.Next(s.volumeFacts(m, name, m.logDirs)); step.Action == storage.Keep {
			s.wait(m, actionRestart, step.Code, "%s", step.Message)
			return false
		}
	}
	return true
}

// releaseVolumes marks the claims of volumes that were empty when their Pod was stopped.
func (s *scope) releaseVolumes(ctx context.Context, m *member) error {
	for _, name := range m.emptied {
		if m.pod == nil || !isMounted(m.pod, m.claims[name].Name) {
			continue
		}
		if err := s.markReleased(ctx, m.claims[name], string(m.pod.UID)); err != nil {
			return err
		}
	}
	return nil
}

// claimsLag looks past the cache whether a volume of the node's next Pod was released a moment ago.
func (s *scope) claimsLag(ctx context.Context, m *member) (bool, error) {
	for _, name := range m.extraVolumes() {
		if m.isLeftOut(name) {
			continue
		}
		claim := &corev1.PersistentVolumeClaim{}
		err := s.Reader.Get(ctx, client.ObjectKeyFromObject(m.claims[name]), claim)
		if err != nil && !apierrors.IsNotFound(err) {
			return false, fmt.Errorf("reading claim: %w", err)
		}
		if err != nil || claim.Annotations[v1beta1.AnnotationReleased] != m.claims[name].Annotations[v1beta1.AnnotationReleased] {
			return true, nil
		}
	}
	return false, nil
}

// nextVolumes are how the volumes of the node's next Pod differ from the spec.
func (m *member) nextVolumes() desired.Volumes {
	volumes := desired.Volumes{Metadata: m.metadataVolume()}
	for _, name := range m.extraVolumes() {
		if !m.isLeftOut(name) {
			volumes.Extra = append(volumes.Extra, name)
		}
	}
	for _, name := range m.removedVolumes() {
		if m.inSpec(name) {
			volumes.Missing = append(volumes.Missing, name)
		}
	}
	return volumes
}

// mountedVolumes are the volumes of the node's next Pod.
func (m *member) mountedVolumes() []string {
	return m.nextVolumes().Names(m.node)
}

// removedVolumes are the volumes that are no longer in the spec, and those that came back into the spec after they were
// released: they are deleted too, and replaced by blank ones.
func (m *member) removedVolumes() []string {
	if m.leaving() {
		return nil
	}
	removed := m.extraVolumes()
	for _, volume := range m.node.Volumes {
		if m.isReleased(volume.Name) {
			removed = append(removed, volume.Name)
		}
	}
	return removed
}

// isLeftOut tells whether the node's next Pod is created without a volume that is no longer in the spec.
func (m *member) isLeftOut(name string) bool {
	claim := m.claims[name]
	wasUnused := m.lastPod() != nil && m.lastClaim(name) == ""
	return m.isReleased(name) || slices.Contains(m.emptied, name) || m.wasNeverMade(name) || !claim.DeletionTimestamp.IsZero() && wasUnused
}

// wasNeverMade tells whether a volume has left the spec before Kubernetes had one for its claim: its StorageClass may not exist.
func (m *member) wasNeverMade(name string) bool {
	claim := m.claims[name]
	isUnbound := claim != nil && claim.Spec.VolumeName == "" && claim.Status.Phase != corev1.ClaimBound
	return isUnbound && !m.inSpec(name) && !isRestored(claim) && !isFormatted(claim)
}

// isRestored tells whether a claim has data before any Pod has had it. Ours name neither a snapshot nor a volume.
func isRestored(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Spec.DataSource != nil || claim.Spec.DataSourceRef != nil || claim.Spec.Selector != nil
}

// hasRestoredVolume tells whether a node has a volume from a backup that its last Pod did not have. Kafka would make its replicas again, blank.
func (m *member) hasRestoredVolume() bool {
	return slices.ContainsFunc(m.claimed(), func(name string) bool {
		return isRestored(m.claims[name]) && m.lastClaim(name) == "" && !m.isLeftOut(name)
	})
}

// isReleased tells whether a volume was empty when its Pod was stopped, and no other Pod has had it since.
func (m *member) isReleased(name string) bool {
	claim := m.claims[name]
	if claim == nil || releasedBy(claim) == "" {
		return false
	}
	return !isMounted(m.pod, claim.Name) || string(m.pod.UID) == releasedBy(claim)
}

// markReleased notes which Pod has left a claim empty. Without one, it removes the mark.
//
// The mark of a former leader could arrive after another Pod has written to the volume. So it is announced first, and written only on
// that version of the claim.
func (s *scope) markReleased(ctx context.Context, claim *corev1.PersistentVolumeClaim, pod string) error {
	if pod == "" {
		return s.annotate(ctx, claim, v1beta1.AnnotationReleased, "")
	}
	announced, err := s.patched(ctx, claim, annotationChange(v1beta1.AnnotationReleasing, "true"))
	if err != nil {
		return err
	}
	return s.patch(ctx, claim, map[string]any{"metadata": map[string]any{
		"resourceVersion": announced.GetResourceVersion(),
		"annotations":     map[string]any{v1beta1.AnnotationReleasing: nil, v1beta1.AnnotationReleased: pod + "/" + string(claim.UID)},
	}})
}

// cancelReleases makes the API server refuse the marks that an earlier pass has announced, and that have not arrived.
func (s *scope) cancelReleases(ctx context.Context, m *member) error {
	for _, name := range m.claimed() {
		if claim := m.claims[name]; claim.Annotations[v1beta1.AnnotationReleasing] != "" {
			if err := s.annotate(ctx, claim, v1beta1.AnnotationReleasing, ""); client.IgnoreNotFound(err) != nil {
				return err
			}
		}
	}
	return nil
}

// releasedBy is the Pod that has left a claim empty, if any. The mark counts only on the claim that it was written on: a restored one can
// have the annotations of one day and the data of another.
func releasedBy(claim *corev1.PersistentVolumeClaim) string {
	pod, uid, _ := strings.Cut(claim.Annotations[v1beta1.AnnotationReleased], "/")
	if uid != string(claim.UID) {
		return ""
	}
	return pod
}

// metadataVolume is the volume with the node's metadata log, which never moves, whatever the spec says later.
func (m *member) metadataVolume() string {
	for _, name := range m.claimed() {
		if m.claims[name].Annotations[v1beta1.AnnotationMetadataLog] != "" && !m.wasNeverMade(name) {
			return name
		}
	}
	if m.config != nil {
		if name := desired.MetadataVolume(m.config.Data); m.claims[name] != nil && !m.wasNeverMade(name) {
			return name
		}
	}
	return m.node.MetadataVolume
}

// hasMetadataLog tells whether the claim of a volume is marked so. A node that leaves and has lost that claim would start with the log on
// another volume. Until its ConfigMap says so, the claim can be restored, or the node be back in the spec.
func (m *member) hasMetadataLog(name string) bool {
	isMarked := m.claims[name] != nil && m.claims[name].Annotations[v1beta1.AnnotationMetadataLog] != ""
	return name == m.metadataVolume() && (!m.leaving() || isMarked || m.config != nil && desired.MetadataVolume(m.config.Data) == name)
}

// isMounted tells whether a Pod has a claim.
func isMounted(pod *corev1.Pod, claim string) bool {
	return pod != nil && slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == claim
	})
}
