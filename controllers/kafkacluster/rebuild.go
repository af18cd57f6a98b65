package kafkacluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/quorum"
	"koperator.dev/koperator/internal/kafka"
)

// +kubebuilder:rbac:groups="",resources=persistentvolumes,verbs=get

const (
	// rebuildAfter is how long a node waits for its machine before it is rebuilt: a machine can come back under its name.
	rebuildAfter = 10 * time.Minute
	codeRebuild  = "VolumeLost"
)

// rebuildNodes gives nodes blank volumes that have lost theirs: somebody has deleted the claims, a volume is blank, or the machine is gone
// for good. No node waits for another.
func (s *scope) rebuildNodes(ctx context.Context) error {
	var failures []error
	for _, m := range s.members {
		if m.foreign != "" || s.whyPaused(m) != "" {
			delete(s.memory.machineGoneSince, m.id) // nobody sees whether it comes back meanwhile
			failures = append(failures, s.reportPausedRebuild(ctx, m))
			continue
		}
		if err := s.rebuildNode(ctx, m); err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", m.title(), err))
		}
	}
	return errors.Join(failures...)
}

// reportPausedRebuild says so if only a pause keeps a node from getting blank volumes.
func (s *scope) reportPausedRebuild(ctx context.Context, m *member) error {
	paused := s.whyPaused(m)
	if paused == "" {
		return nil
	}
	if why := s.whyVolumeLost(m); why != "" && m.foreign == "" {
		s.wait(m, actionRebuild, codePaused, "%s, and the node is not rebuilt while %s", why, paused)
		return nil
	}
	if m.awaitsData() {
		s.wait(m, actionRebuild, codePaused, "a volume has lost its data, and the node is not rebuilt while %s", paused)
		return nil
	}
	lost, err := s.lostVolumes(ctx, m)
	if len(lost) > 0 && !m.leaving() {
		s.wait(m, actionRebuild, codePaused, "the machine with its volumes is gone, and it is not rebuilt while %s", paused)
	}
	return err
}

func (s *scope) rebuildNode(ctx context.Context, m *member) error {
	for _, volume := range s.givenUp(m) {
		if !m.outlivesClaim(volume) {
			if err := s.replaceClaim(ctx, m, volume); err != nil {
				return err
			}
		}
	}
	if m.onlyKeepsDisk() {
		return s.giveUpDisk(ctx, m)
	}
	if m.awaitsData() {
		return s.startBlank(ctx, m)
	}
	lost, err := s.lostVolumes(ctx, m)
	if err != nil {
		return err
	}
	// The Pod may have waited for much longer, while its machine was only cordoned.
	goneFor := s.lasts(s.memory.machineGoneSince, m.id, len(lost) > 0)
	switch {
	case m.leaving() && len(m.claims) == 0:
		s.reportOlderCopy(m, "its claims are gone")
		return nil
	case len(lost) == 0:
		return nil
	case m.leaving():
		s.reportOlderCopy(m, "the machine with its volumes is gone")
		return nil
	}
	return s.rebuild(ctx, m, lost, s.now.Add(rebuildAfter-goneFor))
}

// reportOlderCopy says what can be saved of a partition that waits for a node which leaves, and whose data is gone.
func (s *scope) reportOlderCopy(m *member, loss string) {
	if s.kafkaCluster == nil {
		return
	}
	var last *kafka.Partition
	for i := range s.kafkaCluster.Partitions {
		switch p := &s.kafkaCluster.Partitions[i]; {
		case p.Leader >= 0 || !slices.Contains(p.Replicas, m.id):
		case s.describeOthers(p, m) != "":
			s.wait(m, actionRemove, codeRebuild, "%s, and %s-%d has no leader%s", loss, p.Topic, p.Partition, s.describeOthers(p, m))
			return
		case !slices.ContainsFunc(p.Replicas, func(id int32) bool { return id != m.id && !p.IsJoining(id, s.kafkaCluster.Reassignments) }):
			last = p
		}
	}
	if last != nil {
		s.wait(m, actionRemove, codeRebuild, "%s, and no other broker has %s-%d: bring the volume back, or delete the topic", loss, last.Topic, last.Partition)
	}
}

