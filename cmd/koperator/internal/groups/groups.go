// Package groups shows and moves the positions of all types of group, for the kubectl plugin.
package groups

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"koperator.dev/koperator/cmd/koperator/internal/records"
	"koperator.dev/koperator/internal/kafka"
)

// Kafka's names for the types of group.
const (
	typeClassic  = "classic"
	typeConsumer = "consumer"
	typeShare    = kafka.GroupTypeShare
	typeStreams  = "streams"
)

// Group is a group with its members and positions.
type Group struct {
	Name  string `json:"name"`
	Type  string `json:"type"`
	State string `json:"state"`
	Backlog
	Members    []*Member   `json:"members"`
	Partitions []*Position `json:"partitions"`

	coordinator int32
}

// Backlog is what a group has yet to process. A field is nil if Kafka has not told it.
type Backlog struct {
	Lag *int64 `json:"lag"`
	// AgeSeconds estimates how long the oldest unread record has waited.
	AgeSeconds *int64 `json:"ageSeconds"`
}

// Member is a client in a group.
type Member struct {
	ClientID string `json:"clientID"`
	Host     string `json:"host"`
	// Pod is NAMESPACE/NAME, or empty if no Pod that the user can see has the host's address.
	Pod string `json:"pod,omitempty"`

	assigned kadm.TopicsSet
}

// Label names a member as a person finds it.
func (m *Member) Label() string { return cmp.Or(m.Pod, m.ClientID+" at "+m.Host) }

// Position is where a group stands in a partition.
type Position struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	// Offset is that of the next record, or in a share group of the first unfinished one. It is -1 before the first commit.
	Offset int64  `json:"offset"`
	End    *int64 `json:"end"`
	Backlog
	// Members read the partition. Only a share group has several.
	Members []*Member `json:"members,omitempty"`
}

func (p *Position) key() kafka.TopicPartition {
	return kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}
}

// IsShare reports whether the group is a queue.
func (g *Group) IsShare() bool { return g.Type == typeShare }

// Kafka reads and changes groups with one client's permissions.
type Kafka struct {
	client *kgo.Client
	admin  *kadm.Client
}

// New wraps a client.
func New(client *kgo.Client) Kafka { return Kafka{client, kadm.NewClient(client)} }

// List returns the groups that the client may see. With an error, it returns what the other brokers have answered.
func (k Kafka) List(ctx context.Context, now time.Time) ([]*Group, error) {
	listed, err := k.admin.ListGroups(ctx)
	all := groupsOf(listed)
	readErr := k.read(ctx, all)
	found := slices.Collect(maps.Values(all))
	return found, cmp.Or(err, readErr, k.Measure(ctx, now, found...))
}

// Get returns one group, without its backlog.
func (k Kafka) Get(ctx context.Context, name string) (*Group, error) {
	listed, err := k.admin.ListGroups(ctx)
	g, exists := groupsOf(listed)[name]
	if !exists && err != nil {
		return nil, fmt.Errorf("listing groups: %w", err)
	}
	if !exists {
		return nil, records.NotFound("group", name, listed.Groups())
	}
	return g, k.read(ctx, map[string]*Group{name: g})
}

func groupsOf(listed kadm.ListedGroups) map[string]*Group {
	all := map[string]*Group{}
	for name, g := range listed {
		kind := cmp.Or(strings.ToLower(g.GroupType), typeClassic)
		all[name] = &Group{Name: name, Type: kind, State: g.State, coordinator: g.Coordinator, Members: []*Member{}, Partitions: []*Position{}}
	}
	return all
}

func namesOf(all map[string]*Group, types ...string) []string {
	return slices.DeleteFunc(slices.Collect(maps.Keys(all)), func(name string) bool { return !slices.Contains(types, all[name].Type) })
}

// read adds the members and positions. It asks for the members first, so that an empty group's positions are final.
func (k Kafka) read(ctx context.Context, all map[string]*Group) error {
	var describing errgroup.Group
	for _, describe := range []func(context.Context, map[string]*Group) error{k.classicMembers, k.consumerMembers, k.shareMembers, k.streamsMembers} {
		describing.Go(func() error { return describe(ctx, all) })
	}
	memberErr := describing.Wait()
	err := cmp.Or(memberErr, k.commits(ctx, all), k.shareOffsets(ctx, all))
	for _, g := range all {
		g.assign()
	}
	if err != nil {
		return fmt.Errorf("reading groups: %w", err)
	}
	return nil
}

func (k Kafka) commits(ctx context.Context, all map[string]*Group) (failure error) {
	names := namesOf(all, typeClassic, typeConsumer, typeStreams)
	if len(names) == 0 {
		return nil
	}
	for name, fetched := range k.admin.FetchManyOffsets(ctx, names...) {
		failure = cmp.Or(failure, fetched.Err, fetched.Fetched.Error())
		fetched.Fetched.Each(func(o kadm.OffsetResponse) {
			if o.Err == nil {
				all[name].Partitions = append(all[name].Partitions, &Position{Topic: o.Topic, Partition: o.Partition, Offset: o.At})
			}
		})
	}
	return failure
}

// shareOffsets takes the lag from Kafka, because share consumers finish records out of order.
func (k Kafka) shareOffsets(ctx context.Context, all map[string]*Group) error {
	names := namesOf(all, typeShare)
	if len(names) == 0 {
		return nil
	}
	described, failure := kafka.ShareOffsets(ctx, k.client, names)
	for name, d := range described {
		failure = cmp.Or(failure, d.Err)
		for _, partitions := range d.Offsets {
			for _, o := range partitions {
				failure = cmp.Or(failure, o.Err)
				if o.Err != nil {
					continue
				}
				position := &Position{Topic: o.Topic, Partition: o.Partition, Offset: o.StartOffset}
				if o.Lag >= 0 {
					position.Lag = &o.Lag
				}
				all[name].Partitions = append(all[name].Partitions, position)
			}
		}
	}
	return failure
}

// assign joins members and positions. A partition that a member reads is listed before its first commit, too.
func (g *Group) assign() {
	positions := map[kafka.TopicPartition]*Position{}
	for _, p := range g.Partitions {
		positions[p.key()] = p
	}
	for _, m := range g.Members {
		m.assigned.Each(func(topic string, partition int32) {
			key := kafka.TopicPartition{Topic: topic, Partition: partition}
			if positions[key] == nil {
				positions[key] = &Position{Topic: topic, Partition: partition, Offset: -1}
				g.Partitions = append(g.Partitions, positions[key])
			}
			positions[key].Members = append(positions[key].Members, m)
		})
	}
	slices.SortFunc(g.Partitions, func(a, b *Position) int {
		return cmp.Or(strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
}
