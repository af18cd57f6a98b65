package simulation

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/test/simulation/apiserver"
	"koperator.dev/koperator/test/simulation/world"
)

// stopKinds take nodes out of service for a while.
var stopKinds = []kind{
	{"is stopped by a person", aNodeToStop, (*run).stopNode},
	{"is stopped with its rack", aNodeToStop, (*run).stopRack},
	{"is edited for a while: one node", forAWhile(aStoppedNode), (*run).hold},
}

// stopState is what the invariants know of stops.
type stopState struct {
	// stopWantedAt is when each node was last asked to be out of service.
	stopWantedAt map[int32]time.Time
	// takenOutAt is since when the status has shown a node as stopped, with a request all the time.
	takenOutAt map[int32]time.Time
}

func aNodeToStop(r *run, random *rand.Rand) (Event, bool) {
	e, ok := aNode(r, random)
	e.For = long(random)
	return e, ok
}

func aStoppedNode(r *run, random *rand.Rand) (Event, bool) {
	e, ok := aNode(r, random)
	if !ok {
		return Event{}, false
	}
	return oneOf(changeTo("spec.nodes", []any{map[string]any{"id": *e.Node, "stopped": true}}))(r, random)
}

// stopNode does what the plugin does with --allow-unprotected, because most runs have a topic with one replica.
func (r *run) stopNode(e Event) { r.requestStop(e, v1beta1.StopNodes{Nodes: []int32{*e.Node}}) }

func (r *run) stopRack(e Event) {
	if r.cluster() == nil {
		return
	}
	if node := cluster.StatusOf(&r.cluster().Status, *e.Node); node != nil && node.Rack != "" {
		r.requestStop(e, v1beta1.StopNodes{Rack: node.Rack})
	}
}

func (r *run) requestStop(e Event, stop v1beta1.StopNodes) {
	stop.AllowUnprotectedPartitions = true
	a := &adjustment{
		ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: fmt.Sprintf("stop-%d-%d", *e.Node, e.At.Milliseconds())},
		Spec:       v1beta1.KafkaAdjustmentSpec{ClusterRef: v1beta1.ClusterReference{Name: key.Name}, Change: v1beta1.Change{Stop: &stop}, Approved: true},
	}
	if err := r.As("a person").Create(background, a); err != nil {
		r.Log("the stop is refused: %v", err)
		return
	}
	r.endAfter(e.For.Duration, func() {
		r.Log("=== %s is deleted", a.Name)
		_ = r.As("a person").Delete(background, a)
	})
}

func (r *run) watchStops() {
	r.stopState = stopState{map[int32]time.Time{}, map[int32]time.Time{}}
	r.API.Watch(func(c apiserver.Change) {
		switch obj := c.Latest().(type) {
		case *v1beta1.KafkaCluster, *adjustment:
			r.noteStops()
		case *corev1.Pod:
			if c.Old == nil && c.Actor == world.BrokerManager {
				r.staysStopped(idOf(obj))
			}
		}
	})
}

// requestedStops reads the requests independently of the code under test.
func (r *run) requestedStops() (ids []int32) {
	kc := r.cluster()
	if kc == nil {
		return nil
	}
	for _, n := range kc.Spec.Nodes {
		if n.Stopped {
			ids = append(ids, n.ID)
		}
	}
	for _, a := range r.adjustments(applies) {
		if a.Spec.Stop != nil {
			ids = append(ids, a.Spec.Stop.Nodes...)
		}
	}
	return ids
}

func (r *run) noteStops() {
	requested := r.requestedStops()
	for id, at := range r.stopWantedAt {
		if at.IsZero() && !slices.Contains(requested, id) {
			r.stopWantedAt[id] = r.Now()
		}
	}
	maps.DeleteFunc(r.takenOutAt, func(id int32, _ time.Time) bool { return !slices.Contains(requested, id) })
	for _, id := range requested {
		r.stopWantedAt[id] = time.Time{}
		node := cluster.StatusOf(&r.cluster().Status, id)
		isStopped := node != nil && node.Phase == v1beta1.NodeStopped && r.podOf(id) == nil
		if isStopped && r.takenOutAt[id].IsZero() {
			r.Log("node %d is out of service", id)
			r.takenOutAt[id] = r.Now()
		}
	}
}

// isToStop reports whether a node is asked to be out of service, or was when a pass may have begun that is still on its way.
func (r *run) isToStop(id int32) bool {
	until, wasWanted := r.stopWantedAt[id]
	return wasWanted && (until.IsZero() || r.Now().Sub(until) < 3*time.Minute)
}

func (r *run) staysStopped(id int32) {
	since := r.takenOutAt[id]
	if since.IsZero() {
		return
	}
	if c := r.check("a stopped node stays stopped"); !c.excused(requestDelayed, r.Programs[0].HeldUp() > 0) {
		c.breaks("node %d gets a Pod", id)
	}
}

// isOutOfServiceForLong gives cruisecontrol-manager the time to notice a stop, and to end what it has begun.
func (r *run) isOutOfServiceForLong(id int32) bool {
	since := r.takenOutAt[id]
	return !since.IsZero() && min(r.Now().Sub(since), r.Programs[1].CalmFor()) > 3*time.Minute
}
