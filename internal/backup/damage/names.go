package damage

import (
	"maps"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/internal/backup/format"
)

// MostNamed bounds the corrupted files in the findings, each of which can have thousands of chunks.
const MostNamed = 200

// LimitNames forgets the names of the files that were found first, and keeps what they have lost. It takes findings whose holes a survey
// has just computed up to the object lastSurveyed, because only those say what an object without a readable index has lost.
func LimitNames(f format.Findings, lastSurveyed string) format.Findings {
	surplus := len(f.Corrupt) - MostNamed
	if surplus <= 0 {
		return f
	}
	var named []format.CorruptFile
	var lost format.Unnamed
	needsHoles := false
	for _, file := range f.Corrupt[:surplus] {
		switch {
		case strings.HasPrefix(file.Key, format.CheckpointsDir):
			lost = withCheckpoint(lost, format.TimeOf(file.Key))
		case len(file.Chunks) > 0:
			for _, c := range file.Chunks {
				lost.Ranges = append(lost.Ranges, format.Hole{Stream: c.Stream, From: c.From, To: c.To})
			}
		case file.Key <= lastSurveyed:
			needsHoles = true
		default:
			named = append(named, file)
		}
	}
	if needsHoles {
		lost.Ranges = append(lost.Ranges, f.Holes...)
	}
	f.Corrupt = append(named, f.Corrupt[surplus:]...)
	f.Unnamed = merge(f.Unnamed, lost)
	return f
}

// Spoiled returns the corrupted files, and one without a key for the records that the unnamed ones have lost.
func Spoiled(f format.Findings) []format.CorruptFile {
	var rest format.CorruptFile
	for _, r := range unnamedOf(f).Ranges {
		rest.Chunks = append(rest.Chunks, format.Chunk{Stream: r.Stream, From: r.From, To: r.To})
	}
	return append(slices.Clip(f.Corrupt), rest)
}

// BeginPass returns the findings at the start of a verification. The first one is urgent, because no file has been read yet.
func BeginPass(f format.Findings, now time.Time) format.Findings {
	f.UnnamedBefore = unnamedOf(f)
	f.Unnamed = format.Unnamed{}
	last := f.Verification
	f.Verification = format.Verification{Began: now, Ended: last.Ended, IsUrgent: last.Ended.IsZero(), ArchivedBefore: last.Archived}
	return f
}

// EndPass returns them at its end. If it has read every file, it has found again whatever is still corrupted.
func EndPass(f format.Findings, now time.Time) format.Findings {
	v := f.Verification
	if v.Archived == 0 {
		f.UnnamedBefore = format.Unnamed{}
	}
	f.Verification = format.Verification{Began: v.Began, Ended: now.Add(time.Nanosecond), Archived: v.Archived}
	return f
}

func unnamedOf(f format.Findings) format.Unnamed { return merge(f.Unnamed, f.UnnamedBefore) }

// merge keeps one range for each stream, as holes do, so its size does not depend on the number of files.
func merge(a, b format.Unnamed) format.Unnamed {
	ranges := map[format.Stream]format.Hole{}
	for _, r := range slices.Concat(a.Ranges, b.Ranges) {
		known, exists := ranges[r.Stream]
		if !exists {
			known = r
		}
		ranges[r.Stream] = format.Hole{Stream: r.Stream, From: min(known.From, r.From), To: max(known.To, r.To)}
	}
	a.Ranges = slices.Collect(maps.Values(ranges))
	return withCheckpoint(withCheckpoint(a, b.From), b.Until)
}

func withCheckpoint(u format.Unnamed, at time.Time) format.Unnamed {
	if at.IsZero() {
		return u
	}
	if u.From.IsZero() || at.Before(u.From) {
		u.From = at
	}
	if at.After(u.Until) {
		u.Until = at
	}
	return u
}
