package kafka

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kadm"
)

// A decoded commit takes about 140 bytes, and a cluster can have millions. These limit how many groups' commits are held at once.
const groupsPerRequest, coordinatorsAtOnce = 100, 8

// eachGroup visits the commits of every group, one group at a time. It continues after errors, and returns the first. A coordinator that
// hangs delays no other, and leaves time for the next question.
func eachGroup(ctx context.Context, admin *kadm.Client, visit func(group string, commits kadm.OffsetResponses)) error {
	groups, err := listCommitters(ctx, admin)
	return cmp.Or(err, eachOf(ctx, admin, groups, visit))
}

func eachOf(ctx context.Context, admin *kadm.Client, groups kadm.ListedGroups, visit func(group string, commits kadm.OffsetResponses)) (failure error) {
	byCoordinator := map[int32][]string{}
	for name, group := range groups {
		byCoordinator[group.Coordinator] = append(byCoordinator[group.Coordinator], name)
	}
	ctx, cancel := share(ctx)
	defer cancel()
	var (
		wg    sync.WaitGroup
		mu    sync.Mutex
		slots = make(chan struct{}, coordinatorsAtOnce)
	)
	for _, names := range byCoordinator {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			for batch := range slices.Chunk(names, groupsPerRequest) {
				fetched := admin.FetchManyOffsets(ctx, batch...)
				mu.Lock()
				for name, group := range fetched {
					failure = cmp.Or(failure, group.Err)
					visit(name, group.Fetched)
				}
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	return failure
}

// listCommitters leaves out share groups, which commit no offsets. It leaves time for the next question if a broker hangs.
func listCommitters(ctx context.Context, admin *kadm.Client) (kadm.ListedGroups, error) {
	ctx, cancel := share(ctx)
	defer cancel()
	return admin.ListGroupsByType(ctx, []string{"classic", "consumer", "streams"})
}