// isGivenUp tells whether a broker had a claim for a volume that is gone, according to its ConfigMap, or to the record if that is gone
// too. A blank one could make it lead partitions that it has lost: so repair does not create it. A volume that leaves gets
// no other claim, and its node another ConfigMap when it may start without.
func (s *scope) isGivenUp(m *member, volume string) bool {
	switch {
	case !s.established || !m.broker || m.claims[volume] != nil:
		return false
	case m.config == nil:
		return slices.Contains(s.formerVolumes[m.id], volume)
	case !m.inSpec(volume) && m.mayStartWithout(volume):
		return false
	}
	return m.lastClaim(volume) != ""
}

// mayStartWithout tells whether startWithout has taken a volume out of the ConfigMap, while a Pod may still wait for it.
func (m *member) mayStartWithout(volume string) bool {
	next := storedPod(m.config)
	return next != nil && desired.ClaimOf(next, volume) == ""
}

// givenUp are the volumes of a node for which this is so. The spec does not name those that leave, alone or with their node.
func (s *scope) givenUp(m *member) []string {
	var names []string
	for _, volume := range m.node.Volumes {
		names = append(names, volume.Name)
	}
	switch {
	case !m.wantsPod():
	case m.lastPod() != nil:
		names = append(names, slices.DeleteFunc(slices.Clone(m.lastVolumes()), m.inSpec)...)
	case m.leaving():
		names = slices.Clone(s.formerVolumes[m.id])
	default:
		names = append(names, slices.DeleteFunc(slices.Clone(s.formerVolumes[m.id]), m.inSpec)...)
	}
	return slices.DeleteFunc(names, func(name string) bool { return !s.isGivenUp(m, name) })
}

// whyVolumeLost says which volume a node waits for that repair does not create; empty if there is none.
func (s *scope) whyVolumeLost(m *member) string {
	lost := s.givenUp(m)
	if len(lost) == 0 && s.whyPaused(m) != "" && !s.metadataLost { // then repair makes no claim for a controller either
		lost = slices.DeleteFunc(slices.Clone(m.lastVolumes()), func(name string) bool { return !m.inSpec(name) || m.claims[name] != nil })
	}
	if len(lost) == 0 {
		return ""
	}
	return fmt.Sprintf("claim %s of volume %s is gone", s.claimName(m, lost[0]), lost[0])
}

// onlyKeepsDisk tells whether a Pod would be replaced, because nothing runs in it, if that did not end a disk whose claim somebody has
// deleted.
func (m *member) onlyKeepsDisk() bool {
	isCorrected := m.state.Kind == nodestate.Broken && m.state.Stopped && m.difference != ""
	return m.pod != nil && m.pod.DeletionTimestamp.IsZero() && (nodestate.IsOver(m.pod) || isCorrected) && m.whyDiskIsLost() != ""
}

// giveUpDisk ends such a Pod, if others have everything that is on the disk.
func (s *scope) giveUpDisk(ctx context.Context, m *member) error {
	if missing := s.whyNotRebuilt(m, 1); missing != "" {
		s.wait(m, actionRebuild, codeRebuild, "somebody has deleted a claim that only its Pod keeps, and %s. Set persistentVolumeReclaimPolicy: Retain to save the volume (docs/repair.md), or delete the Pod %s to start without that data",
			missing, m.pod.Name)
		return nil
	}
	if s.disrupted || m.leaving() {
		return nil // whoever leaves is removed without another Pod
	}
	if isSafe, err := s.stillRebuilds(ctx, m, 1); err != nil || !isSafe {
		return err
	}
	s.disrupted = true
	s.eventWith(s.podOf(m.id), corev1.EventTypeWarning, "Rebuilding", "Rebuild", "%s gets a blank volume: somebody has deleted a claim that only its Pod keeps, which does not run", m.title())
	return s.deletePod(ctx, m)
}

