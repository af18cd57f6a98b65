package failover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/controllers/failover/internal/fencing"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	pass "koperator.dev/koperator/internal/reconcile"
)

const (
	// retry has no backoff, because the controllers fail just when they are needed: during an election.
	retry = 500 * time.Millisecond
	// retryWhileCalm applies while all nodes answer, or none does.
	retryWhileCalm = 5 * time.Second
	// freshFor is how long after the controller's answer a heartbeat may be sent.
	freshFor = 2 * time.Second
)

// scope is one pass of Act.
type scope struct {
	pass.Pass
	*watched
	view   *view
	events pass.Events
	now    time.Time
	plan   fencing.Plan
}

var steps = []pass.Step[*scope]{
	{Name: "fencing", Run: (*scope).fence},
	{Name: "vouching", Run: (*scope).vouch},
}

// Act sends the heartbeats that a cluster needs.
func (r *Reconciler) Act(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	w, v := r.find(request.NamespacedName)
	if v == nil || v.admin == nil || !cluster.FailsOver(v.cluster) {
		return reconcile.Result{}, nil
	}
	initMetrics(request.NamespacedName)
	members, err := v.admin.Members(ctx)
	pass.LogOutcome(ctx, "asking the controllers for failover", err)
	if err != nil {
		return reconcile.Result{RequeueAfter: retryFor(v.prober.Contacts())}, nil
	}
	facts := r.factsOf(v, members)
	w.history.Observe(facts)
	s := &scope{watched: w, view: v, events: pass.Events{Recorder: r.Recorder, Regarding: v.cluster}, now: facts.Now, plan: fencing.Decide(facts, &w.history)}
	if s.plan.Again > 0 {
		s.Again(s.plan.Again)
	}
	s.logSpared()
	ctx, cancel := context.WithTimeout(ctx, freshFor)
	defer cancel()
	return s.Result(pass.Run(ctx, s, steps))
}

func retryFor(contacts map[int32]kafka.Contact) time.Duration {
	lost := 0
	for _, c := range contacts {
		if c.Reach.IsLost() {
			lost++
		}
	}
	if lost == 0 || lost == len(contacts) {
		return retryWhileCalm
	}
	return retry
}

func (r *Reconciler) factsOf(v *view, members kafka.Members) fencing.Facts {
	facts := fencing.Facts{Now: r.Clock.Now(), Term: members.Term, IsStandby: true}
	select {
	case <-r.Elected:
		facts.IsStandby = false
	default:
	}
	contacts := v.prober.Contacts()
	for _, id := range slices.Sorted(maps.Keys(members.Brokers)) {
		member := members.Brokers[id]
		facts.Brokers = append(facts.Brokers, fencing.Broker{ID: id, Member: member, Contact: contacts[id], Domain: cmp.Or(member.Rack, v.workers[id])})
	}
	return facts
}

func (s *scope) logSpared() {
	for _, why := range s.plan.Spared {
		if !slices.Contains(s.spared, why) {
			s.events.Log("BrokerSpared", "%s", why)
		}
	}
	s.spared = s.plan.Spared
}

func (s *scope) fence(ctx context.Context) (failures error) {
	for _, f := range s.plan.Fence {
		isFenced, err := s.view.admin.Heartbeat(ctx, kafka.Heartbeat{Broker: f.ID, Epoch: f.Epoch, Fence: true})
		isReplaced := errors.Is(err, kerr.StaleBrokerEpoch)
		if err != nil && !isReplaced {
			failures = errors.Join(failures, err)
			continue
		}
		s.history.Fenced(f.Broker, s.now)
		if isFenced {
			s.eventsOf(f).Emit(corev1.EventTypeWarning, "BrokerFenced", "Fence", "fenced broker %d (epoch %d), because %s", f.ID, f.Epoch, f.Why)
			countFencing(s.view.cluster, f.Evidence)
		}
	}
	return failures
}

// eventsOf gives each fencing an Event of its own, which Kubernetes would otherwise count as a repetition of the last.
func (s *scope) eventsOf(f fencing.Fencing) pass.Events {
	events, kc := s.events, s.view.cluster
	events.Related = &corev1.ObjectReference{
		APIVersion: "v1", Kind: "Pod", Namespace: kc.Namespace, Name: cluster.PodName(kc.Name, f.ID), FieldPath: fmt.Sprint("epoch-", f.Epoch),
	}
	return events
}

// vouch does not retry, because a later heartbeat would come after the sessions have ended.
func (s *scope) vouch(ctx context.Context) (failures error) {
	if !s.plan.IsVouching {
		return nil
	}
	s.history.Vouched(s.plan.Vouch, s.now)
	var ids []int32
	for _, b := range s.plan.Vouch {
		if _, err := s.view.admin.Heartbeat(ctx, kafka.Heartbeat{Broker: b.ID, Epoch: b.Epoch}); err != nil {
			failures = errors.Join(failures, err)
			continue
		}
		ids = append(ids, b.ID)
	}
	if len(ids) > 0 {
		s.events.Log("BrokersVouchedFor", "renewed the sessions of the brokers %s with the new active controller", pass.List(ids, 10))
	}
	return failures
}
