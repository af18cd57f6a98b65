package kafkacluster

import (
	"context"
	"errors"
	"slices"

	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/kafkacluster/internal/storage"
)

// inheritOrigin makes a cluster that seems new wait, like any that has lost its PVCs, if an earlier one of its name has left data.
func (s *repair) inheritOrigin(ctx context.Context) error {
	if s.volumes == nil || !s.snap.SeemsNew() || s.snap.Resource.Spec.Stopped {
		return nil
	}
	id := storage.ClusterID(s.volumes.Detached)
	if id == "" {
		return nil
	}
	s.pvcs.MayNotCreate = true
	return s.api.Annotate(ctx, s.snap.Resource, inventory.AnnotationEstablished, s.snap.NewOrigin(id, s.snap.Now).String())
}

// reattachVolumes creates the PVCs of reserved volumes. A cluster without any PVC gets its CA first, because once it has PVCs, it would
// ask for the previous one.
func (s *repair) reattachVolumes(ctx context.Context) error {
	if s.volumes == nil || s.snap.SeemsNew() { // until it has inherited its origin, it would give the PVCs a new cluster ID
		return nil
	}
	if s.snap.AllVolumesLost() {
		if !s.snap.MayReattach() || s.shared.certificates.Authorities() == nil {
			return nil
		}
		if areReserved, err := s.reserveAll(ctx); !areReserved {
			s.Again(whileWorking)
			return err
		}
	}
	var failures []error
	for _, d := range s.volumes.Detached {
		v := d.Volume(s.snap.Cluster)
		hasOtherPVC := v != nil && v.PVC != nil
		if !d.IsReserved() || hasOtherPVC {
			continue
		}
		s.pvcs.MayNotCreate = true
		failures = append(failures, s.pvcs.Reattach(ctx, d))
	}
	return errors.Join(failures...)
}

func (s *repair) reserveAll(ctx context.Context) (areReserved bool, err error) {
	if slices.ContainsFunc(s.volumes.Detached, func(d storage.Detached) bool { return !d.IsReleased() && !d.IsReserved() }) {
		return false, nil
	}
	for _, d := range s.volumes.Detached {
		if err := s.pvcs.Volumes().Reserve(ctx, d.PV); err != nil {
			return false, err
		}
	}
	return true, nil
}
