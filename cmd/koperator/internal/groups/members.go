package groups

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Each type of group describes its members with another request. kadm takes no names to mean all groups.

func (g *Group) addMember(clientID, host string, assigned kadm.TopicsSet) {
	g.Members = append(g.Members, &Member{ClientID: clientID, Host: strings.TrimPrefix(host, "/"), assigned: assigned})
}

func (k Kafka) classicMembers(ctx context.Context, all map[string]*Group) error {
	names := namesOf(all, typeClassic)
	if len(names) == 0 {
		return nil
	}
	described, failure := k.admin.DescribeGroups(ctx, names...)
	for name, d := range described {
		failure = cmp.Or(failure, d.Err)
		for _, m := range d.Members {
			var assigned kadm.TopicsSet
			if assignment, isConsumer := m.Assigned.AsConsumer(); isConsumer {
				for _, topic := range assignment.Topics {
					assigned.Add(topic.Topic, topic.Partitions...)
				}
			}
			all[name].addMember(m.ClientID, m.ClientHost, assigned)
		}
	}
	return failure
}

func (k Kafka) consumerMembers(ctx context.Context, all map[string]*Group) error {
	names := namesOf(all, typeConsumer)
	if len(names) == 0 {
		return nil
	}
	described, failure := k.admin.DescribeConsumerGroups(ctx, names...)
	for name, d := range described {
		failure = cmp.Or(failure, d.Err)
		for _, m := range d.Members {
			all[name].addMember(m.ClientID, m.ClientHost, m.Assignment)
		}
	}
	return failure
}

func (k Kafka) shareMembers(ctx context.Context, all map[string]*Group) error {
	names := namesOf(all, typeShare)
	if len(names) == 0 {
		return nil
	}
	described, failure := k.admin.DescribeShareGroups(ctx, names...)
	for name, d := range described {
		failure = cmp.Or(failure, d.Err)
		for _, m := range d.Members {
			all[name].addMember(m.ClientID, m.ClientHost, m.Assignment)
		}
	}
	return failure
}

// streamsMembers asks the coordinators directly, because franz-go does not route StreamsGroupDescribe (KIP-1071).
func (k Kafka) streamsMembers(ctx context.Context, all map[string]*Group) (failure error) {
	byCoordinator := map[int32][]string{}
	for _, name := range namesOf(all, typeStreams) {
		byCoordinator[all[name].coordinator] = append(byCoordinator[all[name].coordinator], name)
	}
	for coordinator, names := range byCoordinator {
		response, err := (&kmsg.StreamsGroupDescribeRequest{Groups: names}).RequestWith(ctx, k.client.Broker(int(coordinator)))
		if err != nil {
			failure = cmp.Or(failure, err)
			continue
		}
		for _, d := range response.Groups {
			failure = cmp.Or(failure, kerr.ErrorForCode(d.ErrorCode))
			for _, m := range d.Members {
				all[d.Group].addMember(m.ClientID, m.ClientHost, partitionsOf(m.Assignment.ActiveTasks, d.Topology))
			}
		}
	}
	return failure
}

// partitionsOf returns the partitions that Streams tasks read.
func partitionsOf(tasks []kmsg.TaskIDs, topology *kmsg.StreamsGroupDescribeResponseGroupTopology) (assigned kadm.TopicsSet) {
	if topology == nil {
		return nil
	}
	for _, part := range topology.Subtopologies {
		topics := slices.Clone(part.SourceTopics)
		for _, repartitioned := range part.RepartitionSourceTopics {
			topics = append(topics, repartitioned.Topic)
		}
		for _, task := range tasks {
			if task.SubtopologyID != part.SubtopologyID {
				continue
			}
			for _, topic := range topics {
				assigned.Add(topic, task.Partitions...)
			}
		}
	}
	return assigned
}
