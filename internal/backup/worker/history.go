package worker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/journal"
	"koperator.dev/koperator/internal/backup/kafkaclient"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/reconcile"
)

// taken is the error of a history that this cluster must not write to.
func taken(text string, args ...any) error {
	return reconcile.WithReason(task.ReasonTaken, fmt.Errorf(text+". Nothing was overwritten", args...))
}

const restoreAdvice = "to get its records back, restore it into a cluster without records: see docs/restore.md. To back up this cluster as it is, choose another prefix or path"

// open continues the destination's newest history, or begins the next one for a cluster that was restored from it.
func (s *session) open(ctx context.Context, destination store.Store) error {
	histories, err := archive.Histories(ctx, destination)
	if err != nil {
		return err
	}
	newest := histories[len(histories)-1]
	origin := s.Journal().Restored
	if origin == nil || origin.Location != s.Location {
		return s.enter(ctx, destination, newest.Number)
	}
	if err := s.yieldToSource(ctx, newest, origin); err != nil {
		return err
	}
	err = s.enter(ctx, destination, newest.Number)
	// A cluster that has started over since its restore no longer has those records.
	hasOutlivedRestore := s.since.After(origin.Planned)
	// A restored cluster can pass for the old one, because no worker ran while its metadata log was shorter.
	isReadable := err == nil || reasonOf(err) == task.ReasonTaken
	if !isReadable || hasOutlivedRestore {
		return err
	}
	if err := s.checkEnded(ctx, newest, origin); err != nil {
		return err
	}
	next := format.History{Version: format.Version, Number: newest.Number + 1, RestoreID: origin.ID, RestoredFrom: origin.Checkpoint}
	packed, err := format.Pack(next)
	if err != nil {
		return err
	}
	if err := destination.Write(ctx, format.HistoryKey(next.Number), packed); err != nil {
		return err
	}
	s.status.say(fmt.Sprintf("began history %d, because the cluster was restored from this destination", next.Number))
	return s.enter(ctx, destination, next.Number)
}

func (s *session) enter(ctx context.Context, destination store.Store, history int) error {
	s.history = history
	s.store = store.In(destination, format.HistoryDir(history))
	request, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	m, err := s.kafka.Metadata(request, func(string) bool { return true })
	if err != nil {
		return ofKafka(err)
	}
	if err := s.claim(request, m.ClusterID); err != nil {
		return err
	}
	return s.load(ctx, m.Topics)
}

func (s *session) archive() archive.Archive { return archive.Archive{Reader: s.store, Since: s.since} }

// load reads the latest intact checkpoint, and the objects since.
func (s *session) load(ctx context.Context, topics []kafkaclient.Topic) error {
	latest, err := s.archive().Latest(ctx)
	if err != nil {
		return err
	}
	s.latest.Store(latest)
	s.groups = latest.Groups
	s.queues = latest.Queues
	if err := s.checkSameCluster(ctx, topics); err != nil {
		return err
	}
	if !s.since.Equal(s.claimed) {
		s.lasting = lasting{claimed: s.since}
	}
	if s.follower == nil || !latest.Time.IsZero() {
		s.follower = archive.NewFollower(latest)
	}
	if _, err := s.follower.Follow(ctx, s.archive()); err != nil || s.Index != 0 {
		return err
	}
	oldest, err := s.archive().Oldest(ctx)
	if err != nil {
		return err
	}
	s.status.update(func(b *task.BackupState) {
		b.Since = s.since
		b.From = oldest
		b.Restored = s.restoreTime()
		describe(b, latest)
	})
	s.status.say("resuming")
	return nil
}

func (s *session) restoreTime() time.Time {
	if origin := s.Journal().Restored; origin != nil {
		return origin.Planned
	}
	return time.Time{}
}

// quietIntervals is for how long after a restore's plan the previous history must stay unchanged.
const quietIntervals = 3

const anotherPlace = "choose another prefix or path"

