package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/reconcile"
)

// claimVolumes creates and grows the claims of all volumes. It never deletes one.
func (s *scope) claimVolumes(ctx context.Context) error {
	seemsNew, err := s.onlySeemsNew(ctx)
	if err != nil {
		return err
	}
	s.lacksRecord = seemsNew || s.metadataLost
	return s.each(func(m *member) error {
		if s.memory.isSettled(m.id, s.claimOrigin(m)) {
			return nil
		}
		// Applying a claim does not take away an owner that a former leader has written late, and can be refused for its size.
		retained := s.retainClaims(ctx, m)
		// Over the volumes of an earlier KafkaCluster, a paused node starts as its spec says, for nothing else is known of it.
		isKnown := m.pod != nil || m.config != nil || len(m.claims) == 0
		awaitsBackup := s.cluster.Spec.Stopped && len(m.claims) == 0 // a backup is restored only where there is no claim
		if m.foreign != "" || s.awaitsControllers(m) || awaitsBackup || isKnown && s.whyPaused(m) != "" {
			return retained
		}
		isSettled, err := s.claimVolumesOf(ctx, m)
		if why := refusal(err); why != "" {
			s.shared.refuse(m.id, why) // it gets no Pod either
		}
		if err = errors.Join(retained, err); err == nil && isSettled {
			s.memory.settle(m.id, s.claimOrigin(m))
		}
		return err
	})
}

// claimVolumesOf tells whether all claims of a node were as they should be.
func (s *scope) claimVolumesOf(ctx context.Context, m *member) (isSettled bool, err error) {
	isSettled = !m.lacksAny(m.volumes())
	var failures []error
	for _, name := range m.volumes() {
		wasSent, err := s.claimVolume(ctx, m, name)
		if err != nil {
			failures = append(failures, fmt.Errorf("volume %s: %w", name, err))
		}
		isSettled = isSettled && !wasSent
	}
	return isSettled, errors.Join(failures...)
}

// setAside keeps a claim, and takes it away from its node for good.
func (s *scope) setAside(ctx context.Context, claim *corev1.PersistentVolumeClaim) error {
	return s.patch(ctx, claim, map[string]any{"metadata": map[string]any{
		"labels":          map[string]any{v1beta1.LabelVolume: nil},
		"annotations":     map[string]any{v1beta1.AnnotationReplaced: s.now.UTC().Format(time.RFC3339)},
		"ownerReferences": nil,
	}})
}

func (s *scope) claimVolume(ctx context.Context, m *member, name string) (wasSent bool, err error) {
	claim, err := s.existingClaim(ctx, m, name)
	if err != nil || claim == nil && (s.lacksRecord || m.outlivesClaim(name) || s.isGivenUp(m, name)) {
		return false, err // rebuildNodes knows whether others have its data, once the old disk is out of use
	}
	return s.applyClaim(ctx, m, name, claim)
}

// applyClaim creates a claim, or changes the one that exists. One that is being deleted, or about to be, stays as it is; whyHeld says if
// that matters.
func (s *scope) applyClaim(ctx context.Context, m *member, name string, claim *corev1.PersistentVolumeClaim) (wasSent bool, err error) {
	if claim != nil && (!claim.DeletionTimestamp.IsZero() || s.isLeft(claim)) {
		return false, nil
	}
	if s.wouldGuessID(m) {
		return false, nil
	}
	input := s.claimInput(m, name, claim)
	if input.Size.IsZero() {
		return false, nil // checkNode has reported it
	}
	if claim == nil || s.retains() {
		return s.shared.apply.Apply(ctx, desired.Claim(s.cluster, input), claim)
	}
	announced, err := s.announceOwner(ctx, claim)
	if err != nil {
		return false, err
	}
	return s.shared.apply.Replace(ctx, desired.Claim(s.cluster, input), announced)
}

// claimOrigin is everything that the claims of a node follow from.
type claimOrigin struct {
	objects                                 reconcile.Versions
	revision, clusterID, initialControllers string
	established, metadataLost, leaves       bool
}

func (s *scope) claimOrigin(m *member) claimOrigin {
	return claimOrigin{m.versions, s.revision, s.clusterID, s.initialControllers, s.established, s.metadataLost, m.leaves}
}

// isSettled and settle save the work of making, in each pass, a claim for each volume, only to find that it is there.
func (m *memory) isSettled(id int32, from claimOrigin) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.claims[id] == from
}

func (m *memory) settle(id int32, from claimOrigin) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.claims[id] = from
}

// existingClaim looks for a claim past the cache before a new one is created: what the first start has written on it must
// not be overwritten. A claim of this cluster that has lost labels gets them back.
func (s *scope) existingClaim(ctx context.Context, m *member, name string) (*corev1.PersistentVolumeClaim, error) {
	if claim := m.claims[name]; claim != nil {
		return claim, nil
	}
	claim := &corev1.PersistentVolumeClaim{}
	for _, known := range slices.Compact([]string{s.claimName(m, name), cluster.ClaimName(s.cluster.Name, m.id, name)}) {
		if s.isReplaced(known) || s.absentClaims[known] {
			continue
		}
		err := s.Reader.Get(ctx, client.ObjectKey{Namespace: s.cluster.Namespace, Name: known}, claim)
		if err == nil {
			return claim, s.checkLabels(m, name, claim)
		}
		if !apierrors.IsNotFound(err) {
			return nil, fmt.Errorf("reading claim: %w", err)
		}
	}
	return nil, nil
}

// checkLabels fails if a claim that was found by its name is not the one of this volume.
func (s *scope) checkLabels(m *member, volume string, claim *corev1.PersistentVolumeClaim) error {
	isOurs := claim.Annotations[v1beta1.AnnotationClusterID] == s.clusterID
	wanted := s.labelsOfVolume(m, volume)
	for _, label := range sortedKeys(wanted) {
		value := wanted[label]
		if has, labelled := claim.Labels[label]; has != value && (labelled || !isOurs) {
			return fmt.Errorf("claim %s exists, but is not the one of this volume: it has no label %s=%s", claim.Name, label, value)
		}
	}
	return nil
}

// claimInput requests the size in the spec, but never less than the claim already has: somebody else may have grown it.
func (s *scope) claimInput(m *member, name string, claim *corev1.PersistentVolumeClaim) desired.ClaimInput {
	input := desired.ClaimInput{ID: m.id, Name: s.claimName(m, name), Roles: m.node.Roles, Group: m.node.Group, Volume: name, ClusterID: s.clusterID, QuorumEstablished: s.established, HasMetadataLog: m.hasMetadataLog(name)}
	if m.controller {
		input.InitialControllers = s.initialControllers
	}
	if m.leaving() {
		input.Roles, input.Group = m.formerRoles(), m.group()
	}
	if volume := m.node.Volume(name); volume != nil {
		input.Size, input.StorageClassName = volume.Size, volume.StorageClassName
	}
	if claim != nil {
		input.Name = claim.Name
		input.StorageClassName = claim.Spec.StorageClassName
		if has := claim.Spec.Resources.Requests[corev1.ResourceStorage]; has.Cmp(input.Size) > 0 {
			input.Size = has
		}
		if voters := claim.Annotations[v1beta1.AnnotationInitialControllers]; voters != "" {
			input.InitialControllers = voters
		}
		if claim.Annotations[v1beta1.AnnotationQuorumEstablished] == "true" {
			input.QuorumEstablished = true
		}
	}
	return input
}
