package recovery

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"koperator.dev/koperator/internal/kafka/metadatalog"
	"koperator.dev/koperator/internal/properties"
)

type partitionID struct {
	topic  metadatalog.UUID
	number int32
}

// election gives a partition a leader and an ISR that have its data. Kafka could not record that disks were lost together with the quorum.
// It might elect an empty replica, and the others would truncate their logs to match.
type election struct {
	partitionID
	leader int32
	isr    []int32
}

// holders are the brokers that have a partition on disk, with the latest leader epoch of each.
type holders map[int32]int32

func (h holders) among(ids []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(ids), func(id int32) bool { _, has := h[id]; return !has })
}

func (p *plan) planElections(serving []int32) {
	found := map[partitionID]holders{}
	for _, n := range p.nodes {
		for _, v := range n.volumes {
			for _, r := range v.replicas {
				if found[r.partitionID] == nil {
					found[r.partitionID] = holders{}
				}
				if !r.isFuture {
					found[r.partitionID][n.ID] = r.leaderEpoch
				}
			}
		}
	}
	for topicID, topic := range p.source.log.Topics {
		for _, partition := range topic.Partitions {
			id := partitionID{topicID, partition.Number}
			isr, lost := survivingISR(partition, found[id], serving)
			if slices.Contains(isr, partition.Leader) {
				p.elections = append(p.elections, election{id, partition.Leader, isr})
			} else if len(isr) > 0 {
				p.elections, lost = append(p.elections, election{id, isr[0], isr}), cmp.Or(lost, lossLeader)
			}
			if len(isr) > 0 && len(found[id].among(partition.Replicas)) < len(partition.Replicas) && p.electsUncleanly(topic.Name) {
				lost = lossElection
			}
			if lost != "" {
				p.lose(lost, "%s-%d", topic.Name, partition.Number)
			}
		}
	}
}

func (p *plan) electsUncleanly(topic string) bool {
	const key = "unclean.leader.election.enable"
	log := p.source.log
	return strings.EqualFold(cmp.Or(log.TopicConfig(topic)[key], log.BrokerConfig("")[key], properties.Values(p.source.Config)[key]), "true")
}

// survivingISR returns a partition's new ISR, or nil to leave it to Kafka, and the kind of loss if acknowledged records may be gone.
func survivingISR(p metadatalog.Partition, found holders, serving []int32) (isr []int32, lost string) {
	rare := ptr.Deref(p.Rare, metadatalog.Rare{})
	left, isr := found.among(p.Replicas), found.among(p.ISR)
	// A broker that went down with the controllers may have lost its page cache.
	if up := slices.DeleteFunc(slices.Clone(isr), func(id int32) bool { return !slices.Contains(serving, id) }); len(up) > 0 {
		isr = up
	}
	eligible := slices.IndexFunc(left, func(id int32) bool { return slices.Contains(rare.Eligible, id) })
	switch {
	case len(left) == 0:
		return nil, lossTotal
	case len(left) == len(p.Replicas) && len(isr) == len(p.ISR):
		return nil, ""
	case len(isr) > 0:
		return isr, ""
	case eligible >= 0:
		return []int32{left[eligible]}, ""
	}
	// Within an epoch, a replica that was still being added has probably copied less.
	best := slices.MaxFunc(left, func(a, b int32) int {
		return cmp.Or(cmp.Compare(found[a], found[b]), cmp.Compare(slices.Index(rare.Adding, b), slices.Index(rare.Adding, a)))
	})
	return []int32{best}, lossUnclean
}

// findStrays applies the rule of Kafka's LogManager: the topic ID is unknown, or the partition is not assigned to the broker.
func (p *plan) findStrays(n *node, v *volume) (names []string) {
	for _, r := range v.replicas {
		partitions := ptr.Deref(p.source.log.Topics[r.topic], metadatalog.Topic{}).Partitions
		at, exists := slices.BinarySearchFunc(partitions, r.number, func(p metadatalog.Partition, number int32) int { return cmp.Compare(p.Number, number) })
		if !exists || !slices.Contains(partitions[at].Replicas, n.ID) {
			names = append(names, r.name)
			p.lose(lossStray, "%s on broker %d", r.name, n.ID)
		}
	}
	return names
}
