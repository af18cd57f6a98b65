//go:build e2e && full

package e2e

import (
	"context"
	"crypto/tls"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// requireNoFalseSlow fails if the status names a broker as slow that the test has not seen stall three times in the last minute.
// An overloaded machine can really starve one broker, most of all a new one, and the status must then say so.
func (c *testCluster) requireNoFalseSlow(t *testing.T, brokers ...int32) {
	config, err := c.adminTLS(t.Context())
	succeed(t, err)
	w := &witness{answers: map[int32][]period{}}
	var watching sync.WaitGroup
	t.Cleanup(watching.Wait)
	for _, id := range brokers {
		ofBroker := config.Clone()
		ofBroker.ServerName = cluster.BrokerHost(c.namespace, c.name, id)
		watching.Go(func() { w.watch(t.Context(), id, c.address(id, replicationPort), ofBroker) })
	}
	watching.Go(func() {
		wasSlow := map[int32]bool{}
		for ctx := t.Context(); ctx.Err() == nil; time.Sleep(2 * time.Second) {
			kc, err := c.get(ctx)
			if err != nil {
				continue
			}
			for _, n := range kc.Status.Nodes {
				isSlow := len(n.Conditions) > 0 && n.Conditions[0].Reason == v1beta1.ReasonSlow
				if isSlow && !wasSlow[n.ID] {
					w.judge(t, n.ID, n.Conditions[0].Message)
				}
				wasSlow[n.ID] = isSlow
			}
		}
	})
}

// witness times the brokers' answers on connections of its own.
type witness struct {
	mu      sync.Mutex
	answers map[int32][]period
}

func (w *witness) watch(ctx context.Context, id int32, address string, config *tls.Config) {
	for ; ctx.Err() == nil; time.Sleep(2 * time.Second) {
		if conn, err := dialPod(ctx, "tcp", address); err == nil {
			w.ask(ctx, id, tls.Client(conn, config))
		}
	}
}

// ask returns when the connection fails. The first answer does not count, because it includes the handshake.
func (w *witness) ask(ctx context.Context, id int32, conn net.Conn) {
	defer conn.Close()
	for isFirst := true; ctx.Err() == nil; isFirst = false {
		asked := time.Now()
		_ = conn.SetDeadline(asked.Add(30 * time.Second))
		if _, err := roundTrip(conn, kmsg.NewPtrApiVersionsRequest()); err != nil {
			return
		}
		if !isFirst {
			w.mu.Lock()
			w.answers[id] = append(w.answers[id], period{asked, time.Now()})
			w.mu.Unlock()
		}
		time.Sleep(250 * time.Millisecond)
	}
}

func (w *witness) judge(t *testing.T, id int32, message string) {
	now := time.Now()
	stalls := w.stalls(id, period{now.Add(-time.Minute), now})
	if len(stalls) < 3 {
		t.Errorf("broker %d at %s, whose only stalls were %v: %s", id, now.Format(time.TimeOnly), stalls, message)
		return
	}
	t.Logf("broker %d is rightly named slow at %s: its stalls were %v", id, now.Format(time.TimeOnly), stalls)
}

// stalls are the waits of a second or more during which another broker has answered, so that the test itself was not starved.
func (w *witness) stalls(id int32, window period) (stalls []time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, wait := range w.answers[id] {
		isLate := window.contains(wait.to) && wait.length() >= time.Second
		if isLate && w.hasAnswerWithin(wait) {
			stalls = append(stalls, wait.length().Round(100*time.Millisecond))
		}
	}
	return stalls
}

func (w *witness) hasAnswerWithin(wait period) bool {
	isWithin := func(other period) bool { return wait.contains(other.from) && wait.contains(other.to) }
	for _, answers := range w.answers {
		if slices.ContainsFunc(answers, isWithin) {
			return true
		}
	}
	return false
}
