package adopt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/procedure"
)

const (
	awaitingVolumes = "AwaitingVolumes"
	// stillMounted is in that reason's message if only an old Pod is in the way. Other messages report mistakes.
	stillMounted = " mounts its PVC "
	// operatorTimeout is how long a running operator may take to look at a new cluster.
	operatorTimeout = 2 * time.Minute
)

// prepare does all that is possible while the old cluster serves, which keeps the stop short.
func (a *Adopter) prepare(ctx context.Context, p *plan) error {
	j := &p.journal
	j.store = a.store()
	if err := j.record(ctx, preparing); err != nil {
		return err
	}
	err := a.Run(ctx, []procedure.Step{
		{Title: "Creating KafkaCluster " + j.Cluster.Name, Run: func(ctx context.Context) error { return a.createCluster(ctx, j) }},
		{Title: "Checking that the old cluster is unchanged", Run: func(ctx context.Context) error { return a.requireUnchanged(ctx, j) }},
		{Title: "Checking that its users and properties are unchanged", Run: func(ctx context.Context) error { return a.requireSameMetadata(ctx, p.old) }},
	})
	if err == nil {
		return nil
	}
	if failure := a.discard(ctx, j); failure != nil {
		return fmt.Errorf("%w. Kafka was not stopped. Run the command again, or clean up with %s --revert", err, a.command())
	}
	return procedure.Refused(err.Error())
}

func (a *Adopter) createCluster(ctx context.Context, j *journal) error {
	if err := a.create(ctx, j.foundation()...); err != nil {
		return err
	}
	var rejection error
	impatient := a.Runner
	impatient.Timeout = min(a.Timeout, operatorTimeout)
	err := impatient.Await(ctx, func() (pending string, _ error) {
		kc := &v1beta1.KafkaCluster{}
		err := a.get(ctx, j.Cluster.Name, kc)
		pending, rejection = acceptance(kc.Status)
		return pending, err
	})
	return cmp.Or(err, rejection)
}

// acceptance returns what Koperator still needs, other than the volumes.
func acceptance(status v1beta1.KafkaClusterStatus) (pending string, rejection error) {
	for _, kind := range []string{v1beta1.ConditionSpecAccepted, v1beta1.ConditionListenersReady} {
		if c := meta.FindStatusCondition(status.Conditions, kind); c != nil && c.Status == metav1.ConditionFalse {
			return "", fmt.Errorf("the new KafkaCluster is not accepted: %s. Correct it with --patch", c.Message)
		}
	}
	pending = progressOf(status)
	for _, b := range filtered(status.BlockedBy, func(b v1beta1.BlockedBy) bool { return b.Reason == awaitingVolumes }) {
		if !strings.Contains(b.Message, stillMounted) {
			return "Koperator: " + b.Message, nil
		}
		pending = ""
	}
	return pending, nil
}

func progressOf(status v1beta1.KafkaClusterStatus) string {
	if ready := meta.FindStatusCondition(status.Conditions, v1beta1.ConditionReady); ready != nil {
		return "Koperator: " + ready.Message
	}
	return "Koperator, which must be running and have access to this namespace"
}

func (a *Adopter) requirePaused(ctx context.Context, j *journal) error {
	s, err := a.find(ctx, j.From)
	if err == nil && len(s.obstacles) > 0 {
		return errors.New(strings.Join(s.obstacles, "\n"))
	}
	return err
}

// requireUnchanged repeats the vital checks, because the prompt may have been open for hours.
func (a *Adopter) requireUnchanged(ctx context.Context, j *journal) error {
	s, err := a.find(ctx, j.From)
	if err != nil {
		return err
	}
	running := sets.New(mapped(s.nodes, func(n *node) types.UID { return n.pod.UID })...)
	if len(s.obstacles) > 0 || !running.Equal(sets.New(mapped(j.Nodes, func(n savedNode) types.UID { return n.Pod.UID })...)) {
		return errors.New("the old cluster has changed since the checks: run the command again")
	}
	for _, saved := range j.Claims {
		claim := &corev1.PersistentVolumeClaim{}
		if err := a.get(ctx, saved.Name, claim); err != nil || claim.DeletionTimestamp != nil || len(claim.OwnerReferences) > 0 {
			return cmp.Or(err, fmt.Errorf("PVC %s has changed since the checks: run the command again", saved.Name))
		}
	}
	return nil
}