// replaceClaim creates a claim anew, if others have what was on it.
func (s *scope) replaceClaim(ctx context.Context, m *member, volume string) error {
	if claim, err := s.existingClaim(ctx, m, volume); err != nil || claim != nil {
		return err // it has only lost its labels, and gets them back
	}
	// What had only one replica is gone with the claim, or on another volume. What had more, others may still have in part.
	if missing := s.whyNotRebuilt(m, 2); missing != "" {
		s.wait(m, actionRebuild, codeRebuild, "claim %s of volume %s is gone, and %s. Restore the claim, or %s to start without that data",
			s.claimName(m, volume), volume, missing, s.howToGiveUp(m))
		return errors.Join(s.askWithConfig(ctx, m), s.noteAsked(ctx, m))
	}
	if isSafe, err := s.stillRebuilds(ctx, m, 2); err != nil || !isSafe {
		return err
	}
	if !m.inSpec(volume) {
		return s.startWithout(ctx, m, volume)
	}
	s.eventWith(s.podOf(m.id), corev1.EventTypeWarning, "Rebuilding", "Rebuild", "%s gets a blank volume instead of claim %s, which is gone", m.title(), s.claimName(m, volume))
	_, err := s.applyClaim(ctx, m, volume, nil)
	return err
}

// howToGiveUp is what a person does who does not need the data of a node.
func (s *scope) howToGiveUp(m *member) string {
	switch volume := s.lostLeavingVolume(m); {
	case m.config == nil && m.leaving():
		return "add the node to the spec again"
	case m.config == nil && volume != "":
		return "add volume " + volume + " to the spec again"
	case m.config == nil && m.problem != "":
		return "correct the spec of the node, and then you are told how"
	}
	return "delete the ConfigMap " + desired.ConfigMapName(s.cluster.Name, m.id)
}

// lostLeavingVolume is a volume that a node has lost, and that a ConfigMap from the spec would not name; empty if there is none.
func (s *scope) lostLeavingVolume(m *member) string {
	return cmp.Or(slices.DeleteFunc(s.givenUp(m), m.inSpec)...)
}

// askWithConfig makes the ConfigMap that a person can delete. The last one went with the claim, or with an earlier KafkaCluster.
func (s *scope) askWithConfig(ctx context.Context, m *member) error {
	if m.config != nil || m.wanted == nil || m.leaving() || s.lostLeavingVolume(m) != "" {
		return nil
	}
	_, err := s.writeConfig(ctx, m)
	return err
}

// startWithout lets a node start without a volume that it has lost, and that was leaving anyway. desired.Guard tells Kafka of the loss.
func (s *scope) startWithout(ctx context.Context, m *member, volume string) error {
	if m.wanted == nil {
		return nil
	}
	s.eventWith(s.podOf(m.id), corev1.EventTypeWarning, "Rebuilding", "Rebuild", "%s starts without claim %s, which is gone, and with all changes of the spec", m.title(), s.claimName(m, volume))
	_, err := s.writeConfig(ctx, m)
	return err
}

func (s *scope) rebuild(ctx context.Context, m *member, lost []*corev1.PersistentVolumeClaim, due time.Time) error {
	switch missing := s.whyNotRebuilt(m, 1); {
	case s.whyQuorumNeeds(m) != "": // controllers that start blank would never vote again
		s.wait(m, actionRebuild, codeRebuild, "the machine with its volumes is gone, and %s. Bring it back", missing)
		return nil
	case missing != "":
		s.wait(m, actionRebuild, codeRebuild, "the machine with its volumes is gone, and %s. Bring it back, or delete the claims of the volumes there to start without that data: %s", missing, namesOfClaims(lost))
		return nil
	case s.now.Before(due):
		s.wait(m, actionRebuild, codeRebuild, "the machine with its volumes is gone: unless it comes back, the node is rebuilt on blank ones at %s", due.UTC().Format(time.RFC3339))
		return nil
	case s.disrupted || s.waitsForFencing(m):
		return nil
	}
	if granted, err := s.takeGrant(ctx, m, actionRebuild); err != nil || !granted {
		return err
	}
	if isSafe, err := s.stillRebuilds(ctx, m, 1); err != nil || !isSafe {
		return err
	}
	s.disrupted = true
	for _, claim := range lost {
		if err := s.setAside(ctx, claim); err != nil {
			return err
		}
		s.eventWith(claim, corev1.EventTypeWarning, "Rebuilding", "Rebuild", "%s gets a blank volume instead of claim %s, which is kept: its machine is gone", m.title(), claim.Name)
	}
	return nil
}

