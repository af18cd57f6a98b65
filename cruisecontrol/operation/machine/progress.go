package machine

import (
	"fmt"
	"slices"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/cruisecontrol/internal/progress"
	"koperator.dev/koperator/internal/reconcile"
)

// phaseNames are the parts of an execution.
var phaseNames = map[client.ExecutorPhase]string{
	client.InterBrokerReplicaMovementInProgress: "InterBroker",
	client.IntraBrokerReplicaMovementInProgress: "IntraBroker",
	client.LeaderMovementInProgress:             "Leadership",
	client.StoppingExecution:                    "Stopping",
}

// progress enters a phase of the execution.
func (m *machine) progress(phase string) *v1beta1.OperationProgress {
	if m.status.Progress == nil {
		m.status.Progress = &v1beta1.OperationProgress{LastAdvance: timeOf(m.Now)}
	}
	p := m.status.Progress
	if p.Phase != phase {
		p.Phase = phase
		p.LastAdvance = timeOf(m.Now)
	}
	return p
}

func (m *machine) noteAdvance() {
	if m.status.Progress == nil {
		m.status.Progress = &v1beta1.OperationProgress{}
	}
	m.status.Progress.LastAdvance = timeOf(m.Now)
}

func (m *machine) lastAdvance() time.Time {
	if m.status.Progress == nil || m.status.Progress.LastAdvance == nil {
		return m.Now
	}
	return m.status.Progress.LastAdvance.Time
}

// advance notes how far the execution is.
func (m *machine) advance() {
	t, e := m.task(), m.Seen.Executor
	phase, moving := phaseNames[e.Phase]
	if !m.isExecuted() || !moving {
		phase = "Planning"
	} else if t.ExecutingSince == nil {
		t.ExecutingSince = timeOf(m.Now)
	}
	p := m.progress(phase)
	m.count(p, e)
	m.yes(v1beta1.ConditionExecuting, phase, "Cruise Control is executing the proposal")
	m.wait(whileBusy, "%s", describeProgress(p))
	m.checkStalled(p)
	if m.tuningError != "" {
		m.say("%s; %s", m.message, m.tuningError)
	}
}

// part is one part of an execution, with its weight: data in MB, and a little for each movement.
type part struct{ weight, done float64 }

// count copies the executor's counters, which cover only its current phase.
func (m *machine) count(p *v1beta1.OperationProgress, e *client.ExecutorState) {
	before := *p
	proposal := m.status.Proposal
	if proposal == nil {
		proposal = &v1beta1.OperationProposal{}
	}
	inter := part{weight: float64(proposal.DataToMove/megabyte) + float64(proposal.ReplicaMovements)}
	intra := part{weight: float64(proposal.IntraBrokerDataToMove/megabyte) + float64(proposal.IntraBrokerReplicaMovements)}
	leaders := part{weight: 0.1 * float64(proposal.LeaderMovements)}
	switch p.Phase {
	case "InterBroker":
		p.PartitionsTotal, p.PartitionsFinished = int32(e.NumTotalPartitionMovements), int32(e.NumFinishedPartitionMovements)
		p.PartitionsInProgress = int32(e.NumInProgressPartitionMovements)
		p.DataTotal, p.DataMoved = e.TotalDataToMove*megabyte+proposal.IntraBrokerDataToMove, e.FinishedDataMovement*megabyte
		if isMeasured(&m.Facts) {
			p.DataTotal, p.DataMoved = m.Copies.Total+proposal.IntraBrokerDataToMove, m.Copies.Copied
		}
		inter = part{
			float64(p.DataTotal-proposal.IntraBrokerDataToMove)/megabyte + float64(p.PartitionsTotal), float64(p.DataMoved)/megabyte + float64(p.PartitionsFinished),
		}
	case "IntraBroker":
		inter.done = inter.weight
		intra = part{
			float64(e.TotalIntraBrokerDataToMove) + float64(e.NumTotalIntraBrokerPartitionMovements),
			float64(e.FinishedIntraBrokerDataMovement) + float64(e.NumFinishedIntraBrokerPartitionMovements),
		}
		p.PartitionsTotal = proposal.ReplicaMovements + int32(e.NumTotalIntraBrokerPartitionMovements)
		p.PartitionsFinished = proposal.ReplicaMovements + int32(e.NumFinishedIntraBrokerPartitionMovements)
		p.PartitionsInProgress = int32(e.NumInProgressIntraBrokerPartitionMovements)
		p.DataTotal = proposal.DataToMove + e.TotalIntraBrokerDataToMove*megabyte
		p.DataMoved = proposal.DataToMove + e.FinishedIntraBrokerDataMovement*megabyte
	case "Leadership":
		inter.done, intra.done = inter.weight, intra.weight
		leaders = part{0.1 * float64(e.NumTotalLeadershipMovements), 0.1 * float64(e.NumFinishedLeadershipMovements)}
		p.LeadersTotal, p.LeadersFinished = int32(e.NumTotalLeadershipMovements), int32(e.NumFinishedLeadershipMovements)
		p.DataMoved, p.PartitionsFinished, p.PartitionsInProgress = p.DataTotal, p.PartitionsTotal, 0
	default:
		return
	}
	m.noteProgress(p, &before, inter, intra, leaders)
}

