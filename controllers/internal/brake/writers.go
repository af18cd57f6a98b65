package brake

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/tenancy"
	"koperator.dev/koperator/internal/usage"
)

const (
	// mostGroups and mostNames are the limits of status.diskBrake.writers.
	mostGroups, mostNames = 16, 10
	// settlingSteps is how long a lower quota takes to show in full: it passes through the KafkaUsers' controller and Kafka's window.
	settlingSteps = 3
)

// Writers tell who fills the volumes. A group is a team's prefix, or a topic without one.
type Writers struct {
	// Throttled is the last decision.
	Throttled []v1beta1.ThrottledWriters
	// Owners is nil if they are unknown. Only KafkaUsers can be throttled singly.
	Owners     *usage.Owners
	Writes     usage.Writes
	Partitions []kafka.Partition
	Dirs       map[int32][]kafka.LogDir
}

// to returns what each group writes to a volume.
func (w Writers) to(v Volume) map[string]int64 {
	rates := map[string]int64{}
	for name, rate := range w.partitionsOn(v) {
		rates[w.Owners.Group(name.Topic).String()] += rate
	}
	return rates
}

// throttleHeaviest lowers the quotas of as few groups as make the filling volumes last, and reports whether there are such groups. A group stays
// throttled until the brake is released. The result has the lowest quota first.
func (g *Gauge) throttleHeaviest(full []Volume, w Writers, least, ceiling int64) (_ []v1beta1.ThrottledWriters, isEnough bool) {
	if !g.knowsGrowth() || w.Owners == nil {
		return w.Throttled, false
	}
	before := map[string]int64{}
	for _, t := range w.Throttled {
		before[t.Topics] = t.ProducerByteRate
	}
	rates, isEnough := maps.Clone(before), true
	for _, v := range full {
		if !v.seen.Equal(g.last) || !v.fillsSoon() {
			continue
		}
		groups, suffice := g.heaviest(v, w, before, least)
		isEnough = isEnough && suffice
		for _, group := range groups {
			if rates[group] = max(w.halve(group, before[group]), least); rates[group] != before[group] {
				g.lowered = g.looks
			}
		}
	}
	if !slices.ContainsFunc(full, Volume.isNearBudget) {
		for group, rate := range rates {
			rates[group] = max(rate, min(2*rate, ceiling))
		}
	}
	all := w.inStatus(rates, least)
	return all[:min(len(all), mostGroups)], isEnough && len(all) <= mostGroups
}

// heaviest chooses the groups whose writes are too many for a volume. Those that are throttled come first: they would write the most if
// they could. If no choice is enough, it returns only these.
func (g *Gauge) heaviest(v Volume, w Writers, throttled map[string]int64, least int64) (chosen []string, isEnough bool) {
	rates, excess := w.to(v), v.growth[0]-v.budget()
	isSettling := g.looks < g.lowered+settlingSteps
	var others []string
	for group, rate := range rates {
		switch quota := throttled[group]; {
		case quota == 0:
			others = append(others, group)
		case quota > least || isSettling:
			chosen, excess = append(chosen, group), excess-rate
		}
	}
	slices.SortFunc(others, func(a, b string) int { return cmp.Or(cmp.Compare(rates[b], rates[a]), cmp.Compare(a, b)) })
	var added []string
	for _, group := range others[:min(len(others), mostGroups)] {
		if excess <= 0 || len(w.Owners.Throttleable(tenancy.ParsePattern(group))) == 0 {
			break
		}
		added, excess = append(added, group), excess-rates[group]
	}
	if excess > 0 {
		return chosen, false
	}
	return append(chosen, added...), true
}

// halve returns half of a group's quota, or of what it writes if it has none.
func (w Writers) halve(group string, quota int64) int64 {
	if quota > 0 {
		return quota / 2
	}
	return roundUp(w.Writes.AtBusiestLeader(w.Partitions, func(topic string) bool { return w.Owners.Group(topic).String() == group }) / 2)
}

func (w Writers) inStatus(rates map[string]int64, least int64) (all []v1beta1.ThrottledWriters) {
	for group, rate := range rates {
		users := w.Owners.Throttleable(tenancy.ParsePattern(group))
		all = append(all, v1beta1.ThrottledWriters{Topics: group, Users: users[:min(len(users), mostNames)], ProducerByteRate: max(rate, least)})
	}
	slices.SortFunc(all, func(a, b v1beta1.ThrottledWriters) int {
		return cmp.Or(cmp.Compare(a.ProducerByteRate, b.ProducerByteRate), cmp.Compare(a.Topics, b.Topics))
	})
	return all
}

func describe(heavy []v1beta1.ThrottledWriters) string {
	first := heavy[0]
	text := fmt.Sprintf("the writers of %s (%.200s) are throttled to %s", first.Topics, reconcile.List(first.Users, 2), resource.NewQuantity(first.ProducerByteRate, resource.BinarySI))
	if len(heavy) > 1 {
		text += ", more as in status.diskBrake.writers"
	}
	return text
}
