package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/rollout"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/reconcile"
)

// repairPods gives every node that should run a Pod. It waits for nothing: no other node, no gate, and not for Kafka.
func (s *scope) repairPods(ctx context.Context) error {
	if s.cluster.Spec.Stopped {
		if !slices.ContainsFunc(s.members, func(m *member) bool { return m.pod != nil }) {
			s.shared.forgetMetadataVersion()
		}
		// Once its Pod is gone, only the ConfigMap says what a node has run with.
		return errors.Join(s.each(func(m *member) error { return s.restoreConfig(ctx, m) }), s.stopCluster(ctx))
	}
	s.logging = s.memory.logging.Of(s.revision, func() string { return desired.Logging(s.cluster) })
	if slices.ContainsFunc(s.members, func(m *member) bool { return m.state.Kind == nodestate.Broken }) {
		s.broken = s.rolloutNodes()
	}
	return s.each(func(m *member) error { return errors.Join(s.restoreConfig(ctx, m), s.repairPod(ctx, m)) })
}

func (s *scope) repairPod(ctx context.Context, m *member) error {
	switch {
	case m.pod == nil && s.whyIdle(m).Reason != "":
		return nil
	case m.pod == nil && m.wanted == nil && s.startsFirst(m):
		return nil // the ConfigMap does not say how an initial voter is formatted
	case m.pod == nil && (m.wanted == nil || !s.startsFirst(m) && s.staysAsItWas(m)):
		return s.makePodAgain(ctx, m)
	case m.pod == nil && !m.hasClaims():
		return nil
	case m.pod == nil:
		return s.makePod(ctx, m)
	case !m.pod.DeletionTimestamp.IsZero() && m.whyDiskIsLost() != "":
		return nil // Kubernetes ends it a little later, and until then somebody can save the disk
	case !m.pod.DeletionTimestamp.IsZero():
		return errors.Join(s.followRequest(ctx, m), s.endStuckPod(ctx, m))
	}
	if why := s.whyReplace(m); why != "" {
		return s.replacePod(ctx, m, why)
	}
	return errors.Join(s.endFirstStart(ctx, m), s.tellFormatted(ctx, m), s.setLogLevels(ctx, m))
}

// followRequest gives the next Pod what the spec says if somebody has asked for the restart and then deleted the Pod. The gate never stops a
// broker that starts, or a controller without a quorum, and the change may be their cure.
func (s *scope) followRequest(ctx context.Context, m *member) error {
	if noted, _ := m.notedAttempt(); noted != "" || !m.notes.isRequested || !isDeletedByHand(m.pod) || m.difference == "" || !s.mayChange(m) {
		return nil
	}
	if _, err := s.tryNextPod(ctx, m); refusal(err) != "" {
		return nil // as it was, it gets a Pod at least
	}
	// A node that did not work may stay down for the old cause, and the next one needs the cure too.
	// A combined one can be ready without a quorum, but not become so.
	var blamed []string
	lacksQuorum := isCombined(m) && meta.IsStatusConditionFalse(s.cluster.Status.Conditions, v1beta1.ConditionQuorumAvailable)
	if nodestate.Process(m.pod) != "" && !lacksQuorum {
		blamed = m.changes
	}
	return s.markAttempt(ctx, m, m.noteOf(blamed))
}

// isDeletedByHand tells a Pod that a person has deleted from one that Koperator stops, or that Kubernetes evicts, maybe with many others.
func isDeletedByHand(pod *corev1.Pod) bool {
	isEvicted := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue
	})
	return !isEvicted && pod.Annotations[v1beta1.AnnotationStopping] == ""
}

// endFirstStart keeps the first Pod of a controller from being formatted as a voter again. The start script notes that it was, but a
// machine can lose that note together with a local volume.
func (s *scope) endFirstStart(ctx context.Context, m *member) error {
	if !m.controller || !s.established || m.pod.Annotations[v1beta1.AnnotationInitialControllers] == "" || !m.notes.isReady {
		return nil
	}
	return s.annotate(ctx, m.pod, v1beta1.AnnotationInitialControllers, "")
}

