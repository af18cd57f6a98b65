package kafka

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// mockNode answers each request with an empty response, over pipes.
type mockNode struct {
	mu    sync.Mutex
	state Reach
	// rejects closes each new connection, as after a failed handshake.
	rejects bool
	// isFirewalled refuses new connections, and keeps the open ones.
	isFirewalled atomic.Bool
	dials        int
	conns        []net.Conn
}

func (n *mockNode) get() Reach {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.state
}

func (n *mockNode) become(state Reach) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.state = state
	for _, conn := range n.conns {
		if state == Refuses {
			_ = conn.Close()
		}
	}
}

func (n *mockNode) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	state := n.get()
	if n.isFirewalled.Load() {
		state = Refuses
	}
	switch state {
	case Refuses:
		return nil, &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
	case Silent:
		<-ctx.Done()
		return nil, ctx.Err()
	}
	ours, theirs := net.Pipe()
	n.mu.Lock()
	defer n.mu.Unlock()
	n.dials++
	n.conns = append(n.conns, theirs)
	if n.rejects {
		return ours, theirs.Close()
	}
	go answerAll(theirs, func() bool {
		for n.get() == Accepts {
			time.Sleep(10 * time.Millisecond)
		}
		return n.get() == Answers
	})
	return ours, nil
}

func answerAll(conn net.Conn, answers func() bool) {
	for {
		var size uint32
		if binary.Read(conn, binary.BigEndian, &size) != nil {
			return
		}
		if _, err := io.CopyN(io.Discard, conn, int64(size)); err == nil && answers() {
			_, _ = conn.Write(append(binary.BigEndian.AppendUint32(nil, 600), make([]byte, 600)...))
		}
	}
}

type probed struct {
	*testing.T
	Prober
	node *mockNode
	news chan time.Time
}

func withProber(t *testing.T, node *mockNode, test func(probed)) {
	synctest.Test(t, func(t *testing.T) {
		p := probed{T: t, node: node, news: make(chan time.Time, 10)}
		p.Prober = NewProber(func() { p.news <- time.Now() })
		defer node.become(Refuses)
		defer p.Close()
		if err := p.Watch(Config{Dialer: node.dial}, map[int32]Target{1: {Address: "10.0.0.1:9091"}}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute + 100*time.Millisecond)
		test(p)
	})
}

func (p probed) requireNews(state, want Reach, earliest, latest time.Duration) {
	p.Helper()
	began := time.Now()
	p.node.become(state)
	time.Sleep(latest)
	if len(p.news) != 1 || p.Contacts()[1].Reach != want {
		p.Fatalf("%d notifications, and the contact %+v", len(p.news), p.Contacts()[1])
	}
	if took := (<-p.news).Sub(began); took < earliest {
		p.Errorf("%s after only %s", want, took)
	}
}

func TestProbeHoldsOneConnection(t *testing.T) {
	withProber(t, &mockNode{state: Answers}, func(p probed) {
		if c := p.Contacts()[1]; c.Reach != Answers || time.Since(c.AskedAt) > probeStep || p.node.dials != 1 || len(p.news) > 0 {
			p.Errorf("%+v, after %d dials and %d notifications", c, p.node.dials, len(p.news))
		}
	})
}

func TestProbeNoticesACrashAtOnce(t *testing.T) {
	withProber(t, &mockNode{state: Answers}, func(p probed) {
		p.requireNews(Refuses, Refuses, 0, 50*time.Millisecond)
		time.Sleep(time.Minute)
		p.requireNews(Answers, Answers, 0, 600*time.Millisecond)
	})
}

func TestProbeNoticesAPowerCut(t *testing.T) {
	withProber(t, &mockNode{state: Answers}, func(p probed) {
		p.requireNews(Silent, Silent, 2*time.Second, 2600*time.Millisecond)
		p.requireNews(Answers, Answers, 0, 1100*time.Millisecond)
	})
}

func TestProbeIgnoresAPauseAndABlackout(t *testing.T) {
	withProber(t, &mockNode{state: Answers}, func(p probed) {
		p.node.become(Accepts)
		time.Sleep(10 * time.Second)
		if c := p.Contacts()[1]; c.Reach != Accepts || p.node.dials > 11 {
			p.Errorf("%+v, after %d dials", c, p.node.dials)
		}
		for _, state := range []Reach{Answers, Silent, Answers} {
			p.node.become(state)
			time.Sleep(1400 * time.Millisecond)
		}
		if len(p.news) > 0 {
			p.Error("the node was lost")
		}
	})
}

func TestProbeTakesNoPauseBehindAFirewallForACrash(t *testing.T) {
	withProber(t, &mockNode{state: Answers}, func(p probed) {
		p.node.isFirewalled.Store(true)
		for _, state := range []Reach{Accepts, Answers} {
			p.node.become(state)
			time.Sleep(1400 * time.Millisecond)
		}
		if len(p.news) > 0 {
			p.Errorf("the node was lost: %+v", p.Contacts()[1])
		}
	})
}

func TestProbeBacksOffFromFailingHandshakes(t *testing.T) {
	withProber(t, &mockNode{state: Answers, rejects: true}, func(p probed) {
		if c := p.Contacts()[1]; c.Reach != Accepts || p.node.dials > 15 {
			p.Errorf("%+v, after %d dials", c, p.node.dials)
		}
	})
}
