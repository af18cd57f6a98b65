// Package worker copies a share of a cluster's partitions into a destination. The first worker also writes checkpoints, and expires old ones.
//
// Workers meet only in the destination, and keep no other state. A session reads from it where the copies end, and continues there. A
// failure ends the session once its records are uploaded, so recovery from an error is the same as recovery from a crash.
package worker

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/utils/clock"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/journal"
	"koperator.dev/koperator/internal/backup/kafkaclient"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
)

const (
	// sessionLength is how long renewed credentials can go unread.
	sessionLength = time.Hour
	// requestTimeout bounds a Kafka request, with its retries.
	requestTimeout = 20 * time.Second
	// uploadGrace is how long uploads continue when the worker stops. It is within the Pod's grace period.
	uploadGrace = 4 * time.Second
)

// Worker runs a Copy task.
type Worker struct {
	task.Worker
	// Kafka and Store connect, and read the credentials again each time.
	Kafka  func() (*kafkaclient.Client, error)
	Store  func() (store.Store, error)
	Clock  clock.Clock
	Report func(task.Report)
	// Location is task.LocationOf the destination.
	Location string
	// Journal, CAs and Rack read the files in task.ClusterDir.
	Rack    func() string
	Journal func() journal.Journal
	CAs     func() []string

	status status
	lasting
	// confirmed is the last session, if it found its history to be this cluster's. Nothing expires while the cluster may be lost.
	confirmed atomic.Pointer[session]
	// findings say which partitions to copy again. The first worker makes them, and the others read them from the destination.
	findings atomic.Pointer[format.Findings]
	// isDrill is set once the cluster that this one was restored from was seen to run.
	isDrill bool
}

// lasting is what outlasts sessions, because a first copy can. It belongs to the claim of one time.
type lasting struct {
	claimed  time.Time
	pending  ledger.Pending
	follower *archive.Follower
}

// step is a fraction of the interval: one second by default.
func (w *Worker) step() time.Duration { return min(time.Second, w.Interval/10) }

// uploadOffset is how long after the start of an interval the workers upload. A cut that takes longer waits for the next upload.
func (w *Worker) uploadOffset() time.Duration { return min(max(w.Interval/4, 3*w.step()), 10*w.step()) }

// untilSlot is the time until a point in the next interval. All workers' intervals begin together.
func (w *Worker) untilSlot(offset time.Duration) time.Duration {
	now := w.Clock.Now()
	return now.Add(-offset).Truncate(w.Interval).Add(w.Interval + offset).Sub(now)
}

func (w *Worker) sleep(ctx context.Context, d time.Duration) error {
	timer := w.Clock.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C():
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Run returns when ctx ends.
func (w *Worker) Run(ctx context.Context) {
	var background sync.WaitGroup
	defer background.Wait()
	w.status.clock, w.status.report = w.Clock, w.Report
	if w.Index == 0 {
		background.Go(func() { (&housekeeper{Worker: w}).run(ctx) })
	}
	for ctx.Err() == nil {
		err := w.session(ctx)
		if errors.Is(err, errSessionOver) || ctx.Err() != nil {
			continue
		}
		if reasonOf(err) != task.ReasonDestination { // expiry may cure a full one
			w.confirmed.Store(nil)
		}
		w.status.note(ofSession, err)
		_ = w.sleep(ctx, 5*w.step())
	}
}

var errSessionOver = errors.New("the session is over")

// session is one connection to Kafka and the destination.
type session struct {
	*Worker
	kafka *kafkaclient.Client
	// store has the files of this history.
	store   store.Store
	history int
	owner   format.Owner
	// since is the time in the destination's claim.
	since time.Time
	// groups and queues are those of the last cut.
	groups, queues []format.Group
	// latest is the last checkpoint that was written, or an empty one.
	latest atomic.Pointer[format.Checkpoint]
}

func (w *Worker) session(ctx context.Context) error {
	s := &session{Worker: w}
	destination, err := w.Store()
	if err != nil {
		return err
	}
	if s.kafka, err = w.Kafka(); err != nil {
		return ofKafka(err)
	}
	defer s.kafka.Close()
	if err := s.open(ctx, destination); err != nil {
		return err
	}
	w.confirmed.Store(s)
	w.status.noteConnected()
	return s.run(ctx)
}

func (s *session) run(ctx context.Context) error {
	uploads, stopUploads := context.WithCancel(context.WithoutCancel(ctx))
	defer stopUploads()
	defer context.AfterFunc(ctx, func() {
		_ = s.sleep(uploads, uploadGrace)
		stopUploads()
	})()
	all, ctx := errgroup.WithContext(ctx)
	copier := newCopier(uploads, s)
	defer copier.drain()
	all.Go(func() error { return copier.run(ctx) })
	if s.Index == 0 {
		cuts := make(chan *format.Checkpoint)
		all.Go(func() error { return s.cutRegularly(ctx, cuts) })
		all.Go(func() error { return s.completeCuts(ctx, cuts) })
	} else {
		all.Go(func() error { return s.watchClaim(ctx) })
		all.Go(func() error { return s.watchFindings(ctx) })
	}
	all.Go(func() error {
		_ = s.sleep(ctx, sessionLength)
		_ = s.sleep(ctx, s.untilSlot(s.Interval/2)) // between two checkpoints
		return errSessionOver
	})
	return all.Wait()
}
