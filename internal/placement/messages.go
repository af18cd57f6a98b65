package placement

import (
	"fmt"
	"slices"
)

func (m *model) tooFewBrokers(p *partition, factor, missing int) error {
	fix := "add " + plural(missing, "broker")
	if len(m.task.Destinations) > 0 {
		fix += " to destinationBrokers"
	} else if i := slices.IndexFunc(m.brokers, func(b *broker) bool { return b.State == Down && !b.named && position(p.was, b) < 0 }); i >= 0 {
		fix = fmt.Sprintf("wait until broker %d is back, %s", m.brokers[i].ID, fix)
	}
	return refuse(TooFewBrokers, "partition %s needs %s, but only %d can hold it: %s, or lower the topic's replication factor",
		p.TopicPartition, plural(factor, "broker"), factor-missing, fix)
}

func (m *model) tooFewRacks(p *partition, possible, before int) error {
	fix := "keep or add a broker in each of its racks, or give up a rack with a RemoveBrokers operation that sets destinationBrokers"
	if len(m.task.Destinations) > 0 {
		fix = "add a running broker from another rack to destinationBrokers"
	}
	return refuse(TooFewRacks, "partition %s would be in %s instead of %d: %s", p.TopicPartition, plural(possible, "rack"), before, fix)
}

// HowToMakeRoom ends each message about too little room. Volumes on a shared disk cannot grow, and other files may have filled it.
const HowToMakeRoom = "expand the volumes (or free space on their disk, if they share one), add a broker, or delete data"

func notEnoughRoom(p *partition, where string) error {
	return refuse(NotEnoughRoom, "no broker%s has room for partition %s (%s) without filling a volume beyond %.0f%%: %s",
		where, p.TopicPartition, size(p.Bytes), 100*MaxUtilization, HowToMakeRoom)
}

func plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

func size[T int64 | float64](bytes T) string {
	n, units := float64(bytes), []string{"KiB", "MiB", "GiB", "TiB", "PiB"}
	for n /= 1024; n >= 1024 && len(units) > 1; n /= 1024 {
		units = units[1:]
	}
	return fmt.Sprintf("%.1f %s", n, units[0])
}

func (by measure) format(value float64) string {
	switch by {
	case byTraffic:
		return size(value) + "/s"
	case bySize:
		return size(value)
	}
	return fmt.Sprintf("%.0f", value)
}
