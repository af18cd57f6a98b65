// Package world plays what Koperator works with: machines and the parts of Kubernetes, Kafka, and Cruise Control. Each behaves
// as was measured on the real one. Nothing in here knows what is right or wrong.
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

// World is everything that there is.
type World struct {
	*engine.Engine
	API        *apiserver.Server
	Kubernetes *Kubernetes
	Kafka      *Kafka
	Cruise     *CruiseControl
	Programs   []*Program
	// Proxies are Envoy's, in front of the brokers.
	Proxies Proxies
	// lives are all processes of programs that there ever were.
	lives []*life
	// identities are those that were read, by their files.
	identities map[[2]string]*Identity
	// Lost is called when something happens that no part of the world can undo, such as the loss of the last copy of a partition.
	Lost func(what string)
	// Sending is called when a program is about to send a request.
	Sending func(p *Program, what string)
}

// New makes a World with six machines in three zones, and nothing on them.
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

// changed tells everybody who watches the API server.
func (w *World) changed(c apiserver.Change) {
	if w.Trace != nil {
		w.Log("%s %s %s by %s", c.Kind.Kind, c.Latest().GetName(), verb(c), c.Actor)
	}
	for _, p := range w.Programs {
		if p.life != nil {
			p.life.notice(c)
		}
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

// As is a client for somebody who is never disturbed: a person, or a part of Kubernetes.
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

// wall is a clock on the wall of a machine. It can be wrong.
type wall struct {
	*engine.Engine
	wrongBy func() time.Duration
}

func (w wall) Now() time.Time                  { return w.Engine.Now().Add(w.wrongBy()) }
func (w wall) Since(t time.Time) time.Duration { return w.Now().Sub(t) }

// NewTimer returns a timer that is over at once: what would wait for it must not hold up the world.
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
