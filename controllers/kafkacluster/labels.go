package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
)

// The objects of a node are found by their labels, so one that has lost a label seems to be gone. Before that counts, it is looked for by
// its name.

func (s *scope) labelsOfNode(m *member) map[string]string {
	return map[string]string{v1beta1.LabelCluster: s.cluster.Name, v1beta1.LabelNodeID: fmt.Sprint(m.id)}
}

func (s *scope) labelsOfVolume(m *member, volume string) map[string]string {
	labels := s.labelsOfNode(m)
	labels[v1beta1.LabelVolume] = volume
	return labels
}

// relabel gives an object those of some labels that it lacks.
func (s *scope) relabel(ctx context.Context, obj client.Object, labels map[string]string) error {
	lost := maps.Clone(labels)
	maps.DeleteFunc(lost, func(label, _ string) bool { _, has := obj.GetLabels()[label]; return has })
	if len(lost) == 0 {
		return nil
	}
	return s.patch(ctx, obj, map[string]any{"metadata": map[string]any{"labels": lost}})
}

// restoreLabels includes all claims that nodes have run with, also where claimVolumes does not: for a volume that has left the spec, say.
func (s *scope) restoreLabels(ctx context.Context) error {
	var failures []error
	for _, m := range s.unlabelled {
		failures = append(failures, s.relabel(ctx, m.config, s.labelsOfNode(m)))
	}
	for _, m := range s.members {
		if m.notes.lacksLabels {
			failures = append(failures, s.relabel(ctx, m.pod, desired.LostSelectors(m.pod.Labels)))
		}
		if m.pod == nil && (s.cluster.Spec.Stopped || s.whyPaused(m) != "") {
			continue // this is when people exchange claims
		}
		for _, volume := range appendMissing(slices.Clip(m.lastVolumes()), s.formerVolumes[m.id]) {
			if m.claims[volume] == nil {
				failures = append(failures, s.relabelClaim(ctx, m, volume))
			}
		}
	}
	return errors.Join(failures...)
}

func (s *scope) relabelClaim(ctx context.Context, m *member, volume string) error {
	claim := &corev1.PersistentVolumeClaim{}
	if err := s.Reader.Get(ctx, client.ObjectKey{Namespace: s.cluster.Namespace, Name: s.claimName(m, volume)}, claim); err != nil {
		return client.IgnoreNotFound(err)
	}
	isInUse := claim.Annotations[v1beta1.AnnotationReplaced] == "" && releasedBy(claim) == ""
	if isInUse && s.checkLabels(m, volume, claim) == nil {
		return s.relabel(ctx, claim, s.labelsOfVolume(m, volume))
	}
	return nil
}

// onlySeemsNew tells whether a cluster has run before, although no claim with all its labels says so. It notes which claims do not exist.
func (s *scope) onlySeemsNew(ctx context.Context) (bool, error) {
	if s.established {
		return false, nil
	}
	missing := map[string]bool{}
	for _, m := range s.members {
		for _, volume := range m.volumes() {
			if m.claims[volume] == nil {
				missing[s.claimName(m, volume)] = true
			}
		}
	}
	if len(missing) == 0 {
		return false, nil
	}
	all := &corev1.PersistentVolumeClaimList{}
	if err := s.Reader.List(ctx, all, client.InNamespace(s.cluster.Namespace)); err != nil {
		return false, fmt.Errorf("listing claims: %w", err)
	}
	hasRun := false
	for i := range all.Items {
		claim := &all.Items[i]
		hasRun = hasRun || missing[claim.Name] && isOfStartedCluster(claim) && !s.isLeft(claim)
		delete(missing, claim.Name)
	}
	s.absentClaims = missing
	return hasRun, nil
}

// confirmConsent looks for the ConfigMaps whose deletion would give up the data of a broker.
func (s *scope) confirmConsent(ctx context.Context) error {
	for _, id := range s.asked {
		m, config := s.member(id), &corev1.ConfigMap{}
		if m == nil || m.config != nil {
			continue
		}
		err := s.Reader.Get(ctx, client.ObjectKey{Namespace: s.cluster.Namespace, Name: desired.ConfigMapName(s.cluster.Name, id)}, config)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return fmt.Errorf("reading the ConfigMap of %s: %w", m.title(), err)
		}
		m.add(config, s.memory)
		s.versions.Add(config)
		s.unlabelled = append(s.unlabelled, m)
	}
	return nil
}
