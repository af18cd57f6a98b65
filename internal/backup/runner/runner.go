// Package runner is `broker-manager backup`: it runs one task in its Pod.
package runner

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/journal"
	"koperator.dev/koperator/internal/backup/kafkaclient"
	"koperator.dev/koperator/internal/backup/restore"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/backup/worker"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/podtemplate"
	"koperator.dev/koperator/internal/units"
)

// Runner has the directories that task.Pod mounts.
type Runner struct {
	task.Task
	KafkaDir, S3Dir, VolumeDir, ClusterDir string
	Log                                    io.Writer
	Clock                                  clock.Clock

	mu       sync.Mutex
	lastSaid time.Time
	latest   atomic.Pointer[task.Progress]
}

// Main runs the task in a container's arguments. It has logged the error that it returns.
func Main(ctx context.Context, args []string, log io.Writer) (err error) {
	r := &Runner{KafkaDir: task.KafkaDir, S3Dir: task.S3Dir, VolumeDir: task.VolumeDir, ClusterDir: task.ClusterDir, Log: log, Clock: clock.RealClock{}}
	if r.Task, err = task.Parse(strings.Join(args, " ")); err != nil {
		r.report(task.Report{Message: "failed", Problem: err.Error()})
		return err
	}
	LimitMemory()
	return r.Run(ctx)
}

// LimitMemory makes the garbage collector keep a task within its memory request.
func LimitMemory() {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(200 << 20)
	}
}

// Run ends with a report of the result.
func (r *Runner) Run(ctx context.Context) error {
	result, err := r.run(ctx)
	if err == nil {
		r.report(result)
		return nil
	}
	failure := task.Report{Message: "failed", Problem: err.Error(), Damaged: result.Damaged}
	switch {
	case archive.IsLost(err):
		failure.Damaged = []string{archive.DamagedKey(err)}
	case errors.Is(err, restore.ErrRefused):
		failure.Reason = task.ReasonRefused
	case errors.Is(err, archive.ErrEmpty):
		failure.Reason = task.ReasonNoBackup
	case errors.Is(err, syscall.ENOSPC):
		failure.Problem += ". Grow the broker's PVC"
	}
	r.report(failure)
	return err
}

func (r *Runner) report(report task.Report) {
	r.mu.Lock()
	defer r.mu.Unlock()
	report.Time = r.Clock.Now().UTC()
	report.Progress = r.latest.Load()
	_, _ = r.Log.Write(report.Line()) // there is nowhere else to say it
}

// say reports progress, at most every two seconds.
func (r *Runner) say(text string, args ...any) {
	r.mu.Lock()
	isDue := r.Clock.Since(r.lastSaid) > 2*time.Second
	if isDue {
		r.lastSaid = r.Clock.Now()
	}
	r.mu.Unlock()
	if isDue {
		r.report(task.Report{Message: fmt.Sprintf(text, args...)})
	}
}

// settlingTime is how long a rate is measured before it yields an estimate.
const settlingTime = 10 * time.Second

// progress measures the rate from its first call, so what a resumed task has done before does not count.
func (r *Runner) progress(verb string) func(done, total int64) {
	var began time.Time
	var first int64
	return func(done, total int64) {
		if began.IsZero() {
			began = r.Clock.Now()
			first = done
		}
		total = max(total, done) // it is an estimate
		p := &task.Progress{Done: done, Total: total}
		if elapsed := r.Clock.Since(began); elapsed >= settlingTime && done > first {
			p.Left = time.Duration(float64(elapsed) * float64(total-done) / float64(done-first))
		}
		r.latest.Store(p)
		r.say("%s %s of %s", verb, units.FormatBytes(done), units.FormatBytes(total))
	}
}

func (r *Runner) store() (store.Store, error) {
	if r.Destination.S3 != nil {
		return store.NewS3(r.Destination.S3, r.S3Dir)
	}
	if r.Destination.Volume == nil {
		return nil, errors.New("the task has no destination")
	}
	return store.Dir(filepath.Join(r.VolumeDir, string(r.Destination.Volume.Path))), nil
}

func (r *Runner) kafka() (*kafkaclient.Client, error) {
	return kafkaclient.Connect(r.KafkaDir, r.Seeds)
}

// certificate is the cluster admin's, which both ends of a connection to a Serve task have.
func (r *Runner) certificate() (tls.Certificate, error) {
	return tls.LoadX509KeyPair(filepath.Join(r.KafkaDir, corev1.TLSCertKey), filepath.Join(r.KafkaDir, corev1.TLSPrivateKeyKey))
}

