package kafkaclient

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/kafka"
)

const groupsPerRequest = 200

// GroupNames are by what a group stores.
type GroupNames struct {
	Committers, Queues []string
	// Active have members.
	Active []string
}

// ListGroups names the groups whose coordinators are online.
func (c *Client) ListGroups(ctx context.Context) (names GroupNames, _ error) {
	listed, err := c.Admin.ListGroups(ctx)
	if err != nil {
		return names, fmt.Errorf("listing consumer groups: %w", err)
	}
	for _, g := range listed.Sorted() {
		if strings.EqualFold(g.GroupType, kafka.GroupTypeShare) {
			names.Queues = append(names.Queues, g.Group)
		} else {
			names.Committers = append(names.Committers, g.Group)
		}
		if g.State != "Empty" && g.State != "Dead" {
			names.Active = append(names.Active, g.Group)
		}
	}
	return names, nil
}

// Groups reads the offsets of consumer groups in the selected topics.
func (c *Client) Groups(ctx context.Context, all []string, isSelected func(topic string) bool) (groups []format.Group, _ error) {
	for names := range slices.Chunk(all, groupsPerRequest) {
		fetched := c.Admin.FetchManyOffsets(ctx, names...)
		for _, name := range names {
			group, err := groupOf(name, fetched[name], isSelected)
			if err != nil {
				return nil, fmt.Errorf("reading the offsets of group %s: %w", name, err)
			}
			if len(group.Offsets) > 0 {
				groups = append(groups, group)
			}
		}
	}
	return groups, nil
}

// Unlisted returns the previous groups that still exist, although they are not in the current list. Kafka silently omits a group while
// its coordinator is offline. Such a group keeps its previous offsets.
func (c *Client) Unlisted(ctx context.Context, previous, current []format.Group, isSelected func(topic string) bool) (groups []format.Group) {
	missing := map[string]format.Group{}
	for _, g := range previous {
		missing[g.Name] = g
	}
	for _, g := range current {
		delete(missing, g.Name)
	}
	if len(missing) == 0 {
		return nil
	}
	names := slices.Sorted(maps.Keys(missing))
	fetched := c.Admin.FetchManyOffsets(ctx, names...)
	for _, name := range names {
		response, isAnswered := fetched[name]
		group, err := groupOf(name, response, isSelected)
		if err != nil || !isAnswered {
			group = format.Group{Name: name, Offsets: missing[name].Offsets, Stale: true}
		}
		if len(group.Offsets) > 0 {
			groups = append(groups, group)
		}
	}
	return groups
}

func groupOf(name string, response kadm.FetchOffsetsResponse, isSelected func(topic string) bool) (format.Group, error) {
	group := format.Group{Name: name}
	if errors.Is(response.Err, kerr.GroupIDNotFound) { // a share group, or one that was just deleted
		return group, nil
	}
	for _, o := range response.Fetched.Sorted() {
		if !isSelected(o.Topic) {
			continue
		}
		if o.Err != nil {
			return group, o.Err
		}
		if o.At >= 0 {
			group.Offsets = append(group.Offsets, format.Offset{Topic: o.Topic, Partition: o.Partition, Offset: o.At, Metadata: o.Metadata})
		}
	}
	return group, response.Err
}

// Commit sets a group's offsets. They get no leader epoch, because a consumer would take the new cluster's lower one for a truncation.
func (c *Client) Commit(ctx context.Context, group format.Group) error {
	var offsets kadm.Offsets
	for _, o := range group.Offsets {
		offsets.Add(kadm.Offset{Topic: o.Topic, Partition: o.Partition, At: o.Offset, LeaderEpoch: -1, Metadata: o.Metadata})
	}
	err := c.Admin.CommitAllOffsets(ctx, group.Name, offsets)
	if errors.Is(err, kerr.UnknownMemberID) {
		return hasMembers(group.Name)
	}
	if err != nil {
		return fmt.Errorf("committing the offsets of group %s: %w", group.Name, err)
	}
	return nil
}

// ErrHasMembers means that Kafka takes a group's positions only once its members have stopped.
var ErrHasMembers = errors.New("stop its consumers, so that its positions can be restored")

func hasMembers(group string) error {
	return fmt.Errorf("group %s has members: %w", group, ErrHasMembers)
}