// requireSameMetadata keeps the manifests from undoing a later change. Strimzi's User Operator works even while the Kafka is paused.
func (a *Adopter) requireSameMetadata(ctx context.Context, before *facts) error {
	now := *before
	if err := a.readQuorum(ctx, &now); err != nil {
		return err
	}
	hasChanged := func(n *node) bool { return !maps.Equal(before.effective(n), now.effective(n)) }
	if !isSameAccess(before.users, before.metadata.Access, now.metadata.Access) || slices.ContainsFunc(before.nodes, hasChanged) {
		return errors.New("credentials, ACLs, quotas or properties have changed since the checks: run the command again")
	}
	return nil
}

func (a *Adopter) takeOver(ctx context.Context, j *journal) error {
	if err := j.record(ctx, switching); err != nil {
		return err
	}
	err := a.Run(ctx, []procedure.Step{
		{Title: "Stopping the old cluster", Run: func(ctx context.Context) error { return a.stopOld(ctx, j) }},
		{Title: "Replacing its Services", Run: func(ctx context.Context) error { return a.deleteServices(ctx, j) }},
		{Title: "Starting Kafka", Run: func(ctx context.Context) error { return a.awaitServing(ctx, j) }},
		{Title: "Creating KafkaTopics and KafkaUsers", Run: func(ctx context.Context) error { return a.createApplications(ctx, j) }},
	})
	if err != nil {
		return fmt.Errorf("%w\nKafka may be down. Run the same command to resume, or go back: %s --revert", err, a.command())
	}
	a.sayAdopted(j)
	return nil
}

// stopOld stops brokers first and dedicated controllers last, because a controlled shutdown needs the quorum. For the same reason, it
// deletes all combined nodes at once instead of letting a StatefulSet do so in order.
func (a *Adopter) stopOld(ctx context.Context, j *journal) error {
	for _, roles := range []savedNode{{IsBroker: true}, {IsBroker: true, IsController: true}, {IsController: true}} {
		nodes := filtered(j.Nodes, func(n savedNode) bool { return n.IsBroker == roles.IsBroker && n.IsController == roles.IsController })
		workloads := filtered(j.Workloads, func(w workload) bool {
			return len(w.Pods) == 0 && !roles.IsController || slices.ContainsFunc(nodes, func(n savedNode) bool { return slices.Contains(w.Pods, n.Pod.Name) })
		})
		if err := a.stopWorkloads(ctx, workloads); err != nil {
			return err
		}
		if err := a.remove(ctx, mapped(nodes, savedNode.ref)...); err != nil {
			return err
		}
	}
	return nil
}

func (a *Adopter) stopWorkloads(ctx context.Context, workloads []workload) error {
	return errors.Join(mapped(workloads, func(w workload) error {
		if w.Saved != nil {
			return a.delete(ctx, w.Ref)
		}
		return client.IgnoreNotFound(a.scale(ctx, w.Ref, 0))
	})...)
}

func serviceRef(s *corev1.Service) ref { return ref{"v1", "Service", s.Name} }

// deleteServices spares those that Koperator has already replaced.
func (a *Adopter) deleteServices(ctx context.Context, j *journal) error {
	return errors.Join(mapped(j.Services, func(s *corev1.Service) error {
		live, err := a.lookUp(ctx, serviceRef(s))
		if live == nil || isOwnedBy(live, j.Cluster) {
			return err
		}
		return a.delete(ctx, serviceRef(s))
	})...)
}

func isServing(kc *v1beta1.KafkaCluster) bool {
	return kc.Status.ObservedGeneration == kc.Generation && meta.IsStatusConditionTrue(kc.Status.Conditions, v1beta1.ConditionReady)
}

func (a *Adopter) awaitServing(ctx context.Context, j *journal) error {
	return a.Await(ctx, func() (string, error) {
		kc := &v1beta1.KafkaCluster{}
		if err := a.get(ctx, j.Cluster.Name, kc); err != nil || isServing(kc) {
			return "", err
		}
		return progressOf(kc.Status), nil
	})
}

func (a *Adopter) createApplications(ctx context.Context, j *journal) error {
	if err := a.create(ctx, j.applications()...); err != nil {
		return err
	}
	return j.record(ctx, adopted)
}
