package fencing

import (
	"cmp"
	"fmt"
	"slices"

	"koperator.dev/koperator/internal/kafka"
)

// whySpared says what harm it could do to fence a broker, or nothing.
func whySpared(f Facts, h *History, b Broker) string {
	return cmp.Or(whyISRNeeds(f, b), whyRackWaits(f, h, b))
}

// whyISRNeeds names a partition whose ISR might not survive the fencing. Kafka would then elect a replica that lacks records, if unclean
// election is on, where it would otherwise sit out a short outage. Each ISR must therefore keep a member that neither replica can fence.
func whyISRNeeds(f Facts, b Broker) string {
	survivors := map[int32]bool{}
	for _, other := range f.unfenced() {
		survivors[other.ID] = !f.isSuspect(other) && other.Contact.Reach == kafka.Answers
	}
	survives := func(id int32) bool { return survivors[id] }
	for _, p := range f.Partitions {
		if !slices.Contains(p.ISR, b.ID) || slices.ContainsFunc(p.ISR, survives) {
			continue
		}
		if p.Replicas == 1 {
			return fmt.Sprintf("it has the only replica of %s-%d. For fast failover, raise that topic's replication factor", p.Topic, p.Partition)
		}
		return fmt.Sprintf("%s-%d has no in-sync replica on a broker that responds", p.Topic, p.Partition)
	}
	return ""
}

// whyRackWaits names a broker in another rack that goes first. Failures in several racks at once are more often the network's or the
// controller's than the brokers'. Of the suspects, the rack of the one that fell silent first has its turn, which does not change with time.
func whyRackWaits(f Facts, h *History, b Broker) string {
	first := b
	for _, other := range f.Brokers {
		if other.rack() != b.rack() && h.isNewlyFenced(other, f.Now) {
			return fmt.Sprintf("broker %d in another rack has just been fenced", other.ID)
		}
		if !other.Fenced && f.isSuspect(other) && other.fellSilentBefore(first) {
			first = other
		}
	}
	if first.rack() != b.rack() {
		return fmt.Sprintf("broker %d in another rack fell silent first", first.ID)
	}
	return ""
}

// rack is what the broker fails with. Without racks, each worker node counts as one.
func (b Broker) rack() string { return cmp.Or(b.Rack, b.Worker) }

func (b Broker) fellSilentBefore(other Broker) bool {
	if b.UnheardFor == other.UnheardFor {
		return b.ID < other.ID
	}
	if other.isLooking() {
		return false
	}
	return b.isLooking() || b.UnheardFor > other.UnheardFor
}