// noteProgress derives the percentage, the speed and the ETA from new counters.
func (m *machine) noteProgress(p, before *v1beta1.OperationProgress, parts ...part) {
	var whole part
	for _, one := range parts {
		whole.weight, whole.done = whole.weight+one.weight, whole.done+one.done
	}
	if whole.weight > 0 {
		p.Percent = max(p.Percent, min(int32(100*whole.done/whole.weight), 99))
	}
	hasAdvanced := p.PartitionsFinished != before.PartitionsFinished || p.LeadersFinished != before.LeadersFinished
	switch {
	case !isMeasured(&m.Facts):
		hasAdvanced = hasAdvanced || p.DataMoved != before.DataMoved
		m.noteRate(p, before)
	case !hasJustBegun(p):
		p.Rate = m.Copies.Rate
	}
	if hasAdvanced {
		p.LastAdvance = timeOf(m.Now)
	}
	if isMeasured(&m.Facts) {
		noteGain(p, m.Copies)
	}
	m.estimate(p)
}

// isMeasured reports whether the log sizes cover the whole plan. Otherwise, progress comes from the engine's counters.
func isMeasured(f *Facts) bool {
	if f.Copies.Total == 0 || len(f.Record.Moves) == 0 || f.Record.Moves[0].Old == nil {
		return false
	}
	return f.Record.Engine == v1beta1.EngineBuiltIn || !isForVolumes(f.Operation)
}

// noteGain counts it as an advance when a copy gains on its source, but not when it merely grows.
func noteGain(p *v1beta1.OperationProgress, copies progress.Reading) {
	if p != nil && p.LastAdvance != nil && copies.GainedAt.After(p.LastAdvance.Time) {
		p.LastAdvance = timeOf(copies.GainedAt)
	}
}

// hasJustBegun is true for the first few bytes: nearly empty partitions finish first, and would give an ETA of days.
func hasJustBegun(p *v1beta1.OperationProgress) bool {
	return p.DataMoved < min(p.DataTotal/100, 16*megabyte)
}

// noteRate updates the moving average of the speed.
func (m *machine) noteRate(p, before *v1beta1.OperationProgress) {
	if before.LastAdvance == nil || p.DataMoved <= before.DataMoved || hasJustBegun(p) {
		return
	}
	seconds := m.Now.Sub(before.LastAdvance.Time).Seconds()
	if seconds < 1 {
		return
	}
	rate := float64(p.DataMoved-before.DataMoved) / seconds
	if before.Rate > 0 {
		const weight = 0.3
		rate = weight*rate + (1-weight)*float64(before.Rate)
	}
	p.Rate = int64(rate)
}

// estimate sets the ETA, if the rate is known.
func (m *machine) estimate(p *v1beta1.OperationProgress) {
	p.ETASeconds = nil
	if p.Rate > 0 && m.Copies.Stalled == nil && p.DataTotal >= p.DataMoved {
		seconds := (p.DataTotal - p.DataMoved) / p.Rate
		p.ETASeconds = &seconds
	}
}

const reasonNotCatchingUp = "NotCatchingUp"

// checkStalled sets the Stalled condition.
func (m *machine) checkStalled(p *v1beta1.OperationProgress) {
	switch stalled := m.Copies.Stalled; {
	case stalled != nil:
		m.yes(v1beta1.ConditionStalled, reasonNotCatchingUp, "the copy of %s on broker %d is not catching up: %s",
			stalled.TopicPartition, stalled.Broker, stallAdvice(&m.Facts, *stalled))
	case m.Now.Sub(m.lastAdvance()) > stalledAfter:
		m.yes(v1beta1.ConditionStalled, "NoAdvance", "no partition has finished moving since %s%s", clock(p.LastAdvance.Time), m.stallHints())
	default:
		m.no(v1beta1.ConditionStalled, "Advancing", "data is moving")
		return
	}
	m.say("%s", m.conditionMessage(v1beta1.ConditionStalled))
}