func (r *Runner) reader() (store.Reader, error) {
	if r.Server == "" {
		return r.store()
	}
	certificate, err := r.certificate()
	return store.NewRemote(r.Server, certificate), err
}

func (r *Runner) run(ctx context.Context) (task.Report, error) {
	if r.Kind == task.Copy {
		r.copy(ctx)
		return task.Report{Message: "stopped"}, nil
	}
	if r.Kind == task.Discard {
		return task.Report{Message: "done"}, restore.DiscardSegments(r.LogDirs)
	}
	reader, err := r.reader()
	if err != nil {
		return task.Report{}, err
	}
	reader = store.Retrying{Reader: reader, Patience: time.Minute, Notify: func(err error) { r.say("retrying: %v", err) }}
	switch r.Kind {
	case task.Verify:
		return r.verify(ctx, reader)
	case task.Inspect:
		source, err := restore.Inspect(ctx, reader, r.Restore)
		return task.Report{Message: "done", Source: source}, err
	case task.Serve:
		return task.Report{Message: "stopped"}, r.serve(ctx, reader)
	}
	return r.restore(ctx, reader)
}

func (r *Runner) copy(ctx context.Context) {
	if destination, _ := r.store(); r.Destination.Volume != nil {
		_ = destination.(store.Dir).DiscardUploads() // the worker reports a volume that fails
	}
	w := &worker.Worker{
		Worker: r.Worker, Kafka: r.kafka, Store: r.store, Clock: r.Clock, Report: r.report,
		Location: task.LocationOf(r.Destination), Journal: r.journal, Rack: r.rack, CAs: func() []string { return fingerprintsIn(r.ClusterDir) },
	}
	w.Run(ctx)
}

// rack is empty until broker-manager has named it.
func (r *Runner) rack() string {
	rack, _ := os.ReadFile(filepath.Join(r.ClusterDir, podtemplate.RackFile))
	return string(rack)
}

// journal is empty for a cluster that was never restored.
func (r *Runner) journal() journal.Journal {
	packed, _ := os.ReadFile(filepath.Join(r.ClusterDir, task.JournalKey))
	j, _ := journal.Read(packed, nil) // broker-manager reports a damaged one
	return j
}

// fingerprintsIn returns those of the CA certificates in a mounted Secret, if it has any.
func fingerprintsIn(dir string) []string {
	bundle, _ := os.ReadFile(filepath.Join(dir, corev1.ServiceAccountRootCAKey))
	return pki.Fingerprints(bundle)
}

func (r *Runner) serve(ctx context.Context, from store.Reader) error {
	certificate, err := r.certificate()
	if err != nil {
		return err
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", fmt.Sprint(":", task.ServerPort))
	if err != nil {
		return err
	}
	server := &http.Server{Handler: store.Handler(from), ReadHeaderTimeout: time.Minute}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	r.report(task.Report{Message: task.Serving})
	if err := server.Serve(tls.NewListener(listener, store.PinnedTLS(certificate))); ctx.Err() == nil {
		return err
	}
	return nil
}

func (r *Runner) restore(ctx context.Context, destination store.Reader) (task.Report, error) {
	open := restore.Open
	if r.Kind == task.Plan {
		open = restore.Choose
	}
	job, err := open(ctx, destination, r.Restore)
	if err != nil {
		return task.Report{}, err
	}
	result, err := r.perform(ctx, job)
	return result, job.Advise(ctx, err)
}

func (r *Runner) perform(ctx context.Context, job *restore.Restore) (result task.Report, err error) {
	result.Message = "done"
	w := &restore.SegmentWriter{Archive: job.Archive, Checkpoint: job.Checkpoint, ID: job.ID, LogDirs: r.LogDirs, SaveEvery: 1 << 30, Progress: r.progress("wrote")}
	if r.Kind == task.Write {
		return result, w.Write(ctx)
	}
	if r.Kind == task.Install {
		return result, w.Install(ctx)
	}
	if job.Kafka, err = r.kafka(); err != nil {
		return result, err
	}
	defer job.Kafka.Close()
	job.Say = r.say
	job.CAs = fingerprintsIn(r.KafkaDir)
	switch r.Kind {
	case task.Plan:
		result.Proposal, err = job.Propose(ctx)
	case task.Prepare:
		err = job.Prepare(ctx)
	case task.Finish:
		err = job.Finish(ctx)
	case task.Produce:
		err = job.Produce(ctx, r.progress("produced"))
	default:
		err = fmt.Errorf("there is no task %q: use the kubectl plugin and the image of the same release as broker-manager", r.Kind)
	}
	return result, err
}
