package kafkacluster

import (
	"context"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/rollout"
	"koperator.dev/koperator/internal/cluster"
)

// applyNetwork makes what all nodes share: host names, the way in for clients, and who may connect.
func (s *scope) applyNetwork(ctx context.Context) error {
	kc, open := s.cluster, s.openPorts()
	var failures []error
	for _, object := range []struct {
		wanted runtime.ApplyConfiguration
		live   client.Object
	}{
		{desired.ServiceAccount(kc), live[*corev1.ServiceAccount](s, desired.ServiceAccountName(kc.Name))},
		{desired.HeadlessService(kc), live[*corev1.Service](s, cluster.HeadlessServiceName(kc.Name))},
		{desired.BootstrapService(kc, open), live[*corev1.Service](s, desired.BootstrapServiceName(kc.Name))},
		{desired.BrokersNetworkPolicy(kc, s.Namespace, open), live[*networkingv1.NetworkPolicy](s, desired.BrokersName(kc.Name))},
		{desired.ControllersNetworkPolicy(kc, s.Namespace), live[*networkingv1.NetworkPolicy](s, desired.ControllersName(kc.Name))},
	} {
		_, err := s.shared.apply.Apply(ctx, object.wanted, object.live)
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

// openPorts are the ports on which running brokers have each listener.
func (s *scope) openPorts() map[string][]int32 {
	open := map[string][]int32{}
	for _, m := range s.members {
		for name, address := range m.notes.listeners {
			open[name] = append(open[name], address.Port)
		}
	}
	return open
}

// applyBudgets says how many Pods may be evicted: one broker, and one controller, as long as nobody is away or catches up, and no
// partition and no quorum needs it. Kubernetes itself counts only the Pods that are ready.
func (s *scope) applyBudgets(ctx context.Context) error {
	s.reportEvictions()
	released := s.releasable()
	if len(released) > 0 {
		released, err := s.stillReleasable(ctx, released)
		return errors.Join(err, s.allowEvictions(ctx, released, 0, 0))
	}
	brokers, controllers := s.evictions()
	return s.allowEvictions(ctx, nil, brokers, controllers)
}

// evictions is how many Pods of each budget may be evicted now.
func (s *scope) evictions() (brokers, controllers int) {
	if slices.ContainsFunc(s.members, isCombined) && slices.ContainsFunc(s.members, isPureBroker) {
		return 0, 0 // they share partitions, and neither budget counts the Pods of the other: only who is released goes
	}
	needed := rollout.Needed(s.rolloutFacts())
	return s.evictable(isPureBroker, needed), s.evictable(isController, needed)
}

// closeBudgets keeps everybody from being evicted beside the nodes that are about to be restarted.
func (s *scope) closeBudgets(ctx context.Context) error { return s.allowEvictions(ctx, nil, 0, 0) }

// allowEvictions takes the nodes that are released out of their budgets, and lets so many of the others go.
func (s *scope) allowEvictions(ctx context.Context, released []int32, brokers, controllers int) error {
	err := s.letGo(ctx, released)
	mayOpen := err == nil
	if mayOpen && slices.ContainsFunc(s.budgets(brokers, controllers), s.opens) {
		mayOpen, err = s.podsAreAsSeen(ctx) // the cache may not show the last label or mark yet
	}
	if !mayOpen {
		brokers, controllers = 0, 0 // somebody may still have the label, or be deleted
	}
	failures := []error{err}
	for _, b := range s.budgets(brokers, controllers) {
		failures = append(failures, s.applyBudget(ctx, b))
	}
	return errors.Join(failures...)
}

// opens tells whether a budget would let somebody go whom it keeps now.
func (s *scope) opens(b budget) bool {
	has, _ := b.live.(*policyv1.PodDisruptionBudget)
	return b.evictions > 0 && (has == nil || has.Spec.MinAvailable == nil || has.Spec.MinAvailable.IntValue() > s.count(b.covers)-b.evictions)
}

// applyBudget opens a budget only if it is as this pass has seen it: repair may have closed it since.
func (s *scope) applyBudget(ctx context.Context, b budget) error {
	if b.evictions == 0 {
		_, err := s.shared.apply.Apply(ctx, b.wanted, b.live)
		return err
	}
	_, err := s.shared.apply.Replace(ctx, b.wanted, b.live)
	if apierrors.IsConflict(err) { // mostly with its status, which starts no pass
		s.Again(time.Second)
		return nil
	}
	return err
}

// restoreBudgets makes missing budgets, which let nobody go. Only Kafka can say who may, and a drain does not wait for its answer.
// It also closes that of a node that is not ready: it will be before it votes or is in sync.
func (s *scope) restoreBudgets(ctx context.Context) error {
	var failures []error
	for _, b := range s.budgets(0, 0) {
		if b.live == nil || slices.ContainsFunc(s.members, func(m *member) bool { return b.covers(m) && !m.notes.isReady }) {
			failures = append(failures, s.applyBudget(ctx, b))
		}
	}
	return errors.Join(failures...)
}

type budget struct {
	wanted runtime.ApplyConfiguration
	live   client.Object
	// covers tells whose budget it is, and evictions how many of them it lets go.
	covers    func(*member) bool
	evictions int
}

// budgets let so many brokers and controllers be evicted. They count Pods that are released, too: the next ones will not be, and are
// ready before they are in sync.
func (s *scope) budgets(brokers, controllers int) []budget {
	kc := s.cluster
	return []budget{
		{desired.BrokersBudget(kc, s.count(isPureBroker)-brokers), live[*policyv1.PodDisruptionBudget](s, desired.BrokersName(kc.Name)), isPureBroker, brokers},
		{desired.ControllersBudget(kc, s.count(isController)-controllers), live[*policyv1.PodDisruptionBudget](s, desired.ControllersName(kc.Name)), isController, controllers},
	}
}

func isBroker(m *member) bool { return m.broker }

// A Pod has only one budget: that of combined nodes is the controllers'.
func isController(m *member) bool { return m.controller }
func isPureBroker(m *member) bool { return m.broker && !m.controller }
func isCombined(m *member) bool   { return m.broker && m.controller }

// evictable is how many of these nodes may be evicted now: none if there are none. A controller that leaves can lose its vote at any moment.
func (s *scope) evictable(which func(*member) bool, needed map[int32]bool) int {
	if s.kafkaCluster == nil || !slices.ContainsFunc(s.members, which) {
		return 0
	}
	for _, m := range s.members {
		isInTheWay := which(m) && (m.state.Kind != nodestate.Running || needed[m.id] || s.losesVote(m) || s.awaitsNeighbour(m))
		if isInTheWay || m.whyDiskIsLost() != "" {
			return 0
		}
	}
	return 1
}

// count counts the nodes that are told, those that leave included: until they are gone they are Pods like the others.
func (s *scope) count(which func(*member) bool) int {
	count := 0
	for _, m := range s.members {
		if which(m) {
			count++
		}
	}
	return count
}