// replacePod ends a Pod in which nothing runs. A change whose Pod would be refused stays out of it: there would be no way back.
func (s *scope) replacePod(ctx context.Context, m *member, why string) error {
	takesChange := s.takesChange(m)
	if takesChange && !s.startsFirst(m) {
		if _, err := s.tryNextPod(ctx, m); refusal(err) != "" {
			isOnlyForChange := why == m.difference && !m.notes.isRequested
			getsItAnyway := m.config != nil && s.isChangeDecided(m) && !nodestate.IsOver(m.pod) // by the note of an earlier restart
			if isOnlyForChange || getsItAnyway {
				return fmt.Errorf("it keeps its Pod, because the next one would not be created: %w", err)
			}
			takesChange = false
		}
	}
	if takesChange {
		if fresh, err := s.specIsAsSeen(ctx); err != nil || !fresh {
			return err
		}
		var changes []string
		if _, blamed := m.notedAttempt(); blamed != "" { // the correction can be wrong too, and then no other node may get it
			changes = m.untriedChanges()
		}
		if err := s.markAttempt(ctx, m, m.noteOf(changes)); err != nil {
			return err
		}
	}
	if err := s.deletePod(ctx, m); err != nil {
		return err
	}
	restartsMetric.WithLabelValues(s.cluster.Namespace, s.cluster.Name, "Repair").Inc()
	s.eventWith(s.podOf(m.id), corev1.EventTypeWarning, "PodReplaced", "Repair", "replacing the Pod of %s, which does not run: %s", m.title(), why)
	return nil
}

// staysAsItWas tells whether the next Pod of a node is like its last one. Repair restores, and does not change: another configuration
// may be the one that breaks nodes, or wait for a window. Whoever decides on it leaves a note.
func (s *scope) staysAsItWas(m *member) bool {
	if m.config == nil || s.isChangeDecided(m) || m.hasRestoredVolume() {
		return false
	}
	return !m.isAsWanted(m.config.Annotations[v1beta1.AnnotationIntent]) || s.whyPaused(m) != "" && len(m.liveChanges()) > 0
}

// isChangeDecided tells whether a note gives the next Pod of a node what the spec says. A pause overrules it: the note is written before
// the Pod is stopped, so it does not prove that the restart began before the pause.
func (s *scope) isChangeDecided(m *member) bool {
	if m.config.Annotations[v1beta1.AnnotationAttempt] == "" {
		return false
	}
	if s.whyPaused(m) == "" {
		return true
	}
	_, err := desired.ReadIntent(m.config.Data)
	return err != nil // it cannot come back as it was
}

// isAsWanted tells whether a node with an intent gets the Pod of the spec in any case.
func (m *member) isAsWanted(intent string) bool {
	return intent == m.wanted.intent.Hash() && !m.isUnfit()
}

// whyReplace says why another Pod may run where this one does not; empty if it runs, or if only time helps. The kubelet may not try
// again for five minutes.
func (s *scope) whyReplace(m *member) string {
	switch {
	case !m.state.Stopped:
		return ""
	case m.whyDiskIsLost() != "" || s.whyVolumeLost(m) != "":
		return "" // rebuildNodes knows whether others have the data
	case nodestate.IsOver(m.pod):
		return strings.TrimSpace(fmt.Sprintf("it has ended (%s %s)", m.pod.Status.Reason, m.pod.Status.Message))
	case m.state.Kind != nodestate.Broken:
		return ""
	case m.state.Reason == nodestate.ReasonCrashing && m.hasGrown():
		return "a volume has grown"
	case m.hasFoundBlank() && m.formattedLogDirs(m.notes.volumes) == "":
		return "it may now start on a blank volume"
	case m.wanted == nil && m.config != nil && s.whyPaused(m) == "" && m.awaitsFormerClaim():
		return "it has other claims now"
	case s.takesChange(m):
		return m.difference
	case m.notes.isRequested && s.whyPaused(m) == "":
		return requestedReason
	}
	return ""
}

// awaitsFormerClaim tells whether a Pod waits for a machine with a claim that another one has replaced.
func (m *member) awaitsFormerClaim() bool {
	return m.pod.Spec.NodeName == "" && slices.ContainsFunc(m.claimed(), func(name string) bool {
		return m.lastClaim(name) != "" && m.lastClaim(name) != m.claims[name].Name
	})
}

