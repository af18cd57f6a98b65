package brake

import (
	"cmp"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/tenancy"
	"koperator.dev/koperator/internal/usage"
)

// The quota of a team that is over budget falls to a minimum. That halves with every few points that the team grows anyway, because quotas
// add up over its users and brokers.
const (
	lowestMinimum    = 16 << 10
	pointsPerHalving = 5
	// stopPercent is the use from which a team that still grows at the lowest quota is stopped.
	stopPercent = 150
)

// Sample is what the topics use.
type Sample struct {
	Topics     map[string]usage.Use
	Partitions []kafka.Partition
	// Writes is nil in the first sample, and between steps. The quotas then stay as they are.
	Writes usage.Writes
	// Owners is nil if they are unknown.
	Owners *usage.Owners
}

// NextBudgets returns status.storageBudgets after one more step.
func NextBudgets(kc *v1beta1.KafkaCluster, before []v1beta1.StorageBudgetStatus, s Sample) (next []v1beta1.StorageBudgetStatus) {
	budgets := tenancy.BudgetsInSpec(kc)
	if len(budgets) == 0 {
		return nil
	}
	reported := map[string]tenancy.StorageBudget{}
	for _, b := range before {
		reported[tenancy.StorageBudget(b).Topics()] = tenancy.StorageBudget(b)
	}
	prefixes := tenancy.PrefixesOf(kc)
	byPrefix := usage.Sum(s.Topics, prefixes.Of)
	for _, b := range budgets {
		last := reported[b.Topics()]
		for _, prefix := range b.Prefixes {
			b.UsedBytes += byPrefix[prefix].Stored
		}
		staysOver := last.IsExceeded() && b.Percent() >= 100-slack
		if b.Percent() >= 100 || staysOver {
			b.ProducerByteRate = nextRate(kc, prefixes, last, b, s)
		}
		b.Stopped = isStopped(last, b)
		if b.IsNear() {
			b.Largest = largest(b, prefixes, s)
		}
		if !isNews(last, b) {
			b.UsedBytes, b.Largest = last.UsedBytes, last.Largest
		}
		next = append(next, v1beta1.StorageBudgetStatus(b))
	}
	return next
}

// isStopped spares a team whose budget was lowered, for as long as it does not grow.
func isStopped(last, b tenancy.StorageBudget) bool {
	if last.Stopped {
		return b.Percent() >= stopPercent-slack
	}
	hasGrown := b.UsedBytes-last.UsedBytes >= slack*b.MaxBytes/100
	return b.Percent() >= stopPercent && last.ProducerByteRate == lowestMinimum && hasGrown
}

// StoppedPrefixes returns the topics to which Kafka must refuse writes because of their budgets. A prefix that contains another team's is
// left out, because its ACL would stop that team too.
func StoppedPrefixes(kc *v1beta1.KafkaCluster, budgets []v1beta1.StorageBudgetStatus) (stopped []tenancy.Pattern) {
	for _, b := range budgets {
		for _, prefix := range b.Prefixes {
			all := tenancy.PrefixesOf(kc)
			if !b.Stopped || containsOthers(prefix, b.Prefixes, all) {
				continue
			}
			stopped = append(stopped, tenancy.Pattern{Name: prefix, Prefixed: true})
			// The brokers still write dead letters, because they are super users.
			if deadLetters := tenancy.DeadLetterPrefix + prefix; all.Of(deadLetters) == prefix && !containsOthers(deadLetters, nil, all) {
				stopped = append(stopped, tenancy.Pattern{Name: deadLetters, Prefixed: true})
			}
		}
	}
	return stopped
}

func containsOthers(prefix string, own []string, all tenancy.Prefixes) bool {
	for other := range all {
		if strings.HasPrefix(other, prefix) && !slices.Contains(own, other) {
			return true
		}
	}
	return false
}

// largest names the topics that a team should look at first. One without a KafkaTopic shows nowhere else.
func largest(b tenancy.StorageBudget, prefixes tenancy.Prefixes, s Sample) string {
	var names []string
	for name, use := range s.Topics {
		if use.Stored > 0 && slices.Contains(b.Prefixes, prefixes.Of(name)) {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, func(a, b string) int {
		return cmp.Or(cmp.Compare(s.Topics[b].Stored, s.Topics[a].Stored), cmp.Compare(a, b))
	})
	names = names[:min(len(names), 3)]
	for i, name := range names {
		if s.Owners != nil && !s.Owners.HasResource(name) {
			names[i] += tenancy.WithoutResource
		}
	}
	return strings.Join(names, ", ")
}

// nextRate is the quota of a team that is over its budget.
func nextRate(kc *v1beta1.KafkaCluster, prefixes tenancy.Prefixes, last, b tenancy.StorageBudget, s Sample) int64 {
	if s.Writes == nil {
		return last.ProducerByteRate
	}
	if last.IsExceeded() {
		return max(last.ProducerByteRate/2, minimumFor(kc, b))
	}
	rate := s.Writes.AtBusiestLeader(s.Partitions, func(topic string) bool { return slices.Contains(b.Prefixes, prefixes.Of(topic)) })
	return max(roundUp(rate/2), minimumFor(kc, b))
}

func minimumFor(kc *v1beta1.KafkaCluster, b tenancy.StorageBudget) int64 {
	return max(cluster.MinProducerRate(kc)>>(max(b.Percent()-100, 0)/pointsPerHalving), lowestMinimum)
}

// isNews reports whether a use is worth writing to the status of the cluster, and of all the team's KafkaUsers.
func isNews(last, b tenancy.StorageBudget) bool {
	hasOtherState := last.IsExceeded() != b.IsExceeded() || last.Stopped != b.Stopped
	losesResource := strings.Count(last.Largest, tenancy.WithoutResource) != strings.Count(b.Largest, tenancy.WithoutResource)
	if last.MaxBytes != b.MaxBytes || hasOtherState || losesResource {
		return true
	}
	drift := max(b.UsedBytes-last.UsedBytes, last.UsedBytes-b.UsedBytes)
	hasComeNear := b.IsNear() && !last.IsNear()
	return hasComeNear || drift >= slack*b.MaxBytes/100
}
