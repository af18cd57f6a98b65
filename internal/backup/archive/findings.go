package archive

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
)

// Findings returns those of the present claim. They are empty if their file is lost, because the first worker finds the same again.
func (a Archive) Findings(ctx context.Context) (format.Findings, error) {
	none := format.Findings{Version: format.Version, Since: a.Since}
	files, err := a.List(ctx, format.FindingsDir, "")
	i := slices.IndexFunc(files, func(file store.File) bool { return file.Key == format.FindingsKey })
	if err != nil || i < 0 {
		return none, err
	}
	var stored format.Findings
	packed, err := a.Read(ctx, format.FindingsKey, 0, files[i].Size)
	if err == nil {
		err = format.Unpack(packed, &stored)
	}
	if err != nil && !IsLost(err) {
		return none, err
	}
	if err != nil || !stored.Since.Equal(a.Since) {
		return none, nil
	}
	return stored, nil
}

// Inspection is the result of reading a whole file. Corrupt is nil if it is intact, gone or archived.
type Inspection struct {
	Key        string
	Corrupt    *format.CorruptFile
	IsArchived bool
}

// Inspect verifies every checksum in an object or a checkpoint. It fails only if the destination does.
func (a Archive) Inspect(ctx context.Context, file store.File) (Inspection, error) {
	found := format.CorruptFile{Key: file.Key}
	var err error
	if strings.HasPrefix(file.Key, format.CheckpointsDir) {
		_, err = a.Checkpoint(ctx, file)
	} else {
		_, found.Chunks, err = a.verifyChunks(ctx, file)
	}
	if errors.Is(err, format.ErrDamaged) {
		return Inspection{Key: file.Key, Corrupt: &found}, nil
	}
	if errors.Is(err, store.ErrArchived) {
		return Inspection{Key: file.Key, IsArchived: true}, nil
	}
	if IsLost(err) { // it has expired, or a survey misses it
		err = nil
	}
	return Inspection{Key: file.Key}, err
}

// Reinspect is Inspect for a file whose size may have changed.
func (a Archive) Reinspect(ctx context.Context, key string) (Inspection, error) {
	var found store.File
	at := format.TimeOf(key)
	err := a.files(path.Dir(key)+"/", at, at.Add(time.Nanosecond))(ctx, func(file store.File) error {
		if file.Key == key {
			found = file
		}
		return nil
	})
	if err != nil || found.Key == "" {
		return Inspection{Key: key}, err
	}
	return a.Inspect(ctx, found)
}

// inspectionMemory leaves a worker's memory to its copy. It has room for two full objects.
const inspectionMemory = 36 << 20

// checkpointGrowth is about how much larger a checkpoint is once it is decoded.
const checkpointGrowth = 30

// InspectAll continues a verification after its last file. admit is asked before each download, and can delay it or end the call.
func (a Archive) InspectAll(ctx context.Context, v format.Verification, admit func(store.File) bool, visit func(Inspection)) (isComplete bool, _ error) {
	unverified := func(ctx context.Context, emit func(store.File) error) error { return a.unverified(ctx, v, emit) }
	return a.inspectEach(ctx, unverified, admit, visit)
}

// InspectBetween is InspectAll for a directory's files between two times, in order.
func (a Archive) InspectBetween(ctx context.Context, dir string, from, until time.Time, admit func(store.File) bool, visit func(Inspection)) (isComplete bool, _ error) {
	return a.inspectEach(ctx, a.files(dir, from, until), admit, visit)
}

func (a Archive) inspectEach(ctx context.Context, all source[store.File], admit func(store.File) bool, visit func(Inspection)) (isComplete bool, _ error) {
	files := func(ctx context.Context, emit func(store.File) error) error {
		err := all(ctx, func(file store.File) error {
			if !admit(file) {
				return errDone
			}
			return emit(file)
		})
		isComplete = err == nil
		return err
	}
	reads := pipeline[store.File, Inspection]{work: a.Inspect, memory: inspectionMemory, size: func(file store.File) int64 {
		if strings.HasPrefix(file.Key, format.CheckpointsDir) {
			return checkpointGrowth * file.Size
		}
		return file.Size
	}}
	err := reads.run(ctx, files, func(i Inspection) error {
		visit(i)
		return nil
	})
	return isComplete && err == nil, err
}

// unverified emits the checkpoints, and then the objects day by day, the latest day first: Kafka may still have its records, while old
// objects may expire before their turn.
func (a Archive) unverified(ctx context.Context, v format.Verification, emit func(store.File) error) error {
	const day = 24 * time.Hour
	resuming := func(file store.File) error {
		if file.Key <= v.LastFile {
			return nil
		}
		return emit(file)
	}
	last := format.TimeOf(v.LastFile)
	dir, until, next := format.CheckpointsDir, v.Began, v.Began.Truncate(day)
	if strings.HasPrefix(v.LastFile, format.ObjectsDir) {
		dir = format.ObjectsDir
		until = earlier(last.Truncate(day).Add(day), v.Began)
		next = last.Truncate(day).Add(-day)
	}
	if err := a.files(dir, last, until)(ctx, resuming); err != nil {
		return err
	}
	oldest, err := a.first(ctx, format.ObjectsDir, time.Time{}, v.Began)
	if err != nil || oldest.Key == "" {
		return err
	}
	for ; next.Add(day).After(format.TimeOf(oldest.Key)); next = next.Add(-day) {
		if err := a.files(format.ObjectsDir, next, earlier(next.Add(day), v.Began))(ctx, emit); err != nil {
			return err
		}
	}
	return nil
}
