package worker

import (
	"context"
	"maps"
	"slices"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/kafkaclient"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
)

// lookBack is how much older than the newest key an object can be when it appears. Its key is chosen before its upload.
const lookBack = 2 * store.RequestTimeout

// progress follows the objects of all workers.
type progress struct {
	archive archive.Archive
	ledger  *ledger.Ledger
	// seen has the keys within lookBack that the ledger knows.
	seen map[string]bool
}

// load reads the latest intact checkpoint, and the objects since.
func (s *session) load(ctx context.Context, topics []kafkaclient.Topic) (*progress, error) {
	p := &progress{archive: archive.Archive{Reader: s.store, Since: s.since}, seen: map[string]bool{}}
	checkpoints, err := p.archive.Checkpoints(ctx)
	if err != nil {
		return nil, err
	}
	bytes, latest := archive.SizeOf(checkpoints), &format.Checkpoint{}
	checkpoints = slices.DeleteFunc(checkpoints, func(f store.File) bool { return format.TimeOf(f.Key).Before(s.since) })
	for _, file := range slices.Backward(checkpoints) {
		c, err := p.archive.Checkpoint(ctx, file)
		if err == nil {
			latest = c
			break
		}
		if !archive.IsLost(err) {
			return nil, err
		}
	}
	s.latest.Store(latest)
	if err := s.checkSameCluster(ctx, topics); err != nil {
		return nil, err
	}
	p.ledger, s.groups = ledger.New(latest.Progress), latest.Groups
	if _, err := p.follow(ctx); err != nil || s.Index != 0 {
		return p, err
	}
	objects, err := archive.Archive{Reader: s.store}.Objects(ctx, "")
	if err != nil {
		return nil, err
	}
	s.status.update(func(b *task.BackupState) {
		b.Since, b.From, b.Bytes = s.since, archive.WindowOf(checkpoints).From, bytes+archive.SizeOf(objects)
		describe(b, latest)
	})
	s.status.say("resuming")
	return p, nil
}

// follow applies the new objects, and returns their size.
func (p *progress) follow(ctx context.Context) (size int64, _ error) {
	after := format.KeyAt(format.ObjectsDir, format.TimeOf(p.ledger.LastObject).Add(-lookBack))
	files, err := p.archive.Objects(ctx, after)
	if err != nil {
		return 0, err
	}
	maps.DeleteFunc(p.seen, func(key string, _ bool) bool { return key < after })
	err = p.archive.Scan(ctx, slices.DeleteFunc(files, func(f store.File) bool { return p.seen[f.Key] }), func(o archive.Object) error {
		p.ledger.Apply(o.Key, o.Chunks)
		p.seen[o.Key] = true
		size += o.Size
		return nil
	})
	return size, err
}
