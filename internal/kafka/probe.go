package kafka

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"net"
	"os"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// probeStep is the time between two requests, and how long a request or a new connection may take.
	probeStep = 500 * time.Millisecond
	// dialsUntilSilent counts failures instead of time, so a pause of this process costs a node only one of them.
	dialsUntilSilent = 3
	// dialWhilePaused is slow, because a paused JVM's backlog holds only 50 connections.
	dialWhilePaused = time.Second
	// A node that accepts connections and then fails is retried less and less often, because Kafka logs each failed handshake.
	firstRetry, lastRetry = 20 * time.Millisecond, 10 * time.Second
)

// probe watches one node. It dials only when its connection closes or falls silent.
type probe struct {
	prober *prober
	target Target
	stop   context.CancelFunc
	// contact is guarded by the prober's lock.
	contact Contact
	// reach and failedDials belong to run.
	reach       Reach
	failedDials int
}

func (p *probe) run(ctx context.Context) {
	for delay := firstRetry; ; {
		hasAnswered := p.connect(ctx)
		switch {
		case hasAnswered:
			delay = firstRetry
		case p.reach == Accepts:
			delay = min(2*delay, lastRetry)
		default:
			delay = min(2*delay, probeStep)
		}
		if !sleep(ctx, delay) {
			return
		}
	}
}

// note records a result. askedAt is zero unless Kafka has answered.
func (p *probe) note(reach Reach, askedAt time.Time) {
	isNews := reach.IsLost() != p.reach.IsLost()
	p.prober.mu.Lock()
	if reach != p.reach {
		p.contact.Reach, p.contact.Since = reach, time.Now()
	}
	if !askedAt.IsZero() {
		p.contact.AskedAt = askedAt
	}
	p.prober.mu.Unlock()
	p.reach, p.failedDials = reach, 0
	if isNews {
		p.prober.onChange()
	}
}

func (p *probe) setWaiting(since time.Time) {
	p.prober.mu.Lock()
	defer p.prober.mu.Unlock()
	p.contact.WaitingSince = since
}

// dial returns nil if no connection comes about. It takes at least a probeStep to count a failure, even if a router answers at once.
// While another connection is open, a refusal is only such a failure, because a process that ends closes all its connections.
func (p *probe) dial(ctx context.Context, isConnected bool) net.Conn {
	attempt, cancel := context.WithTimeout(ctx, probeStep)
	defer cancel()
	conn, err := p.prober.dialing.Load().Dialer(attempt, "tcp", p.target.Address)
	if err == nil {
		p.note(Accepts, time.Time{})
		return conn
	}
	if errors.Is(err, syscall.ECONNREFUSED) && !isConnected {
		p.note(Refuses, time.Time{})
		return nil
	}
	<-attempt.Done()
	p.failedDials++
	if p.failedDials >= dialsUntilSilent && ctx.Err() == nil {
		p.note(Silent, time.Time{})
	}
	return nil
}

// connect holds a new connection until it fails, or the node is lost.
func (p *probe) connect(ctx context.Context) (hasAnswered bool) {
	conn := p.dial(ctx, false)
	if conn == nil {
		return false
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	with := p.prober.dialing.Load()
	secured, err := with.secure(ctx, conn, p.target.Host)
	if err != nil {
		return false
	}
	// Every release understands version 0, which has no body.
	request := kmsg.NewRequestFormatter(kmsg.FormatterClientID(with.ClientID)).AppendRequest(nil, kmsg.NewPtrApiVersionsRequest(), 0)
	held := heldConnection{secured, bufio.NewReader(secured)}
	for {
		askedAt := time.Now()
		p.setWaiting(askedAt)
		_, err := held.Write(request)
		isAnswered := err == nil && p.awaitAnswer(ctx, held)
		p.setWaiting(time.Time{})
		if !isAnswered {
			return hasAnswered
		}
		p.note(Answers, askedAt)
		hasAnswered = true
		if err := held.skipResponse(probeStep); !errors.Is(err, os.ErrDeadlineExceeded) { // reading notices a close at once
			return true
		}
	}
}

func (d *dialing) secure(ctx context.Context, conn net.Conn, host string) (net.Conn, error) {
	if d.tls == nil {
		return conn, nil
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	return handshake(ctx, conn, d.tls, net.JoinHostPort(host, "0"))
}

// awaitAnswer dials while the answer is late, because only the kernel can tell a paused process from a dead machine.
func (p *probe) awaitAnswer(ctx context.Context, held heldConnection) bool {
	for patience := probeStep; !p.reach.IsLost(); {
		err := held.skipResponse(patience)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return err == nil
		}
		patience = firstRetry
		if other := p.dial(ctx, true); other != nil {
			_ = other.Close()
			patience = dialWhilePaused
		}
	}
	return false
}

type heldConnection struct {
	net.Conn
	reader *bufio.Reader
}

// skipResponse consumes nothing if it times out.
func (c heldConnection) skipResponse(patience time.Duration) error {
	const header = 4
	if err := c.SetReadDeadline(time.Now().Add(patience)); err != nil {
		return err
	}
	size, err := c.reader.Peek(header)
	if err != nil {
		return err
	}
	response, err := c.reader.Peek(header + int(binary.BigEndian.Uint32(size)))
	if err != nil {
		return err
	}
	_, err = c.reader.Discard(len(response))
	return err
}
