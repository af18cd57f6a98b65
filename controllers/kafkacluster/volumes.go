package kafkacluster

import (
	"context"
	"errors"
	"fmt"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/blocked"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/kafkacluster/internal/removal"
	"koperator.dev/koperator/controllers/kafkacluster/internal/storage"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

func (s *change) markFormatted(ctx context.Context) error {
	return s.annotateServing(ctx, v1beta1.AnnotationFormatted, "true", func(n *snapshot.Node, v *inventory.Volume) bool { return n.Broker && !v.IsFormatted() })
}

// annotateServing annotates some of the PVCs that nodes serve with. A ready Pod does not prove that, because a sidecar can answer its probe.
func (s *change) annotateServing(ctx context.Context, key, value string, which func(*snapshot.Node, *inventory.Volume) bool) error {
	var due []*inventory.Volume
	for _, n := range s.snap.Nodes {
		for _, v := range n.Claimed {
			if s.snap.Kafka != nil && n.State.Serves() && v.Mounted && which(n, v) {
				due = append(due, v)
			}
		}
	}
	return errors.Join(reconcile.Each(due, s.api.Parallel, func(v *inventory.Volume) error { return s.api.Annotate(ctx, v.PVC, key, value) })...)
}

// removeVolumes carries out the decisions of package storage. A volume that Kafka reports empty is Drained for the rest of this pass, which
// gives its node a reason to restart. Only that restart marks the PVC.
func (s *change) removeVolumes(ctx context.Context) (blocked.List, error) {
	if removal.IsHeld(s.snap, s.results.Checkpoint) {
		return nil, nil
	}
	dirs, unknown := s.logDirs(ctx, blocked.RemoveVolume, func(n *snapshot.Node) bool { return len(n.RemovedVolumes()) > 0 })
	var amended []*inventory.Node
	waits, err := s.eachNode(func(n *snapshot.Node) (blocked.List, error) {
		drained, waits, err := s.removeVolumesOf(ctx, n, dirs[n.ID])
		if len(drained) > 0 {
			amended = append(amended, n.WithDrained(drained))
		}
		return waits, err
	})
	s.amend(amended)
	return append(unknown, waits...), err
}

func (s *change) removeVolumesOf(ctx context.Context, n *snapshot.Node, dirs []kafka.LogDir) (drained []*inventory.Volume, waits blocked.List, err error) {
	if err = s.pvcs.CleanMarks(ctx, n); n.Foreign != "" {
		return nil, nil, err
	}
	for _, v := range n.RemovedVolumes() {
		if n.Paused != "" {
			waits.Add(n, blocked.RemoveVolume, nodestate.ReasonPaused, fmt.Sprintf("volume %s stays while %s", v.Name, n.Paused))
			continue
		}
		step := storage.Next(storage.FactsOf(s.snap, n, v, dirs, s.dynamic.CanCordon(n)))
		if step.Message != "" {
			waits.Add(n, blocked.RemoveVolume, step.Code, step.Message)
		}
		if step.Action == storage.LeaveOut || step.Action == storage.DeletePVC {
			drained = append(drained, v)
		}
		if step.Action == storage.DeletePVC && v.PVC.DeletionTimestamp.IsZero() {
			err = errors.Join(err, s.pvcs.Delete(ctx, n, v))
		}
	}
	return drained, waits, err
}

// whyNotDrained checks a node's drained volumes against the latest snapshot. A partition that was created after dirs were read is in none
// of them, and so blocks the restart.
func (s *change) whyNotDrained(n *snapshot.Node, dirs []kafka.LogDir) blocked.List {
	for _, v := range n.Drained {
		if step := storage.Next(storage.FactsOf(s.snap, n, v, dirs, s.dynamic.CanCordon(n))); step.Action == storage.Keep {
			return blocked.By(n, blocked.Restart, step.Code, step.Message)
		}
	}
	return nil
}