func namesOfClaims(claims []*corev1.PersistentVolumeClaim) string {
	var names []string
	for _, claim := range claims {
		names = append(names, claim.Name)
	}
	return strings.Join(names, ", ")
}

// whyQuorumNeeds says why the metadata quorum may not be able to do without a node; empty if it can.
func (s *scope) whyQuorumNeeds(m *member) string {
	if s.kafkaCluster == nil || s.quorum == nil || s.quorum.Leader < 0 {
		return "Kafka cannot be asked what is on them"
	}
	caughtUp := 0
	for _, voter := range s.quorum.Voters {
		if other := s.member(voter.ID); other != m && (other == nil || other.mayVote()) && quorum.IsVoterCaughtUp(s.quorum, voter) {
			caughtUp++
		}
	}
	if m.controller && !quorum.IsMajority(caughtUp, len(s.quorum.Voters)) {
		return "without it the metadata quorum has no majority"
	}
	return ""
}

// whyNotRebuilt says what would be lost with the volumes of a node; empty if others have all of it. It looks at partitions with at least
// so many replicas.
func (s *scope) whyNotRebuilt(m *member, leastReplicas int) string {
	switch why := s.whyQuorumNeeds(m); {
	case why != "" && m.controller:
		return why + " (if half of the controllers give up their volumes, the whole cluster is lost)"
	case why != "":
		return why
	}
	for i := range s.kafkaCluster.Partitions {
		p := &s.kafkaCluster.Partitions[i]
		if len(p.Replicas) < leastReplicas || !slices.Contains(p.Replicas, m.id) {
			continue
		}
		if !slices.ContainsFunc(p.ISR, func(id int32) bool { return id != m.id && s.serves(id) }) {
			return fmt.Sprintf("%s-%d has no other replica in sync%s", p.Topic, p.Partition, s.describeOthers(p, m))
		}
	}
	return ""
}

// stillRebuilds looks again, right before the data of a node is given up, and tells whether others surely have it.
func (s *scope) stillRebuilds(ctx context.Context, m *member, leastReplicas int) (bool, error) {
	if isFresh, err := s.lookAgain(ctx); err != nil || !isFresh || s.whyNotRebuilt(m, leastReplicas) != "" {
		return false, err
	}
	return !s.waitsForFencing(m), nil
}

// waitsForFencing says so if Kafka may count a dead broker as in sync. The others can then drop out, and leave a blank one as the last.
func (s *scope) waitsForFencing(m *member) bool {
	switch {
	case !m.broker:
		return false
	case s.kafkaCluster.Serves(m.id) && (m.pod == nil || !nodestate.HasProcess(m.pod)):
		s.wait(m, actionRebuild, codeRebuild, "Kafka still counts the broker as alive. If that lasts for more than a minute, stop the machine that it ran on")
	case s.mayCountDead():
		s.wait(m, actionRebuild, codeRebuild, "Kafka needs some seconds to tell which brokers are in sync")
	default:
		return false
	}
	return true
}

