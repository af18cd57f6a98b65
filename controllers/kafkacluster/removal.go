package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/controllers/internal/blocked"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/kafkacluster/internal/gate"
	"koperator.dev/koperator/controllers/kafkacluster/internal/removal"
	"koperator.dev/koperator/internal/kafka"
)

// removeNodes carries out the decisions of package removal. A leaving node keeps running until Kafka itself reports nothing on it.
func (s *change) removeNodes(ctx context.Context) (blocked.List, error) {
	if removal.IsHeld(s.snap, s.results.Checkpoint) {
		return nil, nil
	}
	dirs, unknown := s.logDirs(ctx, blocked.Remove, func(n *snapshot.Node) bool { return n.Leaving })
	waits, err := s.eachNode(func(n *snapshot.Node) (blocked.List, error) {
		switch {
		case !n.Leaving:
			return nil, nil
		case n.Foreign != "":
			return blocked.By(n, blocked.Remove, snapshot.ReasonForeign, "one of its volumes belongs to another Kafka cluster, "+n.Foreign+": delete its PVCs if you do not need their data"), nil
		case n.Paused != "":
			return blocked.By(n, blocked.Remove, nodestate.ReasonPaused, n.Paused), nil
		}
		return s.removeNode(ctx, n, dirs[n.ID])
	})
	return append(unknown, waits...), err
}

func (s *change) removeNode(ctx context.Context, n *snapshot.Node, dirs []kafka.LogDir) (waits blocked.List, err error) {
	step := removal.Next(removal.FactsOf(s.snap, n, dirs))
	if step.Removing() {
		s.results.Removing = append(s.results.Removing, n.ID)
	}
	if step.Message != "" {
		waits.Add(n, blocked.Remove, step.Code, s.removalMessage(n, step))
	}
	switch step.Action {
	case removal.Keep:
		for _, v := range n.Claimed {
			if inventory.EmptiedBy(v.PVC) != "" {
				err = errors.Join(err, s.pvcs.MarkInUse(ctx, v))
			}
		}
	case removal.DeletePod:
		atGate, err := s.stopPermanently(ctx, n, dirs)
		return append(waits, atGate...), err
	case removal.Release:
		err = s.markNodeEmpty(ctx, n, "without a Pod")
	case removal.Unregister:
		err = s.admin.UnregisterBroker(ctx, n.ID)
	case removal.DeletePVCs:
		for _, v := range n.Claimed {
			if err := s.pvcs.Delete(ctx, n, v); err != nil {
				return waits, err
			}
		}
	case removal.Done:
		err = s.deleteRest(ctx, n)
	case removal.Wait:
	}
	return waits, err
}

// removalMessage updates the replica counts of all brokers together, and only now and then. Otherwise the whole status would be written
// for each replica that moves.
func (s *change) removalMessage(n *snapshot.Node, step removal.Step) string {
	message := step.Message
	if step.Code == removal.CodeReplicas {
		message = s.memory.replicaCounts.Of(n.ID, s.snap.Now.Truncate(whileWaiting).Unix(), func() string { return message }) + s.engineHint()
	}
	if n.Successor != nil {
		roles := strings.ReplaceAll(strings.Trim(fmt.Sprint(n.Successor), "[]"), " ", " and ")
		message += ". The " + roles + " with the same id starts after that"
	}
	return message
}

func (s *change) stopPermanently(ctx context.Context, n *snapshot.Node, dirs []kafka.LogDir) (blocked.List, error) {
	return s.gate.Run(ctx, gate.Disruption{
		Kind: gate.Removal, Nodes: []*snapshot.Node{n},
		Check: func(c *snapshot.Cluster) (bool, error) { // it may have got a replica since
			return removal.Next(removal.FactsOf(c, c.Node(n.ID), dirs)).Action == removal.DeletePod, nil
		},
		Stopped: func(n *snapshot.Node) error {
			s.api.NodeEvents(n).Emit(corev1.EventTypeNormal, "Removing", "Remove", "stopping %s, which holds no replicas any more", n.Title())
			return s.markNodeEmpty(ctx, n, string(n.Pod.UID))
		},
	})
}

// markNodeEmpty records that a leaving node needs no other Pod.
func (s *change) markNodeEmpty(ctx context.Context, n *snapshot.Node, pod string) error {
	for _, v := range n.Claimed {
		if inventory.EmptiedBy(v.PVC) == "" {
			if err := s.pvcs.MarkEmpty(ctx, v, pod); err != nil {
				return err
			}
		}
	}
	return nil
}

// deleteRest deletes what is left of a node once its PVCs are gone.
func (s *change) deleteRest(ctx context.Context, n *snapshot.Node) error {
	if n.Controller && s.snap.CanUnregisterControllers() { // its registration would block upgrades of metadata.version
		if err := s.admin.UnregisterController(ctx, n.ID); err != nil {
			return err
		}
	}
	secret, err := s.api.Secret(ctx, n.SecretName)
	if err != nil {
		return err
	}
	var rest []client.Object
	if secret != nil && !s.snap.IsLeftover(secret) { // the proxies of another cluster can have that name
		rest = append(rest, secret)
	}
	if n.Config != nil {
		rest = append(rest, n.Config)
	}
	for _, obj := range rest {
		if err := s.api.Client.Delete(ctx, obj); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting %s: %w", obj.GetName(), err)
		}
	}
	s.api.NodeEvents(n).Emit(corev1.EventTypeNormal, "Removed", "Remove", "removed %s", n.Title())
	s.ledger.Removed = append(s.ledger.Removed, n.ID)
	return s.writeLedger(ctx)
}
