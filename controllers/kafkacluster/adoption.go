package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/controllers/internal/adoption"
	"koperator.dev/koperator/controllers/internal/blocked"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// adoptVolumes carries out the plan of package adoption. It fails closed: without facts, no node gets a PVC or a Pod.
func (s *repair) adoptVolumes(ctx context.Context) error {
	if !adoption.IsDue(s.snap) {
		s.awaitVolumes(nil)
		return nil
	}
	claims, all, namespace := &corev1.PersistentVolumeClaimList{}, &corev1.PodList{}, client.InNamespace(s.snap.Resource.Namespace)
	if err := errors.Join(s.api.Reader.List(ctx, claims, namespace), s.api.Reader.List(ctx, all, namespace)); err != nil {
		waits := map[int32]string{}
		for _, n := range s.snap.Nodes {
			waits[n.ID] = "its PVCs could not be checked"
		}
		s.awaitVolumes(waits)
		return fmt.Errorf("listing PVCs and Pods: %w", err)
	}
	plan := adoption.Decide(s.snap, adoption.Facts{PVCs: claims.Items, Pods: all.Items})
	s.awaitVolumes(plan.Waits)
	for _, patch := range plan.Adopt {
		if patch.IsOn(patch.PVC) {
			continue
		}
		if err := s.api.PatchMetadata(ctx, patch.PVC, patch.Metadata()); err != nil {
			return err
		}
		s.api.Events(patch.PVC).Emit(corev1.EventTypeNormal, "ClaimAdopted", "Adopt", "adopted PVC %s", patch.PVC.Name)
	}
	return nil
}

// awaitVolumes shows the waits to later steps and to the status. No watch reports the objects that they are about.
func (s *repair) awaitVolumes(waits map[int32]string) {
	if len(waits) > 0 {
		s.Again(time.Second)
	}
	if !maps.Equal(waits, s.snap.VolumeWaits) {
		s.shared.volumeWaits.Store(&waits)
		s.retake(s.snap.Inputs)
		s.reconciler.KafkaChanged.Start(client.ObjectKeyFromObject(s.snap.Resource).String())
	}
}

// finishAdoption records which adopted volumes have proved right, and turns the quorum of a finalized adoption into an ordinary one. The
// nodes then differ from their blueprints, and restart.
func (s *change) finishAdoption(ctx context.Context) (err error) {
	s.results.Waits = append(s.results.Waits, adoption.Holds(s.snap)...)
	for _, n := range s.snap.Nodes {
		for _, v := range n.Claimed {
			// A broker's volume passes from one guard to the other.
			if v.IsUnverified() && v.Mounted && s.snap.Kafka != nil && n.State.Serves() && (v.IsFormatted() || !n.Broker) {
				err = errors.Join(err, s.api.Annotate(ctx, v.PVC, desired.AnnotationUnverified, ""))
			}
		}
	}
	kc, ordinary := s.snap.Resource, desired.PreviousQuorum{}
	if s.snap.PreviousQuorum == ordinary || cluster.IsRevertible(kc) || kc.Spec.Paused || s.snap.Kafka == nil || !s.snap.HasLeader() {
		return err
	}
	s.Again(whileWorking)
	if s.snap.PreviousQuorum.IsStatic() {
		if isDynamic, failure := s.makeQuorumDynamic(ctx); !isDynamic {
			return errors.Join(err, failure)
		}
	}
	s.api.Event("AdoptionFinalized", "Adopt", "the metadata quorum is dynamic, and nodes restart without their previous quorum settings")
	return errors.Join(err, s.api.AnnotateControllers(ctx, s.snap, desired.AnnotationPreviousQuorum, ordinary.String()))
}

// makeQuorumDynamic raises kraft.version (KIP-853). Kafka refuses that until every voter has reported to the leader.
func (s *change) makeQuorumDynamic(ctx context.Context) (isDynamic bool, err error) {
	features, err := s.admin.Features(ctx)
	if isDynamic = features[kafka.FeatureKRaft].Finalized > 0; err != nil || isDynamic {
		return isDynamic, err
	}
	return false, s.admin.UpgradeFeature(ctx, kafka.FeatureKRaft, 1)
}

// removing skips a step while an adoption holds removals back, which finishAdoption reports, and while metadata is lost: Kafka then
// reports volumes as empty that still hold records.
func removing(step func(*change, context.Context) (blocked.List, error)) func(*change, context.Context) error {
	return waiting(func(s *change, ctx context.Context) (blocked.List, error) {
		if len(adoption.Holds(s.snap)) > 0 || s.results.Checkpoint.Blocks(s.snap.Resource) {
			return nil, nil
		}
		return step(s, ctx)
	})
}