// describeOthers names another replica that can save the data of a partition, if a person helps. A node that starts on a blank volume
// first would lead, and the others would throw away what they have.
func (s *scope) describeOthers(p *kafka.Partition, m *member) string {
	for _, id := range slices.Concat(p.ISR, p.Eligible) {
		if id != m.id && slices.Contains(p.Replicas, id) { // one that has been moved away can stay eligible
			return fmt.Sprintf(" (broker %d has one, and does not serve: bring it back first)", id)
		}
	}
	for _, id := range p.Replicas {
		mayBeEmpty := p.IsJoining(id, s.kafkaCluster.Reassignments)
		if id != m.id && !mayBeEmpty && s.serves(id) && !slices.Contains(p.Offline, id) {
			return fmt.Sprintf(" (broker %d has an older one, and can lead with it after an unclean election; it loses that if this node starts blank first)", id)
		}
	}
	return ""
}

func (s *scope) serves(id int32) bool {
	m := s.member(id)
	return m == nil || m.state.Serves()
}

// lostVolumes are the claims that a node waits for in vain, because their volumes are on machines that do not exist any more.
func (s *scope) lostVolumes(ctx context.Context, m *member) ([]*corev1.PersistentVolumeClaim, error) {
	if m.state.Reason != nodestate.ReasonUnschedulable {
		return nil, nil
	}
	var lost []*corev1.PersistentVolumeClaim
	for _, name := range m.claimed() {
		claim := m.claims[name]
		if claim.Spec.VolumeName == "" {
			continue
		}
		volume, err := s.boundVolume(ctx, claim)
		if err != nil || volume == nil {
			return nil, err
		}
		if isLost, err := s.isMachineGone(ctx, volume); err != nil {
			return nil, err
		} else if isLost {
			lost = append(lost, claim)
		}
	}
	return lost, nil
}

// boundVolume is the volume of a claim; nil if nobody knows where it is.
func (s *scope) boundVolume(ctx context.Context, claim *corev1.PersistentVolumeClaim) (*corev1.PersistentVolume, error) {
	if claim.Spec.VolumeName == "" {
		return nil, nil
	}
	volume := &corev1.PersistentVolume{}
	err := s.Reader.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, volume)
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading volume of claim %s: %w", claim.Name, err)
	}
	return volume, nil
}

// isMachineGone tells whether a volume can be used on certain machines alone, and each of them is deleted or out of service.
func (s *scope) isMachineGone(ctx context.Context, volume *corev1.PersistentVolume) (bool, error) {
	machines := machinesOf(volume)
	for _, machine := range machines {
		for _, node := range s.nodes {
			if machine.is(node) && !isOutOfService(node) {
				return false, nil
			}
		}
		// A Node that registers again has its name at once, and the label of a driver only when that runs.
		if isGone, err := s.isGone(ctx, machine.value); err != nil || !isGone {
			return false, err
		}
	}
	return len(machines) > 0, nil
}

// machineKeys are the labels, and the one field, that are known to name a single machine. Any other may name a zone, whose volumes are
// still there while it has no Node.
var machineKeys = []string{
	metav1.ObjectNameField, corev1.LabelHostname,
	"topology.topolvm.io/node", "topology.topolvm.cybozu.com/node",
	"openebs.io/nodename", "openebs.io/nodeid",
}

// machineName is how a volume names a machine.
type machineName struct{ key, value string }

func (n machineName) is(node *corev1.Node) bool {
	if n.key == metav1.ObjectNameField {
		return node.Name == n.value
	}
	return node.Labels[n.key] == n.value
}

// machinesOf are the machines that a volume is bound to; none if it can be used elsewhere.
func machinesOf(volume *corev1.PersistentVolume) []machineName {
	if volume.Spec.NodeAffinity == nil || volume.Spec.NodeAffinity.Required == nil {
		return nil
	}
	var machines []machineName
	for _, term := range volume.Spec.NodeAffinity.Required.NodeSelectorTerms {
		requirements := slices.Concat(term.MatchExpressions, term.MatchFields)
		i := slices.IndexFunc(requirements, func(r corev1.NodeSelectorRequirement) bool {
			return slices.Contains(machineKeys, r.Key) && r.Operator == corev1.NodeSelectorOpIn
		})
		if i < 0 {
			return nil
		}
		for _, value := range requirements[i].Values {
			machines = append(machines, machineName{requirements[i].Key, value})
		}
	}
	return machines
}
