package brokerconfig

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/brake"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/usage"
)

// brakeMemory lacks the brake's rate, which is read from Kafka for each decision.
type brakeMemory struct {
	gauge brake.Gauge
	// status is the result of the last decision.
	status *v1beta1.DiskBrakeStatus
	// decided is the time of the last decision, and looked that of the last look at the volumes that have little room.
	decided, looked time.Time
	// stepped is the time of the last decision that could change the quotas.
	stepped time.Time
	// isEngaged means that Kafka has, or may have, a quota of the brake.
	isEngaged bool
	// measuresUsers means that Kafka has the quotas that spec.metrics.users needs.
	measuresUsers bool
	// unmeasured are the brokers that were serving, and reported no usage, when it was last measured.
	unmeasured []int32
}

// Unmeasured returns the serving brokers whose disk usage is unknown.
func (m *Memory) Unmeasured() []int32 { return m.brake.unmeasured }

// NearlyFull returns the volumes that were nearly full when they were last measured.
func (m *Memory) NearlyFull() []brake.Volume { return m.brake.gauge.NearlyFull() }

// RunningOut returns the names of a broker's volumes that were about to fill when they were last measured.
func (m *Memory) RunningOut(broker int32) []string { return m.brake.gauge.RunningOut(broker) }

// Brake measures the volumes, and throttles or stops producers while one is nearly full.
// It returns the brake's status, which stays as it is until Kafka has been asked.
func (p Pass) Brake(ctx context.Context) (_ *v1beta1.DiskBrakeStatus, err error) {
	m := &p.Memory.brake
	if m.decided.IsZero() {
		m.status = p.Resource.Status.DiskBrake
	}
	if p.Kafka == nil || !p.Any(isServingBroker) {
		return m.status, nil
	}
	reserve := brake.ForReserves(p.Inputs.Cluster)
	if p.isBrakeDue(reserve) || p.fillsTooFast(ctx) {
		err = p.adjustBrake(ctx, reserve)
	}
	p.API.Again(p.untilDecision())
	if len(p.endangered()) > 0 {
		p.API.Again(m.gauge.Patience() - p.API.Clock.Since(m.looked).Abs())
	}
	return m.status, err
}

func (p Pass) measuresUsers() bool {
	return p.Resource.Spec.Metrics != nil && len(p.Resource.Spec.Metrics.Users) > 0
}

func isServingBroker(n *snapshot.Node) bool { return n.Broker && n.State.Serves() }

func (p Pass) isBrakeDue(reserve *v1beta1.DiskBrakeStatus) bool {
	m := &p.Memory.brake
	return brake.Stricter(m.status, reserve) != m.status || m.measuresUsers != p.measuresUsers() || p.untilDecision() <= 0
}

// untilDecision is a step while there may be something to decide. Otherwise it is longer, because a sample lists every replica.
func (p Pass) untilDecision() time.Duration {
	m, interval := &p.Memory.brake, brake.FarthestLook
	if m.isEngaged || len(m.gauge.NearlyFull()) > 0 || p.hasBudgets() || m.gauge.IsNear(cluster.DiskBrake(p.Resource)) {
		interval = brake.Step
	}
	return interval - p.API.Clock.Since(m.decided).Abs()
}

func (p Pass) endangered() []int32 {
	if cluster.DiskBrake(p.Resource) == nil {
		return nil
	}
	return slices.DeleteFunc(p.Memory.brake.gauge.Endangered(), func(id int32) bool { return p.Node(id) == nil || !isServingBroker(p.Node(id)) })
}

// fillsTooFast looks at the volumes that could fill before the next decision.
func (p Pass) fillsTooFast(ctx context.Context) bool {
	m, brokers := &p.Memory.brake, p.endangered()
	if len(brokers) == 0 || p.API.Clock.Since(m.looked).Abs() < m.gauge.Patience() {
		return false
	}
	m.looked = p.API.Clock.Now()
	dirs, err := p.Admin.LogDirs(ctx, brokers)
	reconcile.LogOutcome(ctx, "measuring volumes", err)
	return slices.ContainsFunc(p.volumesIn(dirs, nil), func(v brake.Volume) bool { return m.gauge.NeedsDecision(v, m.looked) })
}

