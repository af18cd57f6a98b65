package kafka

import (
	"context"
	"crypto/tls"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/kafka/metadatalog"
)

// session is one franz-go client of the brokers and what it learnt.
//
// franz-go spreads requests over all brokers, which opens a connection to each of them in time. A session therefore
// addresses brokers by id and stays with the one that answered last.
type session struct {
	cl       *kgo.Client
	attempts int // to discover brokers

	mu        sync.Mutex
	known     []kmsg.MetadataResponseBroker // by id: what franz-go knows
	preferred int32                         // the broker that answered last, or -1
}

// newClient creates a franz-go client without connecting.
func newClient(cfg Config, conf *tls.Config, seeds []string, more ...kgo.Opt) (*kgo.Client, error) {
	opts := []kgo.Opt{
		kgo.SeedBrokers(seeds...),
		kgo.ClientID(cfg.ClientID),
		kgo.Dialer(dialer(cfg, conf)),
		kgo.RequestTimeoutOverhead(cfg.Timeout),
		kgo.RetryTimeout(cfg.Timeout),
		kgo.RequestRetries(0), // other nodes are tried by session,
		kgo.ConnIdleTimeout(idleTimeout),
		// The background refresh opens connections of its own; Describe notices changes itself.
		kgo.MetadataMaxAge(maxMetadataAge),
		// KIP-714 would push the operator's client metrics to the brokers that it manages.
		kgo.DisableClientMetrics(),
	}
	cl, err := kgo.NewClient(append(opts, more...)...)
	if err != nil {
		return nil, fmt.Errorf("creating client: %w", err)
	}
	return cl, nil
}

// discover fetches the broker list from any node, seeds included. franz-go tries another node on each attempt.
func (s *session) discover(ctx context.Context) error {
	var err error
	for range max(s.attempts, 1) {
		if err = s.discoverOnce(ctx); err == nil || ctx.Err() != nil {
			break
		}
	}
	return err
}

func (s *session) discoverOnce(ctx context.Context) error {
	ctx, cancel := share(ctx)
	defer cancel()
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{} // none; nil would be all
	resp, err := s.cl.Request(ctx, req)        // unlike a request to one broker, franz-go learns from this one
	if err != nil {
		return fmt.Errorf("%w: %w", errDiscovering, err)
	}
	meta := resp.(*kmsg.MetadataResponse)
	if err := kafkaError(meta.ErrorCode, nil); err != nil {
		return fmt.Errorf("%w: %w", errDiscovering, err)
	}
	if len(meta.Brokers) == 0 {
		return fmt.Errorf("%w: none is serving", errDiscovering)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.known = sortedBrokers(meta.Brokers)
	return nil
}

// reaches says whether franz-go knows each of these brokers, and where it is now.
func (s *session) reaches(serving map[int32][]metadatalog.Endpoint) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	reached := 0
	for _, b := range s.known {
		if slices.Contains(serving[b.NodeID], metadatalog.Endpoint{Host: b.Host, Port: b.Port}) {
			reached++
		}
	}
	return reached == len(serving)
}

// established says whether the brokers were discovered.
func (s *session) established() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.known) > 0
}

// try runs fn with one broker after the other until one answers.
func (s *session) try(ctx context.Context, r repeat, fn func(context.Context, *session, broker) error) error {
	if !s.established() {
		if err := s.discover(ctx); err != nil {
			return err
		}
	}
	ids := s.order()
	var first error
	var failed int
	for _, id := range ids[:min(len(ids), maxAttempts)] {
		err := s.tryOne(ctx, r, id, fn)
		if err == nil {
			s.prefer(id)
			return nil
		}
		failed++
		if first == nil {
			first = err
		}
		if ctx.Err() != nil || !r.after(err) {
			first = err
			break
		}
	}
	return fmt.Errorf("%w (brokers tried: %d of %d)", first, failed, len(ids))
}

func (s *session) tryOne(ctx context.Context, r repeat, id int32, fn func(context.Context, *session, broker) error) error {
	if r == repeatAlways {
		var cancel context.CancelFunc
		ctx, cancel = share(ctx)
		defer cancel()
	}
	return fn(ctx, s, broker{id, s.cl, r})
}

// changed says whether the brokers differ from those that franz-go knows.
func (s *session) changed(brokers []kmsg.MetadataResponseBroker) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !slices.EqualFunc(s.known, sortedBrokers(brokers), func(a, b kmsg.MetadataResponseBroker) bool {
		return a.NodeID == b.NodeID && a.Host == b.Host && a.Port == b.Port
	})
}

func sortedBrokers(brokers []kmsg.MetadataResponseBroker) []kmsg.MetadataResponseBroker {
	brokers = slices.Clone(brokers)
	slices.SortFunc(brokers, func(a, b kmsg.MetadataResponseBroker) int { return int(a.NodeID) - int(b.NodeID) })
	return brokers
}

// knows says whether id was among the brokers of the last metadata.
func (s *session) knows(id int32) bool { return s.addressOf(id) != "" }

// addressOf returns a broker's address in the last metadata, or "".
func (s *session) addressOf(id int32) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, b := range s.known {
		if b.NodeID == id {
			return net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
		}
	}
	return ""
}

// order returns the known brokers, the preferred one first and the others at random.
func (s *session) order() []int32 {
	s.mu.Lock()
	defer s.mu.Unlock()
	ids := make([]int32, 0, len(s.known))
	for _, b := range s.known {
		ids = append(ids, b.NodeID)
	}
	rand.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	if i := slices.Index(ids, s.preferred); i > 0 {
		ids[0], ids[i] = ids[i], ids[0]
	}
	return ids
}

func (s *session) prefer(id int32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.preferred = id
}

// broker is the target of a request.
type broker struct {
	id     int32
	cl     *kgo.Client
	repeat repeat
}

// request sends req to this broker only.
func (b broker) request(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	resp, err := requestFunc(b.cl.Broker(int(b.id)).Request).reconnecting(b.repeat)(ctx, req)
	if err != nil {
		return nil, fmt.Errorf("asking broker %d: %w", b.id, err)
	}
	return resp, nil
}

// probeFor is a cheap request that franz-go sends over the same connection as req: those that Kafka may work on for
// long have one of their own.
func probeFor(req kmsg.Request) kmsg.Request {
	if _, slow := req.(kmsg.TimeoutRequest); !slow {
		return kmsg.NewPtrApiVersionsRequest()
	}
	none := kmsg.NewPtrListPartitionReassignmentsRequest()
	none.Topics = []kmsg.ListPartitionReassignmentsRequestTopic{} // nil would be all
	return none
}

// requestFunc sends a request to one node.
type requestFunc func(context.Context, kmsg.Request) (kmsg.Response, error)

// reconnecting retries once on a connection that broke while idle, for example because the node restarted. franz-go notices
// that only on a write, and the request's outcome is then unknown, so a non-idempotent request is preceded by an
// idempotent probe.
func (f requestFunc) reconnecting(r repeat) requestFunc {
	if r != repeatAlways {
		return func(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
			if _, err := f.reconnecting(repeatAlways)(ctx, probeFor(req)); err != nil {
				return nil, fmt.Errorf("%w: %w", errConnecting, err)
			}
			return f(ctx, req)
		}
	}
	return func(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
		resp, err := f(ctx, req)
		if ctx.Err() == nil && kgo.IsRetryableBrokerErr(err) {
			return f(ctx, req)
		}
		return resp, err
	}
}
