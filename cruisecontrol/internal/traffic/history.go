package traffic

import (
	"math"
	"time"

	"koperator.dev/koperator/internal/kafka"
)

// reading is the state of a partition on its leader.
type reading struct {
	kafka.Offsets
	at         time.Duration // since the first sample
	size       int64
	broker     int32
	hasOffsets bool
}

// ratio is a moving average. Both sums decay, so it is accurate from the first value on.
type ratio struct{ sum, per float64 }

func (r *ratio) add(sum, per, decay float64) { r.sum, r.per = r.sum*decay+sum, r.per*decay+per }

func (r *ratio) value() float64 {
	if r.per == 0 {
		return 0
	}
	return r.sum / r.per
}

// history is what is known of one partition.
type history struct {
	leader  int32
	hasLast bool
	last    reading
	// writes are bytes per second, recordSize bytes per record, and fanOut the records read per record written.
	writes, recordSize, fanOut ratio
	// retainedSize stands in for recordSize while retention deletes something between all samples.
	retainedSize float64
	// isCompacted means that the log has shrunk while its start offset stayed. The cleaner may then remove data between all samples, so
	// only brief intervals show the size of its records.
	isCompacted     bool
	briefRecordSize ratio
	// groups is the higher of the last two counts: a group is missing from one sample when its coordinator moves.
	groups int
	// current is the bytes per second in the last interval for which they are known.
	current float64
	// age is the time that writes covers.
	age time.Duration
	// peaks are those of this cycle and the last.
	peaks [2]Rate
}

func (h *history) add(now reading) {
	last := h.last
	if isRecreated := now.hasOffsets && now.End < last.End/2; !h.hasLast || isRecreated {
		*h = history{leader: h.leader, hasLast: true, last: now}
		return
	}
	h.last, h.groups = now, max(last.Groups, now.Groups)
	elapsed := now.at - last.at
	decay := math.Exp(-float64(elapsed) / float64(window))
	// The average begins with the first write, so that a new topic has its rate at once.
	if bytes, isKnown := h.written(last, now, decay); isKnown && (bytes > 0 || h.age > 0) {
		h.writes.add(bytes, elapsed.Seconds(), decay)
		h.current = bytes / max(elapsed, time.Second).Seconds()
		h.age += elapsed
	}
	if now.Groups > 0 && now.Groups == last.Groups && now.Committed >= last.Committed {
		h.fanOut.add(float64(now.Committed-last.Committed), float64(max(now.End-last.End, 0)), decay)
	}
	if now.at/Cycle != last.at/Cycle {
		h.peaks = [2]Rate{{}, h.peaks[0]}
	}
	if h.age >= window { // a shorter average would keep its noise as the peak
		h.peaks[0] = higher(h.peaks[0], h.average())
	}
}

// written returns the bytes appended between two readings: the growth of the log, or, if that has also lost data or is on another
// broker, the new records times their size.
func (h *history) written(last, now reading, decay float64) (bytes float64, isKnown bool) {
	growth, isSameLog := float64(now.size-last.size), now.broker == last.broker
	if !now.hasOffsets || !last.hasOffsets {
		return growth, isSameLog && growth >= 0
	}
	records, hasGrown := float64(now.End-last.End), isSameLog && growth > 0
	if isSameLog && now.Start == last.Start {
		h.noteCompaction(growth, records, now.at-last.at)
	}
	switch {
	case records <= 0:
		return 0, true
	case h.briefRecordSize.per > 0:
		return records * h.briefRecordSize.value(), true
	case hasGrown && now.Start == last.Start:
		h.recordSize.add(growth, records, decay)
		return growth, true
	case h.recordSize.per > 0:
		return records * h.recordSize.value(), true
	case isSameLog && !hasGrown && now.Start > last.Start && now.End > now.Start:
		// Only just after segments were deleted: with DeleteRecords, the start offset runs far ahead of them.
		h.retainedSize = float64(now.size) / float64(now.End-now.Start)
	}
	return records * h.retainedSize, h.retainedSize > 0
}

// noteCompaction takes an interval in which retention has deleted nothing.
func (h *history) noteCompaction(growth, records float64, elapsed time.Duration) {
	// Sizes and offsets are read a moment apart, which distorts the ratio of a few records.
	const leastGrowth, decay = 1 << 20, 0.8
	h.isCompacted = h.isCompacted || growth < 0
	if !h.isCompacted || elapsed > 3*briefInterval {
		return
	}
	if growth >= leastGrowth && records > 0 {
		h.briefRecordSize.add(growth, records, decay)
	}
}

// needsBriefInterval reports whether a compacted log is busy enough to be measured in one.
func (h *history) needsBriefInterval() bool {
	const leastRate = 64 << 10
	return h.isCompacted && h.writes.value() >= leastRate
}

func (h *history) average() Rate { return h.withReads(h.writes.value()) }

// withReads counts each group as at most one reader, because catching up is no lasting load.
func (h *history) withReads(write float64) Rate {
	return Rate{Write: int64(write), Read: int64(write * min(h.fanOut.value(), float64(h.groups)))}
}

func (h *history) rate() Rate { return higher(h.average(), higher(h.peaks[0], h.peaks[1])) }

func higher(a, b Rate) Rate { return Rate{max(a.Write, b.Write), max(a.Read, b.Read)} }