func (p Pass) volumesIn(dirs map[int32][]kafka.LogDir, writes usage.Writes) (volumes []brake.Volume) {
	for _, n := range p.Nodes {
		for _, dir := range dirs[n.ID] {
			if dir.Err == nil && dir.TotalBytes > 0 {
				volumes = append(volumes, brake.VolumeOf(n.Node, &dir, writes))
			}
		}
	}
	return volumes
}

func (p Pass) adjustBrake(ctx context.Context, reserve *v1beta1.DiskBrakeStatus) error {
	m, spec := &p.Memory.brake, cluster.DiskBrake(p.Resource)
	writers, err := p.measureVolumes(ctx)
	if err != nil {
		return err
	}
	quotas, err := p.Admin.Quotas(ctx)
	if err != nil {
		return err
	}
	before := brake.RateIn(quotas[desired.BrakeUser])
	writers.Throttled = m.status.HeaviestWriters()
	measured := m.status // Kafka averages over 11 seconds, so a quota needs a step to show its effect
	if before == 0 || p.API.Clock.Since(m.stepped).Abs() >= brake.Step {
		measured, m.stepped = m.gauge.Next(spec, before, writers), p.API.Clock.Now()
	}
	next := brake.Stricter(reserve, measured).WithWriters(measured.HeaviestWriters())
	stopped, stopErr := p.stopWriters(ctx, writers)
	next = m.gauge.WithStops(next, stopped, cluster.MinProducerRate(p.Resource))
	m.decided, m.isEngaged = p.API.Clock.Now(), before > 0 || next != nil // a change whose answer is lost may be a step too
	if err := p.changeQuotas(ctx, quotas, next.Rate(), reserve != nil); err != nil {
		return errors.Join(stopErr, err)
	}
	m.status, m.measuresUsers = next, p.measuresUsers()
	return stopErr
}

// changeQuotas changes those of client IDs first, because the brake's rate in Kafka tells that they may need a change.
func (p Pass) changeQuotas(ctx context.Context, quotas kafka.Quotas, rate int64, isOnReserve bool) error {
	if p.Memory.brake.isEngaged {
		ofClients, err := p.Admin.ClientQuotas(ctx)
		if changes := brake.ClientChanges(ofClients, rate); err == nil && len(changes) > 0 {
			err = p.Admin.AlterClientQuotas(ctx, changes...)
		}
		if err != nil {
			return err
		}
	}
	changes := brake.Changes(quotas, rate, isOnReserve)
	maps.Copy(changes, brake.MeterChanges(quotas, p.measuresUsers()))
	brake.ExemptionChanges(quotas, changes)
	if len(changes) == 0 {
		return nil
	}
	return p.Admin.AlterQuotas(ctx, changes)
}

// measureVolumes goes on without the brokers that do not answer, because the volumes of the others keep filling. The status names them.
func (p Pass) measureVolumes(ctx context.Context) (_ brake.Writers, failures error) {
	m := &p.Memory.brake
	m.looked = p.API.Clock.Now() // the time of the sample, because a dead broker delays the result but not the others' answers
	dirs, err := p.Admin.LogDirs(ctx, p.IDs(isServingBroker))
	reconcile.LogOutcome(ctx, "measuring volumes", err)
	m.unmeasured = p.IDs(func(n *snapshot.Node) bool { _, hasAnswered := dirs[n.ID]; return isServingBroker(n) && !hasAnswered })
	writers := p.account(ctx, dirs, m.looked)
	writers.Partitions = p.Kafka.Partitions
	volumes := p.volumesIn(dirs, writers.Writes)
	silent := p.IDs(func(n *snapshot.Node) bool { _, hasAnswered := dirs[n.ID]; return n.Broker && !hasAnswered })
	m.gauge.See(volumes, silent, m.looked)
	m.gauge.ForgetRemoved(p.Cluster.Cluster)
	for _, measured := range volumes {
		if v := p.Node(measured.Broker).Volume(measured.Name); brake.EndsRelease(v, measured) {
			failures = errors.Join(failures, p.API.Annotate(ctx, v.PVC, inventory.AnnotationReleaseReserve, ""))
		}
	}
	return writers, failures
}
