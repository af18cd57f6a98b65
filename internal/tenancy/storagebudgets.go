package tenancy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/units"
)

// nearBudgetPercent is the use from which a team is warned.
const nearBudgetPercent = 80

// StorageBudget is an entry of status.storageBudgets.
type StorageBudget v1beta1.StorageBudgetStatus

// BudgetsInSpec returns the budgets without their use. Entries that own the same prefixes share the largest.
func BudgetsInSpec(kc *v1beta1.KafkaCluster) (budgets []StorageBudget) {
	positions := map[string]int{}
	for i := range kc.Spec.AllowedNamespaces {
		entry := &kc.Spec.AllowedNamespaces[i]
		if entry.MaxStorage == nil || len(entry.Owns) == 0 {
			continue
		}
		b := StorageBudget{Prefixes: slices.Sorted(slices.Values(texts(entry.Owns))), MaxBytes: entry.MaxStorage.Value()}
		if at, isKnown := positions[b.Topics()]; isKnown {
			budgets[at].MaxBytes = max(budgets[at].MaxBytes, b.MaxBytes)
			continue
		}
		positions[b.Topics()] = len(budgets)
		budgets = append(budgets, b)
	}
	return budgets
}

// TightestBudget returns the most used budget in the status that has one of the prefixes. It is the zero value if there is none.
func TightestBudget(kc *v1beta1.KafkaCluster, prefixes ...string) (tightest StorageBudget) {
	for _, status := range kc.Status.StorageBudgets {
		b := StorageBudget(status)
		applies := slices.ContainsFunc(b.Prefixes, func(prefix string) bool { return slices.Contains(prefixes, prefix) })
		if applies && b.isTighterThan(tightest) {
			tightest = b
		}
	}
	return tightest
}

func (b StorageBudget) isTighterThan(other StorageBudget) bool {
	if b.IsExceeded() != other.IsExceeded() {
		return b.IsExceeded()
	}
	return b.Percent() >= other.Percent()
}

// Topics names the budget by its patterns.
func (b StorageBudget) Topics() string { return strings.Join(b.Prefixes, "*, ") + "*" }

// Percent is the use, rounded down.
func (b StorageBudget) Percent() int64 { return 100 * b.UsedBytes / max(b.MaxBytes, 1) }

// IsNear reports whether the team should act.
func (b StorageBudget) IsNear() bool { return b.Percent() >= nearBudgetPercent }

// IsExceeded stays true until the use is clearly below the budget again.
func (b StorageBudget) IsExceeded() bool { return b.ProducerByteRate > 0 }

// String describes the use.
func (b StorageBudget) String() string {
	return fmt.Sprintf("the topics %.300s use %d%% of their storage budget (%s of %s)", b.Topics(), b.Percent(), units.FormatBytes(b.UsedBytes), units.FormatBytes(b.MaxBytes))
}

// WithoutResource marks a topic in Largest.
const WithoutResource = " (no KafkaTopic)"

// Advice tells a team what to do. Retention spares the segment that is being written, and a deleted KafkaTopic keeps its topic by default.
func (b StorageBudget) Advice() string {
	advice := "lower their retention.ms and segment.ms (the open segments go only after that retention), " +
		"delete a KafkaTopic that has deletionPolicy: Delete, or ask the KafkaCluster's owner to raise maxStorage"
	if b.Largest != "" {
		advice += fmt.Sprintf(". The largest: %.200s", b.Largest)
	}
	if strings.Contains(b.Largest, WithoutResource) {
		advice += ". To change or delete a topic without a KafkaTopic, create one with its name first"
	}
	return advice
}

// Throttle is a producer quota for the writers of a Group.
type Throttle struct {
	Topics Pattern
	Rate   int64
	Cause  string
}

// Throttles returns those of the disk brake and the storage budgets, the lowest first.
func Throttles(kc *v1beta1.KafkaCluster) (all []Throttle) {
	for _, w := range kc.Status.DiskBrake.HeaviestWriters() {
		all = append(all, Throttle{ParsePattern(w.Topics), w.ProducerByteRate, w.Topics + " is filling a volume"})
	}
	for _, b := range kc.Status.StorageBudgets {
		if !StorageBudget(b).IsExceeded() {
			continue
		}
		for _, prefix := range b.Prefixes {
			all = append(all, Throttle{Pattern{Name: prefix, Prefixed: true}, b.ProducerByteRate, prefix + "* is over budget"})
		}
	}
	slices.SortStableFunc(all, func(a, b Throttle) int { return cmp.Compare(a.Rate, b.Rate) })
	return all
}
