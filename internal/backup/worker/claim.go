package worker

import (
	"context"
	"errors"
	"slices"
	"time"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
)

// The claim is a destination's first file, and has the time when it was written. If it disappears, the files after it may have gone too.
// So workers build only on what was written since the present claim.

// claim makes sure that no other backup uses the destination. Each would expire the other's objects.
func (s *session) claim(ctx context.Context, clusterID string) (err error) {
	s.owner = format.Owner{ClusterID: clusterID, Namespace: s.Namespace, Name: s.Name}
	if s.since, err = s.readClaim(ctx, s.store); !errors.Is(err, errClaimLost) {
		return err
	}
	if err := s.store.Write(ctx, s.owner.Key(), s.Clock.Now().UTC().AppendFormat(nil, format.ClaimTime)); err != nil {
		return err
	}
	s.since, err = s.readClaim(ctx, s.store) // another may have arrived at the same time
	return err
}

var errClaimLost = errors.New("files were deleted from the destination, so everything is copied again")

func (s *session) readClaim(ctx context.Context, from store.Reader) (time.Time, error) {
	owners, err := from.List(ctx, format.OwnersDir, "")
	if err != nil {
		return time.Time{}, err
	}
	if i := slices.IndexFunc(owners, func(f store.File) bool { return f.Key != s.owner.Key() }); i >= 0 {
		return time.Time{}, taken("the destination belongs to %s, and this cluster's ID is %s: %s", format.OwnerOf(owners[i].Key), s.owner.ClusterID, restoreAdvice)
	}
	if len(owners) == 0 {
		return time.Time{}, errClaimLost
	}
	return timeOfClaim(ctx, from, owners[0])
}

func timeOfClaim(ctx context.Context, from store.Reader, claim store.File) (time.Time, error) {
	text, err := from.Read(ctx, claim.Key, 0, min(claim.Size, int64(len(format.ClaimTime))))
	since, _ := time.Parse(format.ClaimTime, string(text)) // without a time, all files count
	return since, err
}

// checkClaim ends the session if the destination was emptied.
func (s *session) checkClaim(ctx context.Context, from store.Reader) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	since, err := s.readClaim(ctx, from)
	if err != nil || since.Equal(s.since) {
		return err
	}
	// Another worker has written the claim again, or has started together with this one.
	return errSessionOver
}

// endsClaim tells the findings of checkClaim from its failures.
func endsClaim(err error) bool {
	return errors.Is(err, errClaimLost) || errors.Is(err, errSessionOver) || reasonOf(err) == task.ReasonTaken
}

// watchClaim is for a worker that writes no checkpoints, and may have nothing to upload.
func (s *session) watchClaim(ctx context.Context) error {
	for s.sleep(ctx, s.untilSlot(s.uploadOffset())) == nil {
		if err := s.checkClaim(ctx, s.store); err != nil {
			return err
		}
		s.status.note(ofSession, nil)
	}
	return ctx.Err()
}
