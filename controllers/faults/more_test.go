package faults

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

func (w *world) hold(holder string) {
	lease, ok := get(w, "orders-disruption", &coordinationv1.Lease{})
	lease.Spec.HolderIdentity = &holder
	if ok {
		w.must(w.client.Update(w, lease))
		return
	}
	lease.Name, lease.Namespace, lease.Labels = "orders-disruption", ns, map[string]string{v1beta1.LabelCluster: "orders"}
	w.must(w.client.Create(w, lease))
}

// A broker that runs and was fenced is repaired by a restart. Cruise Control, which moves data to it, holds the grant.
func TestFencedBrokerIsRestartedDuringAnOperation(t *testing.T) {
	for _, holder := range []string{"", "orders-add-brokers-1"} {
		w := newWorld(t)
		w.started()
		if holder != "" {
			w.hold(holder)
		}
		w.kafka.Edit(func(s *kafkafake.State) { s.Brokers[101] = kafka.Broker{ID: 101, Fenced: true} })
		for range 20 {
			w.pass()
			w.clock.SetTime(w.clock.Now().Add(time.Minute))
		}
		if !w.stopping("orders-101") {
			t.Errorf("holder %q: a broker that hangs is not restarted: %s", holder, w.waits())
		}
	}
	if got := testenv.Scrape(t, ns, `restarts_total.*why="Repair"} [1-9]`); len(got) != 1 {
		t.Error("the restarts are not counted as repairs")
	}
}

// Under an old metadata.version, the cordon is refused. It is asked for again when that has been raised, and not in every pass.
func TestRefusedCordonIsNotRepeated(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 1, []int32{102, 100})
	w.kafka.Inject(kafkafake.Fault{Method: "AlterDynamicConfig", Err: kerr.InvalidConfig})
	w.edit(drop(102))
	w.pass()
	w.kafka.ResetCalls()
	for range 10 {
		w.pass()
	}
	isCordon := func(change string) bool { return strings.Contains(change, "cordoned.log.dirs") }
	if changes := w.kafka.Changes(); slices.ContainsFunc(changes, isCordon) || !strings.Contains(w.waits(), "CordonRefused") {
		t.Errorf("it asks again, or forgets the refusal: %v\n%s", changes, w.waits())
	}
	w.kafka.ClearFaults()
	w.kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.3") })
	w.pass()
	if changes := w.kafka.Changes(); !slices.ContainsFunc(changes, isCordon) {
		t.Errorf("no cordon under the new metadata.version: %v", changes)
	}
}

// The cache of ConfigMaps lags behind that of Pods after a restart: the grant goes back while the broker is down.
func TestGrantIsKeptOnACacheThatLags(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(func(s *v1beta1.KafkaClusterSpec) { s.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"} })
	stale := &corev1.ConfigMapList{}
	w.must(w.client.List(w, stale, client.InNamespace(ns), client.MatchingLabels{v1beta1.LabelCluster: "orders"}))
	w.cache = interceptor.NewClient(w.client, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if l, ok := list.(*corev1.ConfigMapList); ok {
				stale.DeepCopyInto(l)
				return nil
			}
			return c.List(ctx, list, opts...)
		},
	})
	w.restart()
	w.pass()
	down := ""
	for _, id := range []string{"orders-100", "orders-101", "orders-102"} {
		if w.stopping(id) {
			down = id
		}
	}
	if down == "" {
		t.Fatalf("no broker is restarted:\n%s", w.waits())
	}
	before := w.holder()
	w.pass()
	if w.holder() == "" {
		t.Errorf("%s is stopping, the grant was %q and is free: an operation of Cruise Control can begin", down, before)
	}
}

// slowQuorum lets something happen while the quorum is asked.
type slowQuorum struct {
	kafka.Admin
	meanwhile func()
}

func (a slowQuorum) Quorum(ctx context.Context) (kafka.Quorum, error) {
	a.meanwhile()
	return a.Admin.Quorum(ctx)
}

// The very last question before a restart goes to a broker that hangs, and that drops out of sync meanwhile.
func TestBrokerHangsAtTheLastLook(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	looks := 0
	w.ask = func(a kafka.Admin) kafka.Admin {
		return slowQuorum{a, func() {
			if looks++; looks == 2 {
				w.clock.SetTime(w.clock.Now().Add(9 * time.Second))
				w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{100, 101} })
			}
		}}
	}
	w.edit(func(s *v1beta1.KafkaClusterSpec) { s.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"} })
	w.pass()
	if looks != 2 || w.stopping("orders-100") || w.stopping("orders-101") {
		t.Errorf("after %d looks, a second broker is stopped", looks)
	}
}

// slowKafka lets something happen during each of the two questions.
type slowKafka struct{ slowQuorum }

func (a slowKafka) Describe(ctx context.Context) (kafka.Cluster, error) {
	a.meanwhile()
	return a.Admin.Describe(ctx)
}

// If all answers are slow, one of them is always old.
func TestNobodyIsStoppedWhileKafkaIsSlow(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.ask = func(a kafka.Admin) kafka.Admin {
		return slowKafka{slowQuorum{a, func() { w.clock.SetTime(w.clock.Now().Add(9 * time.Second)) }}}
	}
	w.edit(func(s *v1beta1.KafkaClusterSpec) { s.Config = v1beta1.Config{"num.partitions": "4"} })
	w.pass()
	if w.stopping("orders-1") || !strings.Contains(w.waits(), "take too long") {
		t.Errorf("a controller is stopped, or nobody is told why not:\n%s", w.waits())
	}
}