// stallAdvice says how to make a copy catch up.
func stallAdvice(f *Facts, stalled progress.Replica) string {
	const check = "check the brokers' logs, disks and network"
	switch p, rate := progress.NewIndex(f.Kafka).Partition(stalled.TopicPartition), f.Operation.Spec.ReplicationThrottle; {
	case p != nil && p.Leader < 0:
		return "the partition has no leader, so recover one of its brokers"
	case !f.Kafka.Serves(stalled.Broker), p != nil && slices.Contains(p.Offline, stalled.Broker):
		return "it is offline, so recover the broker or its volume"
	case rate != nil:
		return fmt.Sprintf("raise the throttle of %s (replicationThrottle), or %s", rate, check)
	}
	return "reduce the topic's traffic, or " + check
}

// stallHints lists possible causes of a stall.
func (m *machine) stallHints() string {
	if m.Kafka == nil {
		return ""
	}
	fenced, behind := 0, 0
	for _, b := range m.Kafka.Brokers {
		if b.Fenced {
			fenced++
		}
	}
	for i := range m.Kafka.Partitions {
		if p := &m.Kafka.Partitions[i]; len(p.ISR) < len(p.Replicas) {
			behind++
		}
	}
	return fmt.Sprintf("; offline brokers: %d, under-replicated partitions: %d", fenced, behind)
}

func describeProgress(p *v1beta1.OperationProgress) string {
	switch p.Phase {
	case "InterBroker":
		return fmt.Sprintf("moving replicas between brokers: %d of %d partitions done, %d in progress", p.PartitionsFinished, p.PartitionsTotal, p.PartitionsInProgress)
	case "IntraBroker":
		return fmt.Sprintf("moving replicas between volumes: %d of %d done, %d in progress", p.PartitionsFinished, p.PartitionsTotal, p.PartitionsInProgress)
	case "Leadership":
		return fmt.Sprintf("moving leaders: %d of %d done", p.LeadersFinished, p.LeadersTotal)
	case "Stopping":
		return "Cruise Control is stopping"
	}
	return planningAgain
}

// summary returns the one-line summary, or nil if it is empty. An empty object applied over a non-empty one becomes null, which the
// API server rejects.
func (m *machine) summary() *v1beta1.OperationSummary {
	if s := m.describeSummary(); *s != (v1beta1.OperationSummary{}) {
		return s
	}
	return nil
}

func (m *machine) describeSummary() *v1beta1.OperationSummary {
	message := m.message
	if message == "" && m.status.Summary != nil && m.status.Phase == m.Operation.Status.Phase {
		message = m.status.Summary.Message
	}
	s := &v1beta1.OperationSummary{Message: reconcile.Shorten(message, maxSummary)}
	p := m.status.Progress
	if p == nil {
		if m.status.Phase == v1beta1.OperationSucceeded {
			s.Progress = "100%"
		}
		return s
	}
	s.Progress = fmt.Sprintf("%d%%", p.Percent)
	if p.DataTotal > 0 {
		s.Moved = moved(p.DataMoved, p.DataTotal)
	}
	if p.ETASeconds != nil && !m.status.Phase.IsFinished() && m.status.Phase == v1beta1.OperationExecuting {
		s.ETA = roughly(time.Duration(*p.ETASeconds) * time.Second)
	}
	return s
}

// moved formats progress, such as 5.0/17.8 GiB.
func moved(part, whole int64) string {
	unit, _ := unitOf(whole)
	return fmt.Sprintf("%.1f/%s", float64(part)/unit, dataSize(whole))
}

// dataSize formats bytes as MiB or GiB.
func dataSize(bytes int64) string {
	unit, name := unitOf(bytes)
	return fmt.Sprintf("%.1f %s", float64(bytes)/unit, name)
}

func unitOf(bytes int64) (unit float64, name string) {
	if bytes < 1<<30 {
		return 1 << 20, "MiB"
	}
	return 1 << 30, "GiB"
}

// roughly formats a duration with at most two units.
func roughly(d time.Duration) string {
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%ds", int(d.Seconds()))
	case d < time.Hour:
		return fmt.Sprintf("%dm", int(d.Minutes()))
	case d < 48*time.Hour:
		return fmt.Sprintf("%dh%dm", int(d.Hours()), int(d.Minutes())%60)
	}
	return fmt.Sprintf("%dd%dh", int(d.Hours())/24, int(d.Hours())%24)
}