var errInUse = taken("another cluster has written to the destination since this one was restored from it: %s", anotherPlace)

// yieldToSource keeps a drill from claiming the destination that it was restored from, even if that was emptied.
func (s *session) yieldToSource(ctx context.Context, h archive.History, origin *journal.Origin) error {
	isOwnBackup := origin.Owner.Namespace == s.Namespace && origin.Owner.Name == s.Name
	if origin.Owner.Name != "" && !isOwnBackup {
		return errOtherName(origin.Owner)
	}
	if s.isDrill {
		return errInUse
	}
	owners, err := h.List(ctx, format.OwnersDir, "")
	wasWriting := !s.claimed.IsZero()
	if err != nil || len(owners) > 0 || wasWriting {
		return err
	}
	// A drill in another Kubernetes cluster has the same name. If its source runs, that claims the destination first.
	return s.sleep(ctx, quietIntervals*s.Interval)
}

func errOtherName(owner format.Owner) error {
	return taken("the destination belongs to %s, and only a KafkaBackup of that name can continue there: %s", owner, anotherPlace)
}

// checkEnded keeps a drill or a staging copy from taking the destination away from the cluster that it was copied from.
func (s *session) checkEnded(ctx context.Context, h archive.History, origin *journal.Origin) error {
	owners, err := h.List(ctx, format.OwnersDir, "")
	if err != nil {
		return err
	}
	for _, file := range owners {
		if owner := format.OwnerOf(file.Key); owner.Namespace != s.Namespace || owner.Name != s.Name {
			return errOtherName(owner)
		}
		claimed, err := timeOfClaim(ctx, h, file)
		if err != nil {
			return err
		}
		if claimed.After(origin.Planned) {
			return errInUse
		}
	}
	if s.Index == 0 {
		s.status.update(func(b *task.BackupState) {
			*b = task.BackupState{IsUnmeasured: true, Since: s.Clock.Now(), Restored: origin.Planned}
		})
		s.status.say("waiting to see whether the previous cluster still writes")
	}
	if err := s.sleep(ctx, origin.Planned.Add(quietIntervals*s.Interval).Sub(s.Clock.Now())); err != nil {
		return err
	}
	s.isDrill, err = h.IsWrittenAfter(ctx, origin.Planned)
	if s.isDrill {
		return errInUse
	}
	return err
}

// checkSameCluster fails if the cluster has started over since the latest checkpoint. Its empty topics would displace the backup.
func (s *session) checkSameCluster(ctx context.Context, topics []kafkaclient.Topic) error {
	latest := s.latest.Load()
	exists := func(id string) bool {
		return slices.ContainsFunc(topics, func(t kafkaclient.Topic) bool { return t.ID == id })
	}
	if !ledger.LostAllTopics(latest, exists) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	offset, err := s.kafka.MetadataOffset(ctx) // it fails for a worker from which Kafka merely hides the topics
	if err != nil {
		return ofKafka(err)
	}
	// The finding is stored, because the new metadata log will outgrow the old one.
	mark := store.File{Key: format.KeyAt(format.BreaksDir, latest.Time)}
	marks, err := s.store.List(ctx, format.BreaksDir, "")
	if err != nil {
		return err
	}
	startedOver := taken("the cluster has started over without its topics, and the backup ends at %s: %s", format.Stamp(latest.Time), restoreAdvice)
	if slices.Contains(marks, mark) {
		return startedOver
	}
	if ledger.ContinuesMetadata(latest, offset) {
		return nil
	}
	return errors.Join(startedOver, s.store.Write(ctx, mark.Key))
}

// readMetadataOffset falls back on the last one, because checkpoints must continue while the controllers are down.
func (s *session) readMetadataOffset(ctx context.Context) int64 {
	ctx, cancel := context.WithTimeout(ctx, 2*s.step())
	defer cancel()
	offset, err := s.kafka.MetadataOffset(ctx)
	if err != nil {
		return s.latest.Load().MetadataOffset
	}
	return offset
}
