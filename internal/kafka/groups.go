package kafka

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Group is a consumer group with its committed offsets.
type Group struct {
	// Members is -1 if it is unknown.
	Members int
	// Commits are by topic.
	Commits map[string][]Commit
}

// Commit is the offset of the next record that a group reads from a partition.
type Commit struct {
	Partition int32
	Offset    int64
}

// Unread counts the offsets after the commit in a log with these bounds. Records that are deleted are no lag.
func (c Commit) Unread(start, end int64) int64 { return max(0, end-max(c.Offset, start)) }

// Groups implements Admin.
func (c *topicAdmin) Groups(ctx context.Context, isChosen func(group string) bool) (map[string]*Group, error) {
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	s, err := c.router.current()
	if err != nil {
		return nil, err
	}
	admin := kadm.NewClient(s.cl)
	listed, listErr := listCommitters(ctx, admin)
	maps.DeleteFunc(listed, func(name string, _ kadm.ListedGroup) bool { return !isChosen(name) })
	groups := make(map[string]*Group, len(listed))
	var commitErr error
	fetchErr := eachOf(ctx, admin, listed, func(name string, responses kadm.OffsetResponses) {
		groups[name] = &Group{Members: -1, Commits: map[string][]Commit{}}
		for topic, offsets := range responses {
			commits, err := commitsOf(offsets)
			if commitErr = cmp.Or(commitErr, err); len(commits) > 0 {
				groups[name].Commits[topic] = commits
			}
		}
	})
	memberErr := cmp.Or(countMembers(ctx, admin, groups), c.countStreamsMembers(ctx, listed, groups))
	if err := cmp.Or(listErr, fetchErr, commitErr, memberErr); err != nil {
		return groups, classified(fmt.Errorf("reading consumer groups: %w", err))
	}
	return groups, nil
}

// commitsOf leaves out the partitions without a commit. It returns none if one of them cannot be read.
func commitsOf(responses map[int32]kadm.OffsetResponse) ([]Commit, error) {
	commits := make([]Commit, 0, len(responses))
	for partition, r := range responses {
		if r.Err != nil {
			return nil, fmt.Errorf("%s-%d: %w", r.Topic, partition, r.Err)
		}
		if r.At >= 0 {
			commits = append(commits, Commit{partition, r.At})
		}
	}
	return commits, nil
}

// countMembers asks with the request of each group protocol in turn, because each answers only for its own groups.
func countMembers(ctx context.Context, admin *kadm.Client, groups map[string]*Group) (failure error) {
	unknown := func() []string {
		return slices.DeleteFunc(slices.Collect(maps.Keys(groups)), func(name string) bool { return groups[name].Members >= 0 })
	}
	for batch := range slices.Chunk(unknown(), groupsPerRequest) {
		described, err := admin.DescribeGroups(ctx, batch...)
		failure = cmp.Or(failure, err)
		for name, g := range described {
			if g.Err == nil && g.State != "Dead" {
				groups[name].Members = len(g.Members)
			}
		}
	}
	for batch := range slices.Chunk(unknown(), groupsPerRequest) {
		described, err := admin.DescribeConsumerGroups(ctx, batch...)
		failure = cmp.Or(failure, err)
		for name, g := range described {
			if g.Err == nil {
				groups[name].Members = len(g.Members)
			}
		}
	}
	return failure
}

// countStreamsMembers asks the coordinators directly, because franz-go does not route StreamsGroupDescribe (KIP-1071).
func (c *topicAdmin) countStreamsMembers(ctx context.Context, listed kadm.ListedGroups, groups map[string]*Group) (failure error) {
	byCoordinator := map[int32][]string{}
	for name := range groups {
		if group := listed[name]; group.ProtocolType == "streams" {
			byCoordinator[group.Coordinator] = append(byCoordinator[group.Coordinator], name)
		}
	}
	for coordinator, names := range byCoordinator {
		resp, err := c.router.askBroker(ctx, coordinator, &kmsg.StreamsGroupDescribeRequest{Groups: names})
		if err != nil {
			failure = cmp.Or(failure, err)
			continue
		}
		for _, g := range resp.(*kmsg.StreamsGroupDescribeResponse).Groups {
			if g.ErrorCode == 0 && groups[g.Group] != nil {
				groups[g.Group].Members = len(g.Members)
			}
		}
	}
	return failure
}