// takesChange tells whether a node that does not run gets another configuration with its next Pod. On a paused node nothing is changed,
// what another node does not start with would only cost one more, and a node that was evicted or has lost its data has run with what it has.
func (s *scope) takesChange(m *member) bool {
	switch {
	case m.wanted == nil || m.difference == "":
		return false
	case s.startsFirst(m):
		return true // it may not have run yet
	}
	wasEvicted := nodestate.IsOver(m.pod) && nodestate.HasRun(m.pod)
	return !wasEvicted && !m.hasFoundBlank() && !s.onlyAwaitsMachine(m) && s.mayChange(m)
}

// onlyAwaitsMachine tells whether a change that waits for a person or a window would be of no use to a Pod that cannot be scheduled. When
// a stopped cluster starts, all of its Pods may wait for machines at once.
func (s *scope) onlyAwaitsMachine(m *member) bool {
	isHeld := s.whyClosed(m).Code != "" && !m.notes.isRequested
	return m.pod.Spec.NodeName == "" && isHeld && !m.mayFitElsewhere()
}

// mayFitElsewhere tells whether the scheduler may find a machine for the Pod of the spec, where it finds none for the present one.
func (m *member) mayFitElsewhere() bool {
	needsOtherSize := m.whyNotResized() != "" || !m.isResizable() && !hasResources(desired.KafkaOf(m.pod).Resources, m.wanted.resources)
	return needsOtherSize || m.difference == unknownReason || slices.ContainsFunc(m.changes, desired.AffectsScheduling)
}

// mayChange tells whether a node that cannot run as it was may be tried with what the spec says.
func (s *scope) mayChange(m *member) bool {
	node := s.rolloutNode(m)
	return m.hasClaims() && s.whyPaused(m) == "" && s.whyUnreadable() == "" && rollout.FirstFailed(s.broken, &node) == nil
}

// restoreConfig makes the ConfigMap of a node again that somebody has deleted, or that a former leader has overwritten. Kafka runs on
// until its machine reboots, and the next Pod would get changes that nobody has approved. Who deletes that of a node without its volume
// wants it to start blank.
func (s *scope) restoreConfig(ctx context.Context, m *member) error {
	if m.pod == nil || s.isLeft(m.pod) || m.lacksVolume() {
		return nil
	}
	if m.config != nil {
		if m.config.Annotations[v1beta1.AnnotationIntent] == m.notes.intent {
			return nil
		}
		if stays, err := s.podStays(ctx, m); err != nil || !stays {
			return err // it is that of the next Pod
		}
	}
	lost, err := desired.LostConfigMap(s.cluster, m.node, m.pod)
	if err != nil {
		return fmt.Errorf("restoring ConfigMap %s: %w", desired.ConfigMapName(s.cluster.Name, m.id), err)
	}
	_, err = s.shared.apply.Replace(ctx, lost, m.config)
	return err
}

// podStays looks past the cache, which can still show a Pod that has been stopped.
func (s *scope) podStays(ctx context.Context, m *member) (bool, error) {
	pod := &corev1.Pod{}
	err := s.Reader.Get(ctx, client.ObjectKeyFromObject(m.pod), pod)
	return err == nil && pod.UID == m.pod.UID && pod.DeletionTimestamp.IsZero(), client.IgnoreNotFound(err)
}

// lacksVolume tells whether a Pod waits for a claim that is gone.
func (m *member) lacksVolume() bool {
	return !nodestate.HasProcess(m.pod) && m.lacksAny(m.notes.volumes)
}

// setLogLevels changes how much a node logs while it runs: Kafka reads that file again.
func (s *scope) setLogLevels(ctx context.Context, m *member) error {
	if m.config == nil || s.logging == m.config.Data[desired.LoggingKey] || s.whyPaused(m) != "" {
		return nil
	}
	return s.patch(ctx, m.config, map[string]any{"data": map[string]any{desired.LoggingKey: s.logging}})
}

// makePod creates the Pod of a node from the spec. It writes the node's ConfigMap just before: a ConfigMap says what its
// node runs with, not what it will run with.
func (s *scope) makePod(ctx context.Context, m *member) error {
	if lags, err := s.claimsLag(ctx, m); err != nil || lags {
		return err
	}
	if err := s.renewAttempt(ctx, m); err != nil {
		return err
	}
	if err := s.tryChange(ctx, m); err != nil {
		return err
	}
	config, err := s.writeConfig(ctx, m)
	if err != nil {
		return err
	}
	return s.createPod(ctx, m, m.wanted.pod, config.Data)
}

