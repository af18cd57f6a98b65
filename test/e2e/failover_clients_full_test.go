//go:build e2e && full

package e2e

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/test/clients"
)

const (
	javaClient  = "Java"
	linePace    = 100 * time.Millisecond
	groupClient = "a franz-go group"
)

// watchedClients use the proxy with their default timeouts. Java and librdkafka get lines with the current time, and their wait ends when
// a broker appends the record.
type watchedClients struct {
	f       failing
	franz   *traffic
	streams map[string]*producer
	stop    context.CancelFunc

	mu    sync.Mutex
	waits map[string]time.Duration
}

// producer is one external client. Its fields are guarded by the clients' lock.
type producer struct {
	client string
	// unread are the lines that were fed and not yet consumed, by their time.
	unread map[int64]bool
	ended  chan error
}

func (f failing) startWatchedClients(t *testing.T, name string) *watchedClients {
	ctx, stop := context.WithCancel(t.Context())
	c := &watchedClients{f: f, streams: map[string]*producer{}, stop: stop, waits: map[string]time.Duration{}}
	bootstrap, admin := f.external(t, sniListener).Bootstrap, f.dial(t)
	defer admin.Close()
	all, err := clients.New(f.identity(t), t.TempDir(), settings.kafkaClient)
	succeed(t, err)
	for client, stream := range map[string]clients.Stream{"librdkafka": all[1].Stream, javaClient: all[2].Stream} {
		topic := name + "-" + client
		_, err := kadm.NewClient(admin).CreateTopic(ctx, 3, 3, map[string]*string{"message.timestamp.type": new("LogAppendTime")}, topic)
		succeed(t, err)
		endOffsets(ctx, t, admin, topic) // if a leader refuses Java's first batch and accepts the second, the first can never be written
		c.streams[topic] = c.feed(ctx, client, func(lines io.Reader) error { return stream(t.Context(), bootstrap, topic, lines) })
	}
	c.franz = newTraffic(t, name+"-franz")
	spreadTopic(t, admin, c.franz.topic, 3, 3)
	c.franz.begin(f.plainProducer(t, bootstrap, c.franz.topic, nil), linePace)
	go c.consume(t.Context(), f.plainProducer(t, bootstrap, "consumer", []kgo.Opt{kgo.ConsumerGroup(name), kgo.ConsumeTopics(sorted(c.streams)...)}))
	c.longestWaits(t)
	return c
}

func (c *watchedClients) feed(ctx context.Context, client string, produce func(io.Reader) error) *producer {
	s := &producer{client: client, unread: map[int64]bool{}, ended: make(chan error, 1)}
	lines, input := io.Pipe()
	go func() { s.ended <- produce(lines) }()
	go func() {
		defer input.Close()
		padding := strings.Repeat(" ", 1024) // kcat reads that much at a time
		for tick := time.Tick(linePace); ctx.Err() == nil; <-tick {
			now := time.Now().UnixMilli()
			c.mu.Lock()
			s.unread[now] = true
			c.mu.Unlock()
			fmt.Fprintf(input, "%d:%s\n", now, padding)
		}
	}()
	return s
}

func (c *watchedClients) consume(ctx context.Context, cl *kgo.Client) {
	for fetches := cl.PollFetches(ctx); ctx.Err() == nil && !fetches.IsClientClosed(); fetches = cl.PollFetches(ctx) {
		c.mu.Lock()
		fetches.EachRecord(func(r *kgo.Record) {
			s := c.streams[r.Topic]
			fedAt, _ := strconv.ParseInt(string(r.Key), 10, 64) // anything else stays unread
			delete(s.unread, fedAt)
			c.waits[s.client] = max(c.waits[s.client], r.Timestamp.Sub(time.UnixMilli(fedAt)))
			c.waits[groupClient] = max(c.waits[groupClient], time.Since(r.Timestamp))
		})
		c.mu.Unlock()
	}
}

// waitRead waits until every line from before a time is consumed.
func (c *watchedClients) waitRead(t *testing.T, before time.Time) {
	t.Helper()
	waitFor(t, patience, "all lines to be consumed", func(context.Context) (string, bool) {
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, s := range c.streams {
			if fed := sorted(s.unread); len(fed) > 0 && fed[0] < before.UnixMilli() {
				return fmt.Sprintf("%d of %s are unread", len(fed), s.client), false
			}
		}
		return "", true
	})
}

// longestWaits returns those since the last call, once all pending records have arrived.
func (c *watchedClients) longestWaits(t *testing.T) map[string]time.Duration {
	t.Helper()
	c.waitRead(t, time.Now())
	waitForPending(t, c.franz)
	c.mu.Lock()
	defer c.mu.Unlock()
	waits := c.waits
	c.waits = map[string]time.Duration{}
	waits["franz-go"] = c.franz.takeWorst()
	return waits
}

// settle waits until every broker leads again, and no client has been delayed for a while.
func (c *watchedClients) settle(t *testing.T) {
	c.f.waitHealed(t)
	admin := c.f.dial(t)
	defer admin.Close()
	waitFor(t, patience, "the preferred leaders", func(ctx context.Context) (string, bool) {
		topics, err := kadm.NewClient(admin).ListTopics(ctx, append(sorted(c.streams), c.franz.topic)...)
		isSettled := err == nil
		topics.EachPartition(func(p kadm.PartitionDetail) { isSettled = isSettled && len(p.ISR) == 3 && p.Leader == p.Replicas[0] })
		return fmt.Sprint(err), isSettled
	})
	for range 2 {
		c.longestWaits(t)
		time.Sleep(3 * time.Second) // in all, longer than franz-go's pause between two metadata requests
	}
	c.longestWaits(t)
}

func (c *watchedClients) end(t *testing.T) {
	c.f.waitHealed(t)
	c.stop()
	for _, s := range c.streams {
		succeed(t, <-s.ended)
	}
	c.waitRead(t, time.Now())
	c.franz.end(t, c.f.testCluster)
}

// idleConnections lead through the proxy, one to each broker.
type idleConnections map[int32]net.Conn

func (f failing) holdConnections(t *testing.T) idleConnections {
	config, err := f.adminTLS(t.Context())
	succeed(t, err)
	held := idleConnections{}
	for _, b := range f.external(t, sniListener).Brokers {
		if !slices.Contains(ordersBrokers, b.ID) {
			continue // the status lists a removed broker for a moment
		}
		waitNoError(t, "a connection through the proxy", func(ctx context.Context) (err error) {
			held[b.ID], err = (&tls.Dialer{Config: config}).DialContext(ctx, "tcp", fmt.Sprint(b.Host, ":", b.Port))
			return err
		})
	}
	return held
}

// requireOpen also closes them.
func (held idleConnections) requireOpen(t *testing.T, except ...int32) {
	t.Helper()
	for id, conn := range held {
		_ = conn.SetDeadline(time.Now().Add(time.Minute))
		if _, err := roundTrip(conn, kmsg.NewPtrApiVersionsRequest()); err != nil && !slices.Contains(except, id) {
			t.Errorf("the connection to broker %d: %v", id, err)
		}
		conn.Close()
	}
}
