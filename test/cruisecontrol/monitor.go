package cruisecontrol

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"koperator.dev/koperator/test/cruisecontrol/internal/javajson"
)

// interval is a time in which the load of a share of the partitions was measured.
type interval struct {
	from, to time.Time
	coverage float64
}

// samplingPeriod is how often it is noted that measuring goes on.
const samplingPeriod = 5 * time.Second

// samples are the times in which Kafka's load was measured.
type samples []interval

// extend adds an interval, or lengthens the last one if it continues that.
func (s *samples) extend(from, to time.Time, coverage float64) {
	if last := len(*s) - 1; last >= 0 && (*s)[last].to.Equal(from) && (*s)[last].coverage == coverage {
		(*s)[last].to = to
		return
	}
	*s = append(*s, interval{from, to, coverage})
}

// coverage is the largest share of the partitions that was measured in a time.
func (s samples) coverage(from, to time.Time) float64 {
	most := 0.0
	for _, i := range s {
		if i.from.Before(to) && i.to.After(from) {
			most = max(most, i.coverage)
		}
	}
	return most
}

// monitor is Cruise Control's load monitor.
type monitor struct {
	p       *process
	started time.Time
	// since is when measuring was last noted, or zero while nothing is measured.
	since time.Time
	// paused, and why it was or is no longer.
	paused bool
	reason string
}

func (m *monitor) start(p *process) {
	*m = monitor{p: p, started: p.now, reason: "N/A"}
	m.update()
	p.every(samplingPeriod, m.update)
}

func (m *monitor) loading() bool {
	return m.p.now.Before(m.started.Add(m.p.opts.Config.LoadingTime))
}

// measures tells whether partitions are measured now. They are not while replicas move, and not for any broker as long as the
// capacity of one is unknown.
func (m *monitor) measures() bool {
	isSuspended := m.loading() || m.paused || m.p.executor.moving()
	return !isSuspended && m.coverage() > 0 && m.unknownBroker() < 0
}

func (m *monitor) coverage() float64 { return 1 - m.p.opts.Config.Unreported }

// unknownBroker is a broker without capacity, or -1.
func (m *monitor) unknownBroker() int32 {
	unknown := int32(-1)
	for id := range m.p.metadata.Brokers {
		if _, _, known := m.p.opts.Config.Capacity.of(id); !known && (unknown < 0 || id < unknown) {
			unknown = id
		}
	}
	return unknown
}

// update keeps what was measured since the last time.
func (m *monitor) update() {
	switch measures := m.measures(); {
	case measures && m.since.IsZero():
		m.since = m.p.now
	case measures:
		m.p.samples.extend(m.since, m.p.now, m.coverage())
		m.since = m.p.now
	default:
		m.since = time.Time{}
	}
}

// stop keeps what was measured until a death.
func (m *monitor) stop() { m.update() }

// window is a finished window, with the share of the partitions that it covers.
type window struct {
	end      time.Time
	coverage float64
}

// windows are newest first. Only a sample finishes a window, so they outlast any silence.
func (m *monitor) windows() []window {
	samples, length := m.p.samples, m.p.opts.Config.PartitionMetricsWindow
	if len(samples) == 0 {
		return nil
	}
	var all []window
	end := samples[len(samples)-1].to.Truncate(length)
	for ; len(all) < m.p.opts.Config.NumPartitionMetricsWindows && end.After(samples[0].from); end = end.Add(-length) {
		all = append(all, window{end, samples.coverage(end.Add(-length), end)})
	}
	return all
}

// minCoverage is min.valid.partition.ratio, as Koperator sets it.
const minCoverage = 0.95

func (m *monitor) validWindows() int {
	return len(slices.DeleteFunc(m.windows(), func(w window) bool { return w.coverage < minCoverage }))
}

// wrapped is an exception as it comes out of a plan.
const wrapped = "com.linkedin.kafka.cruisecontrol.exception.KafkaCruiseControlException: "

// ready is why there can be no plan.
func (m *monitor) ready() error {
	if m.loading() {
		return errText("%sjava.lang.IllegalStateException: Unable to generate proposal since load monitor is in LOADING state.", wrapped)
	}
	if m.validWindows() == 0 {
		return errText("%s", wrapped+m.noWindow())
	}
	return nil
}

func (m *monitor) noWindow() string {
	return fmt.Sprintf("com.linkedin.cruisecontrol.exception.NotEnoughValidWindowsException: There is no window available in range [-1, %d] (index [1, -1]). Window index (current: 0, oldest: 0).",
		m.p.now.UnixMilli())
}

// capacityError is why the capacity of brokers cannot be told; estimation lets them have that of the entry "-1".
func (m *monitor) capacityError(estimation bool) error {
	for id := range m.p.metadata.Brokers {
		if _, estimated, known := m.p.opts.Config.Capacity.of(id); !known || estimated && !estimation {
			return errText("com.linkedin.kafka.cruisecontrol.exception.BrokerCapacityResolutionException: Unable to resolve capacity of broker %d. "+
				"Either (1) adding the default broker capacity (via adding capacity for broker -1 and allowing capacity estimation) or (2) adding missing broker's capacity in /config/capacity.json.", id)
		}
	}
	return nil
}

// pause ends measuring, resume begins it again.
func (m *monitor) pause(reason string) {
	m.paused, m.reason = true, reason
	m.update()
}

func (m *monitor) resume(reason string) {
	m.paused, m.reason = false, reason
	m.update()
}

// phase is the state's name. Sampling takes the first second of each minute.
func (m *monitor) phase() string {
	switch {
	case m.loading():
		return "LOADING"
	case m.paused:
		return "PAUSED"
	case m.p.now.Second() == 0:
		return "SAMPLING"
	}
	return "RUNNING"
}

// state is MonitorState.
func (m *monitor) state(verbose bool) javajson.Object {
	phase, windows := m.phase(), m.windows()
	state := javajson.Object{
		"state": phase, "trained": false, "trainingPct": 0.0, "numMonitoredWindows": len(windows), "numFlawedPartitions": 0,
		"numValidPartitions": 0, "numTotalPartitions": 0, "monitoringCoveragePct": 0.0,
	}
	switch phase {
	case "LOADING":
		state["numFlawedPartitions"] = -1
		state["loadingProgressPct"] = 100 * float64(m.p.now.Sub(m.started)) / float64(m.p.opts.Config.LoadingTime)
	case "RUNNING", "PAUSED":
		state["reasonOfLatestPauseOrResume"] = m.reason
	}
	monitored, best := javajson.Object{}, 0.0
	for _, w := range windows {
		monitored[strconv.FormatInt(w.end.UnixMilli(), 10)], best = w.coverage, max(best, w.coverage)
	}
	if best > 0 && phase != "LOADING" {
		n := len(m.p.metadata.Partitions)
		state["numValidPartitions"], state["numTotalPartitions"], state["monitoringCoveragePct"] = int(best*float64(n)), n, 100*best
	}
	if verbose {
		state["monitoredWindows"] = monitored
	}
	return state
}