// tryChange keeps a Pod that would be refused out of the ConfigMap, which is all that says how the node can come back as it was.
func (s *scope) tryChange(ctx context.Context, m *member) error {
	if m.config == nil || m.isAsWanted(m.config.Annotations[v1beta1.AnnotationIntent]) {
		return nil
	}
	err := s.tryPod(ctx, m, m.wanted.pod)
	if refusal(err) == "" {
		return nil
	}
	return s.podNotCreated(m, err)
}

// podNotCreated keeps a refusal for the status, and returns the failure.
func (s *scope) podNotCreated(m *member, err error) error {
	s.shared.refuse(m.id, refusal(err))
	return fmt.Errorf("creating pod: %w", err)
}

// renewAttempt is for a spec that has changed again since the last note. If the next Pod does not run, that is what nobody else gets.
func (s *scope) renewAttempt(ctx context.Context, m *member) error {
	configuration, changes := m.notedAttempt()
	if configuration == "" || configuration == m.next() {
		return nil
	}
	return s.markAttempt(ctx, m, m.next()+attemptOf+changes)
}

// writeConfig writes the ConfigMap of a node from the spec.
func (s *scope) writeConfig(ctx context.Context, m *member) (*corev1ac.ConfigMapApplyConfiguration, error) {
	config := desired.ConfigMap(s.cluster, m.node, m.withoutRefused(m.wanted.properties), m.wanted.intent)
	_, err := s.shared.apply.Apply(ctx, config, m.config) // not Replace: repair does not wait for the cache
	return config, err
}

// makePodAgain creates the Pod of a node from its ConfigMap, because the group of the node is gone, its spec cannot be used, or a
// change is not due yet. Only the controllers and the claims are those of today.
func (s *scope) makePodAgain(ctx context.Context, m *member) error {
	if m.config == nil {
		return nil
	}
	if lags, err := s.claimsLag(ctx, m); err != nil || lags {
		return err
	}
	pod, err := m.podAsItWas()
	if err != nil {
		return fmt.Errorf("reading ConfigMap %s: %w", m.config.Name, err)
	}
	data := maps.Clone(m.config.Data)
	file := data[desired.PropertiesKey]
	if renewed := desired.NameControllers(s.cluster, file, m.node.Controllers); renewed != file {
		data[desired.PropertiesKey] = renewed
		if err := s.patch(ctx, m.config, map[string]any{"data": map[string]any{desired.PropertiesKey: renewed}}); err != nil {
			return err
		}
	}
	if err = s.takeBackVolumes(ctx, m, pod); err == nil {
		err = s.createPod(ctx, m, pod, data)
	}
	if refusal(err) != "" && s.isCorrected(ctx, m) {
		return s.makePod(ctx, m)
	}
	return err
}

// podAsItWas is the Pod that the ConfigMap of a node describes, with the claims of today.
func (m *member) podAsItWas() (*corev1ac.PodApplyConfiguration, error) {
	intent, err := desired.ReadIntent(m.config.Data)
	if err != nil {
		return nil, err
	}
	pod, err := intent.Pod()
	if err != nil {
		return nil, err
	}
	for _, name := range m.claimed() {
		desired.SetClaim(pod, name, m.claims[name].Name)
	}
	return pod, nil
}

// isCorrected tells whether the API server, which does not want the Pod of a node as it was, takes the one that the spec describes. Where
// it takes neither, because a quota is exhausted, say, the node comes back as it was.
func (s *scope) isCorrected(ctx context.Context, m *member) bool {
	return m.wanted != nil && (s.mayChange(m) || m.wantsWhatIsNoted()) && s.tryPod(ctx, m, m.wanted.pod) == nil
}

// wantsWhatIsNoted tells whether the spec still has the configuration that a node was to be stopped for.
func (m *member) wantsWhatIsNoted() bool {
	noted, _ := m.notedAttempt()
	return m.hasClaims() && noted == m.next() && len(m.liveChanges()) == 0 // the note says nothing of live properties
}

// tryPod asks the API server whether it would create a Pod for a node.
func (s *scope) tryPod(ctx context.Context, m *member, wanted *corev1ac.PodApplyConfiguration) error {
	pod, err := s.newPod(m, wanted)
	if err != nil {
		return err
	}
	return s.Client.Create(ctx, pod, client.DryRunAll)
}

