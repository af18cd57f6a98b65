package archive

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
)

// Verdict is the result of Verify.
type Verdict struct {
	Window               Window
	Checkpoints, Objects int
	Bytes                int64
	// Problems are the damaged files, and the first checkpoint that lacks records.
	Problems []string
	// Broken is the number of checkpoints that cannot be restored, and LatestIntact the key of the latest that can.
	Broken       int
	LatestIntact string
}

// span is a range of offsets that intact chunks cover.
type span struct{ from, to int64 }

type coverage map[format.Stream][]span

func (c coverage) add(chunk format.Chunk) {
	spans := c[chunk.Stream]
	for i, s := range spans {
		if s.from <= chunk.From && chunk.From <= s.to {
			spans[i].to = max(s.to, chunk.To)
			return
		}
	}
	c[chunk.Stream] = append(spans, span{chunk.From, chunk.To})
}

// check follows the chunks in the order of a restore.
func (c coverage) check(checkpoint *format.Checkpoint) error {
	left := RangesOf(checkpoint.Topics...)
	for stream := range maps.Clone(left) {
		for _, s := range c[stream] {
			left.advance([]format.Chunk{{Stream: stream, From: s.from, To: s.to}})
		}
	}
	return left.missing(errors.New("their object is damaged or missing"))
}

// Verify reads every file and checks every checksum, and that each checkpoint has all its records. A worker may run meanwhile.
func (a Archive) Verify(ctx context.Context, progress func(done, total int64)) (Verdict, error) {
	checkpoints, err := a.Checkpoints(ctx)
	if err != nil {
		return Verdict{}, err
	}
	if len(checkpoints) == 0 {
		return Verdict{}, ErrEmpty
	}
	objects, err := a.Objects(ctx, "")
	if err != nil {
		return Verdict{}, err
	}
	v, covered, total := Verdict{}, coverage{}, SizeOf(objects)+SizeOf(checkpoints)
	err = a.Scan(ctx, objects, func(o Object) error {
		progress(v.Bytes, total)
		return v.note(o.File, &v.Objects, a.verifyObject(ctx, o, covered))
	})
	if err != nil {
		return v, err
	}
	// Expiry deletes checkpoints before their objects, so those that are still there must be complete.
	remaining, err := a.Checkpoints(ctx)
	if err != nil {
		return v, err
	}
	checkpoints = slices.DeleteFunc(remaining, func(f store.File) bool { return f.Key > checkpoints[len(checkpoints)-1].Key })
	v.Window = WindowOf(checkpoints)
	for _, file := range checkpoints {
		progress(v.Bytes, total)
		if err := a.verifyCheckpoint(ctx, file, covered, &v); err != nil {
			return v, err
		}
	}
	return v, nil
}

// note counts a file, unless it has just expired, and returns only an error of the destination.
func (v *Verdict) note(file store.File, count *int, err error) error {
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil
	case errors.Is(err, format.ErrDamaged):
		v.Problems = append(v.Problems, err.Error())
	case err != nil:
		return err
	}
	*count++
	v.Bytes += file.Size
	return nil
}

func (a Archive) verifyObject(ctx context.Context, o Object, covered coverage) (damage error) {
	if o.Err != nil {
		return o.Err
	}
	data, err := a.Read(ctx, o.Key, 0, o.Size)
	if err != nil {
		return err
	}
	for _, c := range o.Chunks {
		if _, err := c.Batches(data[c.Position:][:c.Size]); err != nil {
			damage = fmt.Errorf("reading %s: %w", o.Key, err)
			continue
		}
		covered.add(c)
	}
	return damage
}

func (a Archive) verifyCheckpoint(ctx context.Context, file store.File, covered coverage, v *Verdict) error {
	checkpoint, err := a.Checkpoint(ctx, file)
	if errors.Is(err, format.ErrDamaged) {
		v.Broken++
	}
	if failure := v.note(file, &v.Checkpoints, err); err != nil {
		return failure
	}
	err = covered.check(checkpoint)
	if err == nil {
		v.LatestIntact = file.Key
		return nil
	}
	if v.Broken++; v.Broken == 1 {
		v.Problems = append(v.Problems, fmt.Sprintf("at %s, %v", format.Stamp(checkpoint.Time), err))
	}
	return nil
}

func SizeOf(files []store.File) (size int64) {
	for _, f := range files {
		size += f.Size
	}
	return size
}
