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
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"

	"koperator.dev/koperator/internal/backup/archive"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/kafkaclient"
	"koperator.dev/koperator/internal/backup/restore"
	"koperator.dev/koperator/internal/backup/segments"
	"koperator.dev/koperator/internal/backup/store"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/backup/worker"
	"koperator.dev/koperator/internal/bytesize"
)

// Runner has the directories that task.Pod mounts.
type Runner struct {
	task.Task
	KafkaDir, S3Dir, VolumeDir string
	Log                        io.Writer
	Clock                      clock.Clock

	mu       sync.Mutex
	lastSaid time.Time
}

// Main runs the task in a container's arguments. It has logged the error that it returns.
func Main(ctx context.Context, args []string, log io.Writer) (err error) {
	r := &Runner{KafkaDir: task.KafkaDir, S3Dir: task.S3Dir, VolumeDir: task.VolumeDir, Log: log, Clock: clock.RealClock{}}
	if r.Task, err = task.Parse(strings.Join(args, " ")); err != nil {
		r.report(task.Report{Message: "failed", Problem: err.Error()})
		return err
	}
	return r.Run(ctx)
}

// Run ends with a report of the result.
func (r *Runner) Run(ctx context.Context) error {
	result, err := r.run(ctx)
	if err == nil {
		r.report(result)
		return nil
	}
	failure := task.Report{Message: "failed", Problem: err.Error()}
	switch {
	case errors.Is(err, restore.ErrRefused):
		failure.Reason = task.ReasonRefused
	case archive.IsLost(err):
		failure.Problem += ". Bring the file back if you can. Otherwise restore without the topic (--exclude-topic), or find an intact checkpoint with kubectl koperator backup verify"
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

func (r *Runner) progress(verb string) func(done, total int64) {
	return func(done, total int64) { r.say("%s %s of %s", verb, bytesize.Format(done), bytesize.Format(total)) }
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
	reader, err := r.reader()
	if err != nil {
		return task.Report{}, err
	}
	reader = store.Retrying{Reader: reader, Patience: time.Minute, Notify: func(err error) { r.say("retrying: %v", err) }}
	switch r.Kind {
	case task.Verify:
		return r.verify(ctx, archive.Archive{Reader: reader})
	case task.Serve:
		return task.Report{Message: "stopped"}, r.serve(ctx, reader)
	}
	return r.restore(ctx, archive.Archive{Reader: reader})
}

// workerMemory makes the garbage collector keep a worker within its memory request.
const workerMemory = 180 << 20

func (r *Runner) copy(ctx context.Context) {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(workerMemory)
	}
	if destination, _ := r.store(); r.Destination.Volume != nil {
		_ = destination.(store.Dir).DiscardUploads() // the worker reports a volume that fails
	}
	w := &worker.Worker{Worker: r.Worker, Kafka: r.kafka, Store: r.store, Clock: r.Clock, Report: r.report}
	w.Run(ctx)
}

func (r *Runner) verify(ctx context.Context, a archive.Archive) (task.Report, error) {
	v, err := a.Verify(ctx, r.progress("verified"))
	if err != nil {
		return task.Report{}, err
	}
	summary := fmt.Sprintf("%d objects and %d checkpoints (%s), from %s", v.Objects, v.Checkpoints, bytesize.Format(v.Bytes), v.Window)
	if len(v.Problems) == 0 {
		return task.Report{Message: "The backup is intact: " + summary + "."}, nil
	}
	advice := "No checkpoint is intact"
	if v.LatestIntact != "" {
		advice = "The latest intact checkpoint is " + archive.Stamp(format.TimeOf(v.LatestIntact))
	}
	const most = 10
	return task.Report{}, fmt.Errorf("the backup is damaged: of %s, %d checkpoints cannot be restored.\n  - %s\n%s. Bring the files back if you can, or start a new backup in another prefix or path",
		summary, v.Broken, strings.Join(v.Problems[:min(len(v.Problems), most)], "\n  - "), advice)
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

func (r *Runner) restore(ctx context.Context, a archive.Archive) (result task.Report, _ error) {
	job, err := restore.Open(ctx, a, r.Restore)
	if err != nil {
		return result, err
	}
	if result.Message = "done"; r.Kind == task.Write {
		w := &segments.Writer{Archive: job.Archive, Checkpoint: job.Checkpoint, ID: job.ID, LogDirs: r.LogDirs, SaveEvery: 1 << 30, Progress: r.progress("wrote")}
		return result, w.Write(ctx)
	}
	if job.Kafka, err = r.kafka(); err != nil {
		return result, err
	}
	defer job.Kafka.Close()
	switch job.Say = r.say; r.Kind {
	case task.Plan:
		result.Proposal, err = job.Propose(ctx)
	case task.Prepare:
		err = job.Prepare(ctx)
	case task.Finish:
		err = job.Finish(ctx)
	case task.Produce:
		err = job.Produce(ctx)
	default:
		err = fmt.Errorf("there is no task %q: use the kubectl plugin of the same release as broker-manager", r.Kind)
	}
	return result, err
}