// newPod is the Pod of a node as the API server gets it.
func (s *scope) newPod(m *member, wanted *corev1ac.PodApplyConfiguration) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	if err := convert(wanted, pod); err != nil {
		return nil, err
	}
	desired.SetDefaultImages(pod, s.cluster, s.JMXExporterImage)
	if !m.broker {
		return pod, nil
	}
	desired.Guard(pod, m.releasedLogDirs())
	if dirs := m.formattedLogDirs(desired.VolumesOf(pod)); dirs != "" {
		pod.Annotations[v1beta1.AnnotationFormattedLogDirs] = dirs
	}
	return pod, nil
}

// createPod creates and never applies: the name of a node's Pod never changes, so the API server itself refuses a second
// one. config is what the ConfigMap of the node says.
func (s *scope) createPod(ctx context.Context, m *member, wanted *corev1ac.PodApplyConfiguration, config map[string]string) error {
	pod, err := s.newPod(m, wanted)
	if err != nil {
		return err
	}
	// The ConfigMap may be an orphan of an earlier KafkaCluster, and the garbage collector would delete a Pod with that owner.
	if err := convert([]any{cluster.OwnerReference(s.cluster)}, &pod.OwnerReferences); err != nil {
		return err
	}
	startedWith, err := desired.Compress(config)
	if err != nil {
		return err
	}
	pod.Annotations[v1beta1.AnnotationStartedWith] = startedWith
	pod.Annotations[v1beta1.AnnotationControllers] = joinIDs(m.node.Controllers)
	pod.Annotations[v1beta1.AnnotationCapacity] = strconv.FormatInt(m.capacity(pod), 10)
	if has := s.shared.in(m.secret); has.certificate != nil {
		maps.Copy(pod.Annotations, has.notes())
	}
	err = s.Client.Create(ctx, pod)
	s.shared.refuse(m.id, refusal(err))
	if err != nil {
		if apierrors.IsAlreadyExists(err) {
			return s.takeBack(ctx, pod)
		}
		return fmt.Errorf("creating pod: %w", err)
	}
	m.pod, m.notes = pod, notesOf(pod)
	s.event(corev1.EventTypeNormal, "PodCreated", "Start", "created Pod %s of %s", pod.Name, m.title())
	return nil
}

// refusal is why the API server does not want an object as it is; empty if another attempt may succeed.
func refusal(err error) string {
	if reconcile.IsRefusal(err) {
		return err.Error()
	}
	return ""
}

// takeBack finds out why a Pod exists that the cache does not have. Either the cache only lags behind, or somebody has taken labels off
// the Pod. It gets them back: without them nobody repairs the node or finds it by its name.
func (s *scope) takeBack(ctx context.Context, wanted *corev1.Pod) error {
	pod := &corev1.Pod{}
	if err := s.Reader.Get(ctx, client.ObjectKeyFromObject(wanted), pod); err != nil {
		return fmt.Errorf("reading pod %s: %w", wanted.Name, err)
	}
	if !metav1.IsControlledBy(pod, s.cluster) {
		return fmt.Errorf("pod %s exists, and does not belong to this KafkaCluster", pod.Name)
	}
	return s.relabel(ctx, pod, wanted.Labels)
}

func joinIDs(ids []int32) string {
	var texts []string
	for _, id := range ids {
		texts = append(texts, strconv.Itoa(int(id)))
	}
	return strings.Join(texts, ",")
}

// startsFirst tells whether a node takes part in the first start of the cluster, so that its blank volume is formatted as
// that of an initial voter. The claims know this, and not status.
func (s *scope) startsFirst(m *member) bool {
	if !m.controller || s.established {
		return false
	}
	for _, claim := range m.claims {
		voters := claim.Annotations[v1beta1.AnnotationInitialControllers]
		if strings.Contains(","+voters, fmt.Sprintf(",%d@", m.id)) {
			return true
		}
	}
	return false
}

// hasClaims tells whether the cache has a claim for each volume of the node's next Pod. The Pod has to wait for them,
// because the claims say how blank volumes are formatted.
func (m *member) hasClaims() bool {
	return !m.lacksAny(m.mountedVolumes())
}
