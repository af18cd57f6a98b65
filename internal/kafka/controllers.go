package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// errNoLeader means that every controller answered and none leads the quorum.
var errNoLeader = errors.New("the metadata quorum has no leader")

// viaBrokersOrControllers runs fn with a broker, or with the leader of the quorum itself if no broker can pass it on: none
// answers, none is there yet, or they do not reach the controllers.
func (rt *router) viaBrokersOrControllers(ctx context.Context, r repeat, fn func(context.Context, requestFunc) error) error {
	err := rt.viaBrokers(ctx, r, fn)
	if err == nil || !rt.hasControllers() || !r.toControllers(err) {
		return err
	}
	leader, leaderErr := rt.leader(ctx)
	if leaderErr != nil {
		return fmt.Errorf("%w (and through a broker: %v)", leaderErr, err)
	}
	return classified(fn(ctx, leader))
}

func (rt *router) viaBrokers(ctx context.Context, r repeat, fn func(context.Context, requestFunc) error) error {
	if rt.hasControllers() && r == repeatAlways {
		var cancel context.CancelFunc
		ctx, cancel = share(ctx)
		defer cancel()
	}
	return rt.onBroker(ctx, r, func(ctx context.Context, _ *session, b broker) error { return fn(ctx, b.request) })
}

// toControllers says whether the controllers are to be asked after brokers failed with err.
func (r repeat) toControllers(err error) bool {
	return r.after(err) || errors.Is(err, errNoBrokers)
}

func (rt *router) hasControllers() bool {
	rt.mu.Lock()
	defer rt.mu.Unlock()
	return !rt.closed && len(rt.controllers) > 0
}

// controllerClient returns the client of the controllers. They do not know Metadata, so franz-go can neither discover
// them nor retry: only requests to its seeds work.
func (rt *router) controllerClient() (*kgo.Client, error) {
	rt.mu.Lock()
	defer rt.mu.Unlock()
	switch {
	case rt.closed:
		return nil, errClosed
	case rt.quorum != nil:
		return rt.quorum, nil
	case len(rt.controllers) == 0:
		return nil, errNoControllers
	}
	var err error
	rt.quorum, err = newClient(rt.cfg, rt.tls, rt.controllers)
	return rt.quorum, err
}

// askControllers runs the idempotent ask on all controllers concurrently, and returns their errors in order.
func (rt *router) askControllers(ctx context.Context, ask func(context.Context, requestFunc) error) ([]error, error) {
	cl, err := rt.controllerClient()
	if err != nil {
		return nil, err
	}
	seeds := cl.SeedBrokers()
	errs := make([]error, len(seeds))
	var wg sync.WaitGroup
	for i, seed := range seeds {
		wg.Go(func() { errs[i] = ask(ctx, requestFunc(seed.Request).reconnecting(repeatAlways)) })
	}
	wg.Wait()
	return errs, nil
}

// leader finds the active controller: the one that describes the quorum.
func (rt *router) leader(ctx context.Context) (requestFunc, error) {
	ctx, found := context.WithCancel(ctx)
	defer found()
	var mu sync.Mutex
	var leader requestFunc
	errs, err := rt.askControllers(ctx, func(ctx context.Context, request requestFunc) error {
		_, err := describeQuorum(ctx, request)
		if err == nil {
			mu.Lock()
			leader = request
			mu.Unlock()
			found() // one that hangs need not be waited for
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if leader != nil {
		return leader, nil
	}
	return nil, noLeader(errs)
}

// controllerIDs lists the registered controllers, including observers (KIP-919).
func controllerIDs(ctx context.Context, request requestFunc) ([]int32, error) {
	answer, err := describeControllers(ctx, request)
	if err != nil {
		return nil, err
	}
	ids := make([]int32, 0, len(answer.Brokers))
	for _, b := range answer.Brokers {
		ids = append(ids, b.NodeID)
	}
	return ids, nil
}

// describeControllers asks a controller which cluster this is, and who its controllers are.
func describeControllers(ctx context.Context, request requestFunc) (*kmsg.DescribeClusterResponse, error) {
	req := kmsg.NewPtrDescribeClusterRequest()
	req.EndpointType = controllerEndpoints
	resp, err := request(ctx, req)
	if err != nil {
		return nil, err
	}
	answer := resp.(*kmsg.DescribeClusterResponse)
	if err := kafkaError(answer.ErrorCode, answer.ErrorMessage); err != nil {
		return nil, fmt.Errorf("describing controllers: %w", err)
	}
	return answer, nil
}

// errElecting means that some controllers answered, and none of them leads.
var errElecting = errors.New("no reachable controller leads the quorum")

// noLeader turns the errors of all controllers into one: only if each said that it does not lead, there is no leader.
func noLeader(errs []error) error {
	i := slices.IndexFunc(errs, func(err error) bool { return !errors.Is(err, kerr.NotLeaderForPartition) })
	if i < 0 {
		return fmt.Errorf("%w: %w", ErrUnreachable, errNoLeader)
	}
	if slices.ContainsFunc(errs, func(err error) bool { return errors.Is(err, kerr.NotLeaderForPartition) }) {
		return fmt.Errorf("asking controllers: %w (%w)", classified(errs[i]), errElecting)
	}
	return fmt.Errorf("asking controllers: %w", classified(errs[i]))
}
