// Package world models Koperator's environment: worker nodes, Kubernetes controllers, Kafka, Cruise Control and the proxies.
//
//  1. The real reconcilers run as engine processes. Each request yields to other events, and may be delayed or fail.
//  2. Each API write reaches the components' caches and the Kubernetes model, which schedules Pods and starts Kafka processes.
//  3. The Kafka model elects leaders, fences brokers and copies replicas on timers, as measured on real Kafka.
//
// The model judges nothing: it reports what happens through hooks, which the invariants use.
package world

import (
	"context"
	"fmt"
	"time"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/test/simulation/apiserver"
	"koperator.dev/koperator/test/simulation/engine"
)

// background is the context of those who never wait.
var background = context.Background()

// Namespace is where everything is.
const Namespace = "shop"

// World is the model of Koperator's environment.
type World struct {
	*engine.Engine
	API        *apiserver.Server
	Kubernetes *Kubernetes
	Kafka      *Kafka
	Cruise     *CruiseControl
	Programs   []*Program
	// Proxies are Envoy's, in front of the brokers.
	Proxies Proxies
	// LastFencing is the latest one by a component's heartbeat.
	LastFencing Fencing
	// lives are all component processes, including exited ones.
	lives []*life
	// identities are those that were read, by their files.
	identities map[[2]string]*Identity
	// Lost is called on irreversible damage, such as the loss of a partition's last copy.
	Lost func(what string)
	// Sending is called when a component is about to send a request.
	Sending func(p *Program, what string)
}

// New returns a World with six empty worker nodes in three zones.
func New(seed uint64) *World {
	w := &World{Engine: engine.New(seed), Lost: func(string) {}, Sending: func(*Program, string) {}, Proxies: Proxies{}, identities: map[[2]string]*Identity{}}
	w.API = apiserver.New(w.Now)
	w.Kafka = newKafka(w)
	w.Kubernetes = newKubernetes(w)
	w.Cruise = newCruiseControl(w)
	w.API.Watch(w.changed)
	for _, zone := range []string{"a", "b", "c"} {
		for i := range 2 {
			w.Kubernetes.AddMachine(fmt.Sprintf("%s%d", zone, i+1), "zone-"+zone)
		}
	}
	return w
}

// Close ends everything.
func (w *World) Close() {
	for _, l := range w.lives {
		l.dead = true
	}
	w.Engine.Close()
}

// Skip leaves out a time in which nothing happens.
func (w *World) Skip(d time.Duration) {
	w.Engine.Skip(d)
	if w.Cruise.server != nil {
		w.Cruise.server.Skip(d)
	}
}

// changed notifies the API server's watchers.
func (w *World) changed(c apiserver.Change) {
	if w.Trace != nil {
		w.Log("%s %s %s by %s", c.Kind.Kind, c.Latest().GetName(), verb(c), c.Actor)
	}
	for _, p := range w.Programs {
		if p.life != nil {
			p.life.notice(c)
		}
		p.tellStandby(c)
	}
	w.Kubernetes.changed(c)
}

func verb(c apiserver.Change) string {
	switch {
	case c.Old == nil:
		return "is created"
	case c.New == nil:
		return "is gone"
	case c.Old.GetDeletionTimestamp() == nil && c.New.GetDeletionTimestamp() != nil:
		return "is to be deleted"
	}
	return "changes"
}

// As returns an API client that no fault affects, for a user or a Kubernetes controller.
func (w *World) As(actor string) *apiserver.Client {
	return &apiserver.Client{Server: w.API, Actor: actor}
}

// Key is the key of an object in the one namespace.
func Key(name string) client.ObjectKey { return client.ObjectKey{Namespace: Namespace, Name: name} }

// must ends the run for an error that can only come from a mistake in the simulation.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

// wall is a wall clock, possibly skewed.
type wall struct {
	*engine.Engine
	wrongBy func() time.Duration
}

func (w wall) Now() time.Time                  { return w.Engine.Now().Add(w.wrongBy()) }
func (w wall) Since(t time.Time) time.Duration { return w.Now().Sub(t) }

// NewTimer returns a timer that fires immediately, because waiting would block the simulation's only thread.
func (w wall) NewTimer(time.Duration) clock.Timer { return over{make(chan time.Time, 1)}.reset() }

func (wall) After(time.Duration) <-chan time.Time { panic("not simulated") }
func (wall) Sleep(time.Duration)                  { panic("not simulated") }
func (wall) Tick(time.Duration) <-chan time.Time  { panic("not simulated") }

type over struct{ c chan time.Time }

func (o over) reset() over {
	select {
	case o.c <- time.Time{}:
	default:
	}
	return o
}
func (o over) C() <-chan time.Time      { return o.c }
func (over) Stop() bool                 { return false }
func (o over) Reset(time.Duration) bool { o.reset(); return false }
