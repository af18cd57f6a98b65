package kafka

import (
	"context"
	"crypto/tls"
	"sync"
	"sync/atomic"
	"time"
)

// Reach is how far a connection to a node gets.
type Reach string

const (
	// Answers: Kafka answers requests.
	Answers Reach = "Answers"
	// Accepts: the kernel accepts connections, but Kafka has not answered. It may be paused, busy or starting.
	Accepts Reach = "Accepts"
	// Refuses: the port is closed.
	Refuses Reach = "Refuses"
	// Silent: nothing has answered for about two seconds, not even the kernel.
	Silent Reach = "Silent"
)

// IsLost reports whether nothing listens at the node's address, as seen from here.
func (r Reach) IsLost() bool { return r == Refuses || r == Silent }

// Target is a node's port.
type Target struct {
	// Address is IP:PORT, and Host the name in the node's certificate.
	Address, Host string
}

// Contact is what a Prober knows of a node.
type Contact struct {
	Target
	// Reach is empty until the first result, and has been the same Since then.
	Reach Reach
	Since time.Time
	// AskedAt is when the last request was sent that the node has answered, or zero.
	AskedAt time.Time
	// WaitingSince is when the request was sent that it has yet to answer, or zero.
	WaitingSince time.Time
}

// Prober watches the nodes of a cluster, each over one held connection. It is safe for concurrent use.
type Prober interface {
	// Watch replaces the targets, by node ID. Unchanged ones keep their connections, and use the credentials for the next.
	Watch(credentials Config, targets map[int32]Target) error
	Contacts() map[int32]Contact
	Close()
}

// NewProber returns a Prober that calls onChange when a node is lost or found. That must not block.
func NewProber(onChange func()) Prober {
	return &prober{onChange: onChange, probes: map[int32]*probe{}}
}

type prober struct {
	onChange func()
	dialing  atomic.Pointer[dialing]

	mu     sync.Mutex
	probes map[int32]*probe
}

// dialing is what a probe needs for a new connection.
type dialing struct {
	Config
	tls *tls.Config
}

func (p *prober) Watch(credentials Config, targets map[int32]Target) error {
	conf, err := credentials.tlsConfig()
	if err != nil {
		return err
	}
	p.dialing.Store(&dialing{credentials.withDefaults(), conf})
	p.setTargets(targets)
	return nil
}

func (p *prober) setTargets(targets map[int32]Target) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, old := range p.probes {
		if old.target != targets[id] {
			old.stop()
			delete(p.probes, id)
		}
	}
	for id, target := range targets {
		if p.probes[id] != nil {
			continue
		}
		ctx, stop := context.WithCancel(context.Background())
		p.probes[id] = &probe{prober: p, target: target, stop: stop, contact: Contact{Target: target}}
		go p.probes[id].run(ctx)
	}
}

func (p *prober) Contacts() map[int32]Contact {
	p.mu.Lock()
	defer p.mu.Unlock()
	contacts := make(map[int32]Contact, len(p.probes))
	for id, probe := range p.probes {
		contacts[id] = probe.contact
	}
	return contacts
}

func (p *prober) Close() { p.setTargets(nil) }
