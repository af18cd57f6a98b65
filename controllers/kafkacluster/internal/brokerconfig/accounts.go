package brokerconfig

import (
	"context"
	"slices"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/brake"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/usage"
)

// accounts are what the teams used when the volumes were last measured.
type accounts struct {
	meter      usage.Meter
	namespaces map[string]usage.Use
	budgets    []v1beta1.StorageBudgetStatus
	// stepped is when the budgets' quotas could last change. A pass that fails is repeated sooner than a step.
	stepped time.Time
}

// Namespaces returns the use of each namespace.
func (m *Memory) Namespaces() map[string]usage.Use { return m.accounts.namespaces }

// Budgets returns status.storageBudgets, which stays as it is until a broker has reported its replicas.
func (p Pass) Budgets() []v1beta1.StorageBudgetStatus {
	switch {
	case !p.hasBudgets():
		return nil
	case !p.Memory.accounts.meter.HasSample():
		return p.Resource.Status.StorageBudgets
	}
	return p.Memory.accounts.budgets
}

func (p Pass) hasBudgets() bool {
	return slices.ContainsFunc(p.Resource.Spec.AllowedNamespaces, func(e v1beta1.AllowedNamespaces) bool { return e.MaxStorage != nil })
}

// account attributes a sample to the teams, and takes the next step with their budgets. The KafkaUsers' controller applies the quotas.
func (p Pass) account(ctx context.Context, dirs map[int32][]kafka.LogDir, at time.Time) brake.Writers {
	if len(dirs) == 0 {
		return brake.Writers{}
	}
	a, before := &p.Memory.accounts, p.Budgets()
	isStep := a.meter.HasSample() && at.Sub(a.stepped).Abs() >= brake.Step
	writes := a.meter.Read(p.Kafka.Partitions, dirs, at)
	sample := brake.Sample{Topics: a.meter.Topics(p.Kafka, writes), Partitions: p.Kafka.Partitions}
	if isStep {
		sample.Writes, a.stepped = writes, at
	}
	owners, err := reconcile.OwnersOf(ctx, p.API.Client, p.Resource)
	reconcile.LogOutcome(ctx, "finding the namespaces of topics", err)
	sample.Owners = owners
	a.budgets = brake.NextBudgets(p.Resource, before, sample)
	a.namespaces = usage.Sum(sample.Topics, owners.Namespace)
	return brake.Writers{Owners: owners, Writes: writes, Dirs: dirs}
}
