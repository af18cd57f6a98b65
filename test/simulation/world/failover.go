package world

import (
	"context"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/internal/kafka"
)

// Members is held to real Kafka by kafkacontract, like Heartbeat.
func (a admin) Members(ctx context.Context) (kafka.Members, error) {
	members := kafka.Members{Brokers: map[int32]kafka.Member{}}
	err := a.askController(ctx, "its members", func() error {
		k := a.Kafka
		quorum := k.describeQuorum()
		members.Term = quorum.Epoch
		for id, b := range k.brokers {
			members.Brokers[id] = kafka.Member{Epoch: b.epoch, Fenced: b.fenced, Rack: b.rack, FetchedAgo: -1}
		}
		for _, r := range slices.Concat(quorum.Voters, quorum.Observers) {
			r.FetchedAgo = r.CaughtUpAgo
			members.NoteFetch(r)
		}
		for _, p := range k.Partitions {
			members.NotePartition(p.partitionName, p.Replicas, p.ISR)
		}
		return nil
	})
	return members, err
}

// askController waits for an election, as the real client does.
func (a admin) askController(ctx context.Context, what string, request func() error) error {
	for began := a.Now(); a.Kafka.Leader < 0 && a.Kafka.HasMajority() && a.Now().Sub(began) < patience; {
		if err := a.pause(ctx); err != nil {
			return err
		}
	}
	return a.ask(ctx, what, func() error {
		if a.Kafka.Leader < 0 {
			return errNobody
		}
		return request()
	})
}

// Heartbeat renews the session of any process, and so keeps its successor out for longer.
func (a admin) Heartbeat(ctx context.Context, h kafka.Heartbeat) (isFenced bool, _ error) {
	err := a.askController(ctx, "a heartbeat", func() error {
		k, b := a.Kafka, a.Kafka.brokers[h.Broker]
		if b == nil || b.epoch != h.Epoch {
			return kerr.StaleBrokerEpoch
		}
		b.heardAt = k.Now()
		if h.Fence && !b.fenced {
			k.Fencing(a.Program, h.Broker)
			k.Log("broker %d is fenced by a heartbeat", h.Broker)
			k.fence(h.Broker)
			if n := k.Nodes[h.Broker]; n.registered {
				k.After(2*time.Second, n.join)
			}
		}
		isFenced = b.fenced
		return nil
	})
	return isFenced, err
}

// untilSilent is how long the real probe takes to give up on an address.
const untilSilent = 2300 * time.Millisecond

// prober derives each contact from the model whenever a process or the network changes.
type prober struct {
	*life
	onChange func()
	contacts map[int32]kafka.Contact
	// quietSince is when an address stopped answering, until it counts as silent.
	quietSince map[int32]time.Time
}

func (l *life) newProber(onChange func()) kafka.Prober {
	p := &prober{life: l, onChange: onChange, contacts: map[int32]kafka.Contact{}, quietSince: map[int32]time.Time{}}
	l.Kafka.probers = append(l.Kafka.probers, p)
	return p
}

// probe lets the probers look again, a moment later.
func (k *Kafka) probe() {
	k.After(10*time.Millisecond, func() {
		k.probers = slices.DeleteFunc(k.probers, func(p *prober) bool { return p.dead })
		for _, p := range k.probers {
			p.look()
		}
	})
}

func (p *prober) Watch(_ kafka.Config, targets map[int32]kafka.Target) error {
	maps.DeleteFunc(p.contacts, func(id int32, c kafka.Contact) bool { return c.Target != targets[id] })
	for id, target := range targets {
		if _, exists := p.contacts[id]; !exists {
			p.contacts[id] = kafka.Contact{Target: target}
			delete(p.quietSince, id)
		}
	}
	p.look()
	return nil
}

func (p *prober) Close() { clear(p.contacts) }

func (p *prober) Contacts() map[int32]kafka.Contact {
	p.look()
	return maps.Clone(p.contacts)
}

func (p *prober) look() {
	now, isNews := p.clock().Now(), false
	for _, id := range slices.Sorted(maps.Keys(p.contacts)) {
		c := p.contacts[id]
		_, wasQuiet := p.quietSince[id]
		if c.Reach == kafka.Answers && !wasQuiet {
			c.AskedAt = now.Add(-250 * time.Millisecond)
		}
		if reach := p.reach(id, c); reach != c.Reach {
			isNews = isNews || reach.IsLost() != c.Reach.IsLost()
			c.Reach, c.Since = reach, now
		}
		p.contacts[id] = c
	}
	if isNews {
		p.onChange()
	}
}

// reach keeps the previous result until an address has been quiet for long enough.
func (p *prober) reach(id int32, c kafka.Contact) kafka.Reach {
	reach := p.reachNow(id, c.Address)
	if reach != kafka.Silent {
		delete(p.quietSince, id)
		return reach
	}
	if _, wasQuiet := p.quietSince[id]; !wasQuiet {
		p.quietSince[id] = p.Now()
		p.After(untilSilent, p.Kafka.probe)
	}
	if p.Now().Sub(p.quietSince[id]) < untilSilent {
		return c.Reach
	}
	return kafka.Silent
}

func (p *prober) reachNow(id int32, address string) kafka.Reach {
	ip, _, _ := net.SplitHostPort(address)
	pod := p.Kubernetes.podAt(ip)
	if pod == nil || !pod.Machine.Up || p.Now().Before(p.cutOffUntil) {
		return kafka.Silent
	}
	if block := p.blocks[id]; p.Now().Before(block.until) {
		return block.reach
	}
	n := pod.kafka
	if !n.Runs() || n.broker && !n.hasJoined {
		return kafka.Refuses
	}
	if n.hangs || n.ID != id {
		return kafka.Accepts
	}
	return kafka.Answers
}

func (k *Kubernetes) podAt(ip string) *kubeletPod {
	for _, p := range k.pods {
		if p.ip == ip && p.Machine.Up {
			return p
		}
	}
	return nil
}

// block is a firewall between a component and one node, which drops or rejects the probes.
type block struct {
	reach kafka.Reach
	until time.Time
}

// Block hides one node from the component's probes for a while.
func (p *Program) Block(id int32, reach kafka.Reach, d time.Duration) {
	if p.blocks == nil {
		p.blocks = map[int32]block{}
	}
	p.blocks[id] = block{reach, p.Now().Add(d)}
	p.disturb(d + patience)
	p.Kafka.probe()
	p.After(d, p.Kafka.probe)
}

// IsRejectedBy reports whether a firewall has just made a node's port look closed.
func (p *Program) IsRejectedBy(id int32) bool {
	block := p.blocks[id]
	return block.reach == kafka.Refuses && p.Now().Before(block.until.Add(time.Second+p.HeldUp()))
}
